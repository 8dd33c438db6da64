package holdfast.output.report;

import holdfast.base.text.Clean;
import java.util.Set;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.ListBlock;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/** Converts a check's page to HTML. The text is untrusted, so its links, images and HTML are shown as plain text. */
final class Markdown {

    private static final int MAX_LENGTH = 50_000;

    private static final Parser PARSER = Parser.builder()
            .enabledBlockTypes(Set.of(Heading.class, FencedCodeBlock.class, ListBlock.class))
            .maxOpenBlockParsers(20)
            .build();

    private static final HtmlRenderer RENDERER =
            HtmlRenderer.builder().escapeHtml(true).build();

    private Markdown() {}

    /**
     * Converts the text.
     *
     * @param level the level for all headings, 1 to 6, regardless of their level in the text
     */
    static String html(String text, int level) {
        Node document = PARSER.parse(Clean.block(text, MAX_LENGTH));
        document.accept(new AbstractVisitor() {
            @Override
            public void visit(Heading heading) {
                heading.setLevel(level);
                visitChildren(heading);
            }

            @Override
            public void visit(Link link) {
                visitChildren(link);
                replaceWithText(link, "[", link.getDestination());
            }

            @Override
            public void visit(Image image) {
                visitChildren(image);
                replaceWithText(image, "![", image.getDestination());
            }
        });
        // An entity such as &#x202e; becomes a control character only now.
        return Clean.block(RENDERER.render(document));
    }

    private static void replaceWithText(Node link, String start, String destination) {
        link.insertBefore(new Text(start));
        while (link.getFirstChild() != null) {
            link.insertBefore(link.getFirstChild());
        }
        link.insertBefore(new Text("](" + destination + ")"));
        link.unlink();
    }
}
