package dev.pando.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.Image;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.IncludeSourceSpans;
import org.commonmark.parser.Parser;

/** A parsed Markdown file: its headings, links, inline code and code blocks. */
public final class Page {
    /** Exempts the next code block from the tests. MkDocs would not render a fence with a marker after its language. */
    private static final String NOT_COMPILED = "<!-- not compiled -->";

    private static final Parser PARSER = Parser.builder()
            .extensions(List.of(TablesExtension.create()))
            .includeSourceSpans(IncludeSourceSpans.BLOCKS_AND_INLINES)
            .build();

    private final Path root;
    private final Path file;
    private final List<Section> sections = new ArrayList<>();
    private final List<Span> links = new ArrayList<>();
    private final List<Span> codes = new ArrayList<>();
    private final List<Snippet> snippets = new ArrayList<>();

    /**
     * A heading.
     *
     * @param anchor the URL fragment that GitHub generates for the heading
     */
    public record Section(String anchor) {}

    /** A link target or an inline code span, with its line number. */
    public record Span(String text, int line) {}

    private Page(Path root, Path file, String markdown) {
        this.root = root;
        this.file = file;
        PARSER.parse(markdown).accept(new Collector());
    }

    /** @param root the repository root */
    public static Page read(Path root, Path file) throws IOException {
        return new Page(root, file, Files.readString(file));
    }

    /** Returns the path relative to the repository root, with forward slashes. */
    public String name() {
        return root.relativize(file).toString().replace('\\', '/');
    }

    public Path file() {
        return file;
    }

    public List<Section> sections() {
        return sections;
    }

    /** Returns the targets of links and images. */
    public List<Span> links() {
        return links;
    }

    /** Returns the inline code spans. */
    public List<Span> codes() {
        return codes;
    }

    public List<Snippet> snippets() {
        return snippets;
    }

    /** Returns the text of a node without markup. */
    private static String textOf(Node node) {
        StringBuilder text = new StringBuilder();
        node.accept(new AbstractVisitor() {
            @Override
            public void visit(Text each) {
                text.append(each.getLiteral());
            }

            @Override
            public void visit(Code each) {
                text.append(each.getLiteral());
            }
        });
        return text.toString();
    }

    private static int lineOf(Node node) {
        return node.getSourceSpans().isEmpty()
                ? 0
                : node.getSourceSpans().get(0).getLineIndex() + 1;
    }

    private final class Collector extends AbstractVisitor {
        private final Map<String, Integer> anchors = new HashMap<>();

        @Override
        public void visit(Heading heading) {
            sections.add(new Section(anchor(textOf(heading))));
            visitChildren(heading);
        }

        /** Lower-cases the title, drops punctuation, hyphenates spaces and numbers duplicates. */
        private String anchor(String title) {
            String plain = title.toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            int count = anchors.merge(plain, 1, Integer::sum);
            return count == 1 ? plain : plain + "-" + (count - 1);
        }

        @Override
        public void visit(Link link) {
            links.add(new Span(link.getDestination(), lineOf(link)));
            visitChildren(link);
        }

        @Override
        public void visit(Image image) {
            links.add(new Span(image.getDestination(), lineOf(image)));
        }

        @Override
        public void visit(Code code) {
            codes.add(new Span(code.getLiteral(), lineOf(code)));
        }

        @Override
        public void visit(FencedCodeBlock block) {
            boolean isExempt = block.getPrevious() instanceof HtmlBlock comment
                    && comment.getLiteral().strip().equals(NOT_COMPILED);
            if (!isExempt) {
                snippets.add(new Snippet(name(), lineOf(block) + 1, block.getInfo(), block.getLiteral()));
            }
        }

        @Override
        public void visit(IndentedCodeBlock block) {
            snippets.add(new Snippet(name(), lineOf(block), "", block.getLiteral()));
        }
    }
}
