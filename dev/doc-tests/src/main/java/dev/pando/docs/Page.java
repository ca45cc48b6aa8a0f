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
import org.commonmark.node.Image;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.IncludeSourceSpans;
import org.commonmark.parser.Parser;

/** A Markdown file of this project, and what in it can be checked. */
public final class Page {
    private static final Parser PARSER = Parser.builder()
            .extensions(List.of(TablesExtension.create()))
            .includeSourceSpans(IncludeSourceSpans.BLOCKS_AND_INLINES)
            .build();

    private final Path root;
    private final Path file;
    private final Node document;
    private final List<Section> sections = new ArrayList<>();
    private final List<Piece> links = new ArrayList<>();
    private final List<Piece> codes = new ArrayList<>();
    private final List<Snippet> snippets = new ArrayList<>();

    /**
     * A heading.
     *
     * @param anchor what a link to it ends with, after the {@code #}: as GitHub makes it
     */
    public record Section(int level, String title, String anchor) {}

    /** Where something stands: a link's target, or a piece of code within a sentence. */
    public record Piece(String text, int line) {}

    private Page(Path root, Path file, String markdown) {
        this.root = root;
        this.file = file;
        this.document = PARSER.parse(markdown);
        document.accept(new Collector());
    }

    /** @param root the project's folder */
    public static Page read(Path root, Path file) throws IOException {
        return new Page(root, file, Files.readString(file));
    }

    /** From the project's folder on, with slashes. */
    public String name() {
        return root.relativize(file).toString().replace('\\', '/');
    }

    public Path file() {
        return file;
    }

    public Node document() {
        return document;
    }

    /** The first heading; the file's name where there is none. */
    public String title() {
        return sections.isEmpty() ? name() : sections.get(0).title();
    }

    public List<Section> sections() {
        return sections;
    }

    /** Targets of links and images. */
    public List<Piece> links() {
        return links;
    }

    /** Code within sentences. */
    public List<Piece> codes() {
        return codes;
    }

    public List<Snippet> snippets() {
        return snippets;
    }

    /** The text of a node, without what is around it. */
    static String textOf(Node node) {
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
            String title = textOf(heading);
            sections.add(new Section(heading.getLevel(), title, anchor(title)));
            visitChildren(heading);
        }

        /** Lower case, without punctuation, with hyphens for spaces; numbered where there are several of a name. */
        private String anchor(String title) {
            String plain = title.toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            int count = anchors.merge(plain, 1, Integer::sum);
            return count == 1 ? plain : plain + "-" + (count - 1);
        }

        @Override
        public void visit(Link link) {
            links.add(new Piece(link.getDestination(), lineOf(link)));
            visitChildren(link);
        }

        @Override
        public void visit(Image image) {
            links.add(new Piece(image.getDestination(), lineOf(image)));
        }

        @Override
        public void visit(Code code) {
            codes.add(new Piece(code.getLiteral(), lineOf(code)));
        }

        @Override
        public void visit(FencedCodeBlock block) {
            snippets.add(new Snippet(name(), lineOf(block) + 1, block.getInfo(), block.getLiteral(), section()));
        }

        @Override
        public void visit(IndentedCodeBlock block) {
            snippets.add(new Snippet(name(), lineOf(block), "", block.getLiteral(), section()));
        }

        private String section() {
            return sections.isEmpty() ? "" : sections.get(sections.size() - 1).anchor();
        }
    }
}
