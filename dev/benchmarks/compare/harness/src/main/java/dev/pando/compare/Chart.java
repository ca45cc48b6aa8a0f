package dev.pando.compare;

import static dev.pando.compare.Results.THROUGHPUT;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Draws median throughput as SVG, with a panel of horizontal bars for each concurrency. Each panel has its own linear
 * scale from zero. The picture paints its background, so it is readable even if the page's theme differs from the
 * system's.
 */
final class Chart {
    private static final int MARGIN = 16;
    private static final int HEADER = 64;
    private static final int COLUMNS = 2;
    private static final int PANEL_WIDTH = 370;
    private static final int LABEL_WIDTH = 104;
    private static final int MAX_BAR = 190;
    private static final int ROW = 21;
    private static final String TITLE = "Entries per second: three members, 256-byte entries, fsync on a majority";
    private static final String STYLE = """
            <style>
            text { font: 13px system-ui, sans-serif; fill: #1d2420; } .head { font-size: 14px; font-weight: 600; }
            .dim { fill: #5b665f; } .page { fill: #ffffff; } .pando { fill: #2c6e49; } .other { fill: #8b968f; }
            .limit { fill: none; stroke: #5b665f; stroke-dasharray: 3 2; }
            @media (prefers-color-scheme: dark) {
            text { fill: #dfe6e0; } .dim { fill: #9aa69e; } .page { fill: #151a17; } .pando { fill: #7fc79b; }
            .other { fill: #6f7b73; } .limit { stroke: #9aa69e; } }
            </style>
            """;

    private final Results loops;
    private final Results limits;
    private final List<String> others;

    private record Bar(String label, String style, double value) {}

    Chart(Results results) {
        loops = results.comparable();
        limits = results.mode("limit");
        others = loops.otherPeers();
    }

    String svg() {
        List<Setting> settings =
                Setting.RATES.stream().filter(each -> !loops.at(each).isEmpty()).toList();
        if (settings.isEmpty()) {
            throw new IllegalArgumentException(
                    "The results have no valid throughput of 256-byte entries. Run 'all' with the part 'rates'.");
        }
        int panelHeight = (others.size() + 4) * ROW;
        int width = 2 * MARGIN + COLUMNS * PANEL_WIDTH;
        int height = HEADER + (settings.size() + COLUMNS - 1) / COLUMNS * panelHeight;
        StringBuilder svg = new StringBuilder()
                .append(line(
                        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%1$d\" height=\"%2$d\""
                                + " role=\"img\">",
                        width, height))
                .append(line("<title>%s</title>", TITLE))
                .append(STYLE)
                .append(line("<rect class=\"page\" width=\"%d\" height=\"%d\" rx=\"6\"/>", width, height))
                .append(text("head", MARGIN, 26, TITLE))
                .append(text(
                        "dim",
                        MARGIN,
                        45,
                        "Medians. Each panel has its own scale. \"No library\" is bare replication on the same host."));
        for (int i = 0; i < settings.size(); i++) {
            svg.append(panel(settings.get(i), MARGIN + i % COLUMNS * PANEL_WIDTH, HEADER + i / COLUMNS * panelHeight));
        }
        return svg.append("</svg>\n").toString();
    }

    private String panel(Setting setting, int x, int y) {
        List<Bar> bars = bars(setting);
        double max = bars.stream().mapToDouble(Bar::value).max().orElse(1);
        StringBuilder svg = new StringBuilder(text("head", x, y + 14, Table.whole(setting.inFlight()) + " in flight"));
        int top = y + ROW + 2;
        for (Bar bar : bars) {
            int length = (int) Math.max(1, Math.round(MAX_BAR * bar.value() / max));
            svg.append(text("label", x, top + 12, bar.label()))
                    .append(line(
                            "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"15\"/>",
                            bar.style(), x + LABEL_WIDTH, top, length))
                    .append(text("dim", x + LABEL_WIDTH + length + 6, top + 12, Table.whole(bar.value())));
            top += ROW;
        }
        return svg.toString();
    }

    private List<Bar> bars(Setting setting) {
        Results runs = loops.at(setting);
        List<Bar> bars = new ArrayList<>();
        bars.add(new Bar("No library", "limit", limits.at(setting).median(THROUGHPUT)));
        bars.add(new Bar(
                Peers.displayName(Peers.PANDO), "pando", runs.peer(Peers.PANDO).median(THROUGHPUT)));
        others.forEach(peer -> bars.add(
                new Bar(Peers.displayName(peer), "other", runs.peer(peer).median(THROUGHPUT))));
        bars.removeIf(bar -> Double.isNaN(bar.value()));
        return bars;
    }

    private static String text(String style, int x, int y, String content) {
        String escaped = content.replace("&", "&amp;").replace("<", "&lt;");
        return line("<text class=\"%s\" x=\"%d\" y=\"%d\">%s</text>", style, x, y, escaped);
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
    private static String line(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values) + "\n";
    }
}
