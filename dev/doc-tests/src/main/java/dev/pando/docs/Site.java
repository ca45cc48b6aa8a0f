package dev.pando.docs;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.docs.Page.Piece;
import dev.pando.docs.Page.Section;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Heading;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * Makes a static site of all pages, in the folders in which they are: a browser needs no server and no network for it. What
 * {@code docs/README.md} links to, under its headings, is the menu.
 */
public final class Site {
    private static final String MENU = "docs/README.md";
    private static final List<String> ASSETS = List.of("site.css", "site.js");

    private final Path root;
    private final Path target;
    private final List<Page> pages;
    private final String template;

    private Site(Path root, Path target) throws IOException {
        this.root = root;
        this.target = target;
        this.pages = Pages.read(root);
        this.template = asset("page.html");
    }

    /**
     * Writes the site, or with {@code --references} the pages that are made from the code.
     *
     * @param args the folder for the site, or {@code --references}
     */
    public static void main(String[] args) throws IOException {
        Path root =
                Path.of(System.getProperty("pando.root", ".")).toAbsolutePath().normalize();
        if (args.length == 1 && args[0].equals("--references")) {
            for (Map.Entry<String, String> page :
                    References.write(root, Pages.read(root)).entrySet()) {
                Files.writeString(root.resolve(page.getKey()), page.getValue());
            }
            return;
        }
        Path target = args.length == 0 ? root.resolve("target/site") : Path.of(args[0]);
        new Site(root, target.toAbsolutePath().normalize()).write();
    }

    private void write() throws IOException {
        String menu = menu();
        List<Map<String, String>> index = new ArrayList<>();
        for (Page page : pages) {
            Path file = target.resolve(address(page.name()));
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.writeString(file, html(page, menu));
            copyWhatIsLinked(page);
            index.addAll(SearchIndex.of(page, address(page.name())));
        }
        for (String asset : ASSETS) {
            Files.writeString(target.resolve(asset), asset(asset));
        }
        // As a script, since browsers read no other files for a page that is itself one.
        Files.writeString(
                target.resolve("search-index.js"),
                "const SEARCH = " + new ObjectMapper().writeValueAsString(index) + ";\n");
        System.out.println(pages.size() + " pages: " + target.resolve("index.html"));
    }

    private String html(Page page, String menu) {
        String up = "../"
                .repeat((int) address(page.name()).chars().filter(c -> c == '/').count());
        String own = "href=\"" + up + address(page.name()) + "\"";
        HtmlRenderer renderer = HtmlRenderer.builder()
                .extensions(List.of(TablesExtension.create()))
                .nodeRendererFactory(CodeRenderer::new)
                .attributeProviderFactory(context -> new Attributes(page))
                .build();
        return template.replace("{title}", escaped(page.title()))
                .replace("{menu}", menu.replace("{up}", up).replace(own, own + " aria-current=\"page\""))
                .replace("{contents}", contents(page))
                .replace("{up}", up)
                .replace("{body}", renderer.render(page.document()));
    }

    /** The page's own headings, where there are enough to get lost among. */
    private static String contents(Page page) {
        List<Section> sections =
                page.sections().stream().filter(each -> each.level() == 2).toList();
        if (sections.size() < 3) {
            return "";
        }
        StringBuilder list =
                new StringBuilder("<nav class=\"contents\" aria-label=\"On this page\"><b>On this page</b><ul>");
        for (Section each : sections) {
            list.append("<li><a href=\"#%s\">%s</a></li>".formatted(each.anchor(), escaped(each.title())));
        }
        return list.append("</ul></nav>").toString();
    }

    private String menu() {
        Page from = pages.stream()
                .filter(page -> page.name().equals(MENU))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(MENU + " is missing: the menu is made of it."));
        StringBuilder menu = new StringBuilder();
        List<String> listed = new ArrayList<>();
        from.document().accept(new AbstractVisitor() {
            @Override
            public void visit(Heading heading) {
                if (heading.getLevel() == 2) {
                    menu.append(menu.isEmpty() ? "" : "</ul>")
                            .append("<b>" + escaped(Page.textOf(heading)) + "</b><ul>");
                }
            }

            @Override
            public void visit(Link link) {
                Path file = from.file().resolveSibling(link.getDestination()).normalize();
                String name = root.relativize(file).toString().replace('\\', '/');
                if (!menu.isEmpty() && isPage(name) && !listed.contains(name)) {
                    listed.add(name);
                    menu.append(
                            "<li><a href=\"{up}%s\">%s</a></li>".formatted(address(name), escaped(Page.textOf(link))));
                }
            }
        });
        return menu.append("</ul>").toString();
    }

    private boolean isPage(String name) {
        return pages.stream().anyMatch(page -> page.name().equals(name));
    }

    /** Where a page is on the site: an index for a README, so that links to folders work. */
    private static String address(String name) {
        return name.replaceAll("(^|/)README\\.md", "$1index.html").replaceAll("\\.md$", ".html");
    }

    /** Pictures, and files that are no pages. */
    private void copyWhatIsLinked(Page page) throws IOException {
        for (Piece link : page.links()) {
            Path file = page.file()
                    .resolveSibling(link.text().replaceAll("#.*", ""))
                    .normalize();
            if (!link.text().contains(":")
                    && Files.isRegularFile(file)
                    && !file.toString().endsWith(".md")) {
                Path copy = target.resolve(root.relativize(file).toString());
                Files.createDirectories(Objects.requireNonNull(copy.getParent()));
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static String asset(String name) throws IOException {
        try (InputStream in = Site.class.getResourceAsStream(name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    /** Anchors for headings; links go to the site's own pages. */
    private static final class Attributes implements org.commonmark.renderer.html.AttributeProvider {
        private final List<Section> sections;
        private int heading;

        Attributes(Page page) {
            sections = page.sections();
        }

        @Override
        public void setAttributes(Node node, String tagName, Map<String, String> attributes) {
            if (node instanceof Heading) {
                attributes.put("id", sections.get(heading).anchor());
                heading++;
            }
            String link = attributes.get("href");
            if (link != null && !link.contains(":")) {
                int hash = link.indexOf('#');
                String file = hash < 0 ? link : link.substring(0, hash);
                String page = file.endsWith("/") ? file + "index.html" : address(file);
                attributes.put("href", page + (hash < 0 ? "" : link.substring(hash)));
            }
        }
    }
}
