package dev.pando.docs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;
import org.commonmark.renderer.text.LineBreakRendering;
import org.commonmark.renderer.text.TextContentRenderer;

/** What a search finds: each section of a page, with its text. */
final class SearchIndex {
    private static final TextContentRenderer PLAIN = TextContentRenderer.builder()
            .lineBreakRendering(LineBreakRendering.STRIP)
            .build();

    private SearchIndex() {}

    /** @param address where the page is on the site */
    static List<Map<String, String>> of(Page page, String address) {
        List<Map<String, String>> sections = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        int heading = 0;
        for (Node node = page.document().getFirstChild(); node != null; node = node.getNext()) {
            if (node instanceof Heading) {
                end(sections, text);
                String anchor = page.sections().get(heading).anchor();
                String title = page.sections().get(heading).title();
                sections.add(section(page.title(), title, address + "#" + anchor));
                heading++;
            } else {
                text.append(PLAIN.render(node)).append(' ');
            }
        }
        end(sections, text);
        return sections;
    }

    private static Map<String, String> section(String page, String title, String address) {
        Map<String, String> section = new LinkedHashMap<>();
        section.put("page", page);
        section.put("title", title);
        section.put("href", address);
        return section;
    }

    private static void end(List<Map<String, String>> sections, StringBuilder text) {
        if (!sections.isEmpty()) {
            sections.get(sections.size() - 1)
                    .put("text", text.toString().replaceAll("\\s+", " ").strip());
        }
        text.setLength(0);
    }
}
