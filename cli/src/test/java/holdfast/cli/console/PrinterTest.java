package holdfast.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.TextSize;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PrinterTest {
    private static final String HOSTILE = "a\033[31m\nb\u202e";
    private static final String CLEANED = "a\\x1b[31m\\x0ab\\u{202e}";

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(bytes, true, UTF_8);
    private final Terminal terminal = new Terminal(stream, stream, true, true, true, true, 60);
    private final Printer out = terminal.out();

    private String printed() {
        return bytes.toString(UTF_8);
    }

    @Test
    void everyArgumentIsCleaned() {
        out.line("%s, %s, %d", HOSTILE, Path.of("/a\033b"), 3);

        assertThat(printed()).isEqualTo(CLEANED + ", /a\\x1bb, 3\n");
    }

    @Test
    void singleValueIsCleanedAndIsNoFormat() {
        out.line("100%s " + HOSTILE);

        assertThat(printed()).isEqualTo("100%s " + CLEANED + "\n");
    }

    @Test
    void everyWayToPrintCleans() {
        out.lines(List.of(HOSTILE));
        out.wrapped(HOSTILE, HOSTILE);
        out.line(SafeText.concat(HOSTILE, SafeText.uncut(HOSTILE)));
        terminal.say(HOSTILE);
        new LiveProgress(terminal, false).interrupt(HOSTILE);

        assertThat(printed().replace(CLEANED, "x")).isEqualTo("x\nxx\nxx\nx\nx\n");
    }

    @Test
    void promptsAreCleaned() {
        List<String> prompts = new ArrayList<>();
        Terminal asking = terminal.withInput(prompt -> {
            prompts.add(prompt);
            return Optional.of("y");
        });

        asking.readLine(HOSTILE);
        asking.readPassword(HOSTILE);
        new Prompts(asking, true).confirm(HOSTILE);

        assertThat(prompts).containsExactly(CLEANED, CLEANED + ": ", CLEANED + " [y/n] ");
    }

    @Test
    void onlyOwnColorsPass() {
        out.line("%s %s", terminal.bold(HOSTILE), "\033[1mb\033[0m");

        assertThat(printed()).isEqualTo("\033[1m" + CLEANED + "\033[0m \\x1b[1mb\\x1b[0m\n");
    }

    @Test
    void colorsHaveNoWidth() {
        out.wrapped(SafeText.concat(terminal.bold("x"), " "), "a".repeat(58) + " b");

        assertThat(printed()).isEqualTo("\033[1mx\033[0m " + "a".repeat(58) + "\n  b\n");
    }

    @Test
    void longValueIsCutAndTheRestOfTheLineStays() {
        out.line("%s; try again", "a".repeat(2 * TextSize.PARAGRAPH));

        assertThat(printed()).isEqualTo("a".repeat(TextSize.PARAGRAPH - 1) + "…; try again\n");
    }

    @Test
    void commandIsNeverCut() {
        String command = "rm '" + "a".repeat(5 * TextSize.PARAGRAPH) + "'";

        out.line("run: %s", SafeText.uncut(command));
        out.lines(List.of(command));
        new StepPrinter(terminal, out, "", TypedCommand.NOTHING).print("remove it: " + command);

        assertThat(printed().lines()).containsExactly("run: " + command, command, "remove it:", command);
    }

    @Test
    void blockKeepsOnlyLineFeedsAndTabs() {
        out.line(SafeText.block("a\tb\nc\rd"));

        assertThat(printed()).isEqualTo("a\tb\nc\\x0dd\n");
    }
}
