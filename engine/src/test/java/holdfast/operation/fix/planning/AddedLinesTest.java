package holdfast.operation.fix.planning;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.fix.planning.AddedLines.Write;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddedLinesTest {

    private static final String SSHD = "/etc/ssh/sshd_config.d/00-holdfast.conf";

    /** A comma separates the lines. */
    private static String text(String lines) {
        return lines.replace(", ", "\n") + "\n";
    }

    private static String merged(String path, List<Write> writes, String present, String rendered) {
        List<Write> all =
                new UnrecordedFile(path, "# listed\nMatch ${login}\n", text(rendered)).completed(writes, text(present));
        return AddedLines.of(path, text(present), all, text(rendered)).mergedInto(text(rendered));
    }

    private static Write fix(String before, String after) {
        return new Write(before.isEmpty() ? "" : text(before), text(after), false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            A no                      | A no, Deny x                      | A no, Match User u, A yes | A no, Deny x, Match User u, A yes
            A no                      | a=yes, Deny x                     | A no                      | A no, Deny x
            A no                      | A yes, A no                       | A no                      | A yes, A no
            A no                      | Deny x                            | A no                      | Deny x, A no
            A no, Match User u, A yes | A no, Match User u, A yes         | A no                      | A no
            A no, Match User u, A yes | A no, Match User u, A yes, Tty no | A no, Match User v, A yes | A no, Match User u, Tty no, Match User v, A yes
            A no                      | A no, # ours, Match Group g, A no | A no, Match all, A no     | A no, # ours, Match Group g, A no, Match all, A no
            A no, Match all, A no     | A no, Match all, A no, Match all, B 1 | A no, Match all, A no | A no, Match all, A no, Match all, B 1
            A no, Match Host a, A yes | A no, Match Host a, A yes, Match User r, A no | A no, Match Host b, A yes | A no, Match Host b, A yes, Match User r, A no
            A no                      | A no, B 1                         | A no, B 1                 | A no, B 1
            """)
    void lineStaysInItsMatchBlock(String written, String present, String rendered, String expected) {
        assertThat(merged(SSHD, List.of(fix("", written)), present, rendered)).isEqualTo(text(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server a            | server a, server own             | server b, server c    | server b, server c, server own
            [x], k=1, [y], k=2  | [x], k=5, m=1, [y], k=2, [z], k=3 | [x], k=1, [y], k=4   | [x], k=1, m=1, [y], k=4, [z], k=3
            [Unit], After=a     | [Unit], After=a, After=b         | [Unit], After=c       | [Unit], After=c, After=b
            A {, x, };, B {, }; | A {, x, };, C {, };, B {, };     | A {, y, };, B {, };   | A {, y, };, C {, };, B {, };
            """)
    void lineStaysInItsPlace(String written, String present, String rendered, String expected) {
        assertThat(merged("/etc/other.conf", List.of(fix("", written)), present, rendered))
                .isEqualTo(text(expected));
    }

    @Test
    void keptLineSurvivesTheNextFixToo() {
        String second = "A no, Deny x, # ours, Match User u, A yes";
        List<Write> writes = List.of(fix("", "A no"), fix("A no, Deny x, # ours", second));

        assertThat(merged(SSHD, writes, second, "A no")).isEqualTo(text("A no, Deny x, # ours"));
    }

    @Test
    void lineThatAnUndoRestoredIsStillAnAddition() {
        List<Write> writes =
                List.of(fix("", "A 4"), fix("A 4, Deny x", "A 3"), new Write(text("A 3"), text("A 4, Deny x"), true));

        assertThat(merged(SSHD, writes, "A 4, Deny x", "A 2")).isEqualTo(text("A 2, Deny x"));
    }

    @Test
    void withoutARecordOtherKeywordsAndBlocksStay() {
        String present = "# old, A 9, Deny x, # listed, Match User u, A 8, Match User own, A 1";

        assertThat(merged(SSHD, List.of(), present, "# new, A 3"))
                .isEqualTo(text("# new, A 3, Deny x, Match User own, A 1"));
    }

    @Test
    void ownLineIsRecognizedAfterItsRecordWasDeleted() {
        List<Write> writes = List.of(fix("server a, server b", "server a, server c"));

        assertThat(merged("/etc/other.conf", writes, "server a, server c", "server d"))
                .isEqualTo(text("server d"));
    }

    @Test
    void stricterValueThatAFixHasKeptIsNoAddition() {
        List<Write> writes = List.of(fix("", "A 5, B 1"), fix("A 3, B 1", "A 3, B 2"));

        assertThat(merged(SSHD, writes, "A 3, B 2", "A 5, B 2")).isEqualTo(text("A 5, B 2"));
        assertThat(merged(SSHD, writes, "A 9, B 2", "A 5, B 2")).isEqualTo(text("A 5, B 2"));
    }
}
