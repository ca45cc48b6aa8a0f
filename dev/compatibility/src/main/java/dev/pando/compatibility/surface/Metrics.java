package dev.pando.compatibility.surface;

import dev.pando.compatibility.surface.Surface.Category;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the names, types and label names of Pando's metrics from Prometheus' text format. */
final class Metrics {
    private static final Pattern TYPE = Pattern.compile("# TYPE (pando_\\w+) (\\w+)");
    private static final Pattern SAMPLE = Pattern.compile("(pando_\\w+)(.*)");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private Metrics() {}

    static void add(String scrape, Surface surface) {
        scrape.lines().forEach(line -> {
            Matcher type = TYPE.matcher(line);
            if (type.matches()) {
                surface.add(Category.METRIC, type.group(1), type.group(2));
            }
            Matcher sample = SAMPLE.matcher(line);
            if (sample.matches()) {
                String name = sample.group(1);
                surface.add(Category.METRIC, name);
                LABEL.matcher(sample.group(2))
                        .results()
                        .forEach(label -> surface.add(Category.METRIC, name + " label " + label.group(1)));
            }
        });
    }
}
