package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.result.Finding;
import holdfast.testkit.Property;
import java.util.List;
import org.commonmark.ext.autolink.AutolinkExtension;
import org.commonmark.ext.gfm.tables.TableBlock;
import org.commonmark.ext.gfm.tables.TableBody;
import org.commonmark.ext.gfm.tables.TableCell;
import org.commonmark.ext.gfm.tables.TableHead;
import org.commonmark.ext.gfm.tables.TableRow;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.BulletList;
import org.commonmark.node.Code;
import org.commonmark.node.Document;
import org.commonmark.node.Heading;
import org.commonmark.node.ListItem;
import org.commonmark.node.Node;
import org.commonmark.node.Paragraph;
import org.commonmark.node.SoftLineBreak;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.junit.jupiter.api.Test;

/** Reads the Markdown report with a CommonMark parser that supports GitHub's tables and autolinks. */
final class MarkdownReportTest {

    private static final Parser PARSER = Parser.builder()
            .extensions(List.of(TablesExtension.create(), AutolinkExtension.create()))
            .build();

    @Test
    void failuresAreListedMostSevereFirst() {
        String text = MarkdownReport.render(ReportSamples.reported());
        assertThat(text).startsWith("## holdfast: 7 checks failed, 11 unknown\n");
        assertThat(text)
                .containsSubsequence(
                        "### Changes (12)",
                        "### Nodes that could not be checked (1)",
                        "### Waivers that need attention (3)",
                        "### Failures (7)",
                        "| critical | `pve1` | `firewall.enabled` |",
                        "| high | `pve1` | `sshd.root-login` |",
                        "| low |",
                        "### Unknown results (2)",
                        "### Waived findings (1)",
                        "`time.synchronized`");
        assertThat(text).contains("waiver by Noor Haddad <noor@example.com> expired after 2026-10-31");
    }

    @Test
    void passingRunHasPassedHeadline() {
        assertThat(MarkdownReport.render(ReportSamples.clean()))
                .startsWith("## holdfast: all applicable checks passed\n");
    }

    @Test
    void largeFleetFitsInCommentAndCountsOmittedRows() {
        ReportModel fleet = ReportSamples.fleet(1000, 60);
        String text = MarkdownReport.render(fleet);
        assertThat(text.length()).isBetween(40_000, 65_536);
        assertThat(text).contains("### Failures (" + fleet.run().count(Finding.Status.FAIL) + ")");
        assertThat(text)
                .containsPattern(
                        "\n[0-9]+ more omitted to limit the length; see another report format for the full list");
        assertThat(text).contains("### Waived findings (");
        int shown = (int) text.substring(text.indexOf("### Failures"), text.indexOf("### Unknown results"))
                        .lines()
                        .filter(line -> line.startsWith("| ") && !line.startsWith("| severity"))
                        .count()
                - 1;
        assertThat(text).contains("\n%d more omitted".formatted(fleet.run().count(Finding.Status.FAIL) - shown));
    }

    @Test
    void nodeOutputStaysTextOrCodeInItsOwnCell() {
        Property.tries(300).forAll(Hostile.texts(), evil -> {
            String text = MarkdownReport.render(ReportSamples.withText(evil.text()));
            Node document = PARSER.parse(text);
            document.accept(new Strict());
            assertThat(MarkdownReport.render(ReportSamples.withText(evil.text())))
                    .isEqualTo(text);
        });
    }

    @Test
    void cellContentCannotAddRowsOrCells() {
        Property.tries(300).forAll(Hostile.texts(), evil -> {
            String cell = MarkdownText.inline(evil.text(), 300);
            Node document = PARSER.parse("| a | b |\n| --- | --- |\n| " + cell + " | " + cell + " |\n| x | y |\n");
            Node body = document.getFirstChild().getFirstChild().getNext();
            assertThat(body).isInstanceOf(TableBody.class);
            Node row = body.getFirstChild();
            for (Node one = row.getFirstChild(); one != null; one = one.getNext()) {
                Node shown = one.getFirstChild();
                String expected =
                        holdfast.base.text.Clean.line(evil.text(), 300).strip();
                if (shown == null) {
                    assertThat(expected).isEmpty();
                } else {
                    String literal = shown instanceof Code code ? code.getLiteral() : ((Text) shown).getLiteral();
                    assertThat(literal.strip()).isEqualTo(expected.replace("\\|", "\\\u00a6"));
                    assertThat(shown.getNext()).isNull();
                }
            }
            assertThat(row.getNext()).as("the row behind it").isNotNull();
            assertThat(row.getNext().getNext()).isNull();
        });
    }

    /** Allows only headings, tables, lists, text and code. Anything beyond plain words must be in code. */
    private static final class Strict extends AbstractVisitor {
        @Override
        protected void visitChildren(Node parent) {
            int cells = 0;
            for (Node child = parent.getFirstChild(); child != null; child = child.getNext()) {
                assertThat(child.getClass())
                        .isIn(
                                Document.class,
                                Heading.class,
                                Paragraph.class,
                                BulletList.class,
                                ListItem.class,
                                TableBlock.class,
                                TableHead.class,
                                TableBody.class,
                                TableRow.class,
                                TableCell.class,
                                Text.class,
                                SoftLineBreak.class,
                                Code.class);
                if (child instanceof Text words) {
                    assertThat(words.getLiteral())
                            .as("text that GitHub or GitLab would turn into a mention, an issue reference or a link")
                            .doesNotContainPattern("[@#!~%&$`<>|]|www\\.|://|[0-9a-f]{40}");
                }
                cells += child instanceof TableCell ? 1 : 0;
            }
            if (parent instanceof TableRow row) {
                Node head = ((TableBlock) row.getParent().getParent())
                        .getFirstChild()
                        .getFirstChild();
                int columns = 0;
                for (Node cell = head.getFirstChild(); cell != null; cell = cell.getNext()) {
                    columns++;
                }
                assertThat(cells).isEqualTo(columns);
            }
            super.visitChildren(parent);
        }
    }
}
