package dev.pando.compare;

import static dev.pando.compare.Samples.limit;
import static dev.pando.compare.Samples.results;
import static dev.pando.compare.Samples.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class ChartTest {
    @Test
    void drawsMediansOnTheScaleOfEachPanel() throws Exception {
        Results results = results(
                limit(256, 190_000),
                run("pando", 256, 10_000),
                run("pando", 256, 100_000),
                run("pando", 256, 120_000),
                run("aeron", 256, 20_000),
                run("jgroups", 256, 50_000),
                run("pando", 1, 950),
                run("aeron", 1, 1_900));

        assertThat(panels(results))
                .isEqualTo("1 in flight; Pando; pando 95; 950; Aeron Cluster; other 190; 1,900; "
                        + "256 in flight; No library; limit 190; 190,000; Pando; pando 100; 100,000; "
                        + "jgroups-raft; other 50; 50,000; Aeron Cluster; other 20; 20,000");
    }

    @Test
    void omitsRunsThatAreInvalidOrNotComparable() throws Exception {
        Results results = results(
                run("pando", 16, 100),
                run("pando", 16, 9).put("label", "small-heap"),
                run("pando", 16, 9).put("payload", 64),
                run("pando", 16, 9).put("members", 5),
                run("ratis", 16, 9).put("failed", 1),
                run("jraft", 16, 9).put("consistent", false),
                run("aeron", 16, 9).put("durable", false));

        assertThat(panels(results)).isEqualTo("16 in flight; Pando; pando 190; 100");
    }

    @Test
    void escapesNames() throws Exception {
        assertThat(panels(results(run("a<b>&c", 1, 5)))).isEqualTo("1 in flight; a<b>&c; other 190; 5");
    }

    @Test
    void rejectsResultsWithoutThroughput() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Chart(results(limit(1, 5))).svg())
                .withMessageContaining("Run 'all' with the part 'rates'");
    }

    /** Parses the chart, and lists its texts and bar lengths from the first panel on. */
    private static String panels(Results results) throws Exception {
        NodeList elements = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(new Chart(results).svg())))
                .getElementsByTagName("*");
        List<String> drawn = new ArrayList<>();
        for (int i = 0; i < elements.getLength(); i++) {
            Element element = (Element) elements.item(i);
            if (element.getTagName().equals("rect") && !drawn.isEmpty()) {
                drawn.add(element.getAttribute("class") + " " + element.getAttribute("width"));
            } else if (!drawn.isEmpty() || element.getTextContent().endsWith(" in flight")) {
                drawn.add(element.getTextContent());
            }
        }
        return String.join("; ", drawn);
    }
}
