package dev.pando.compare.etcd;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import dev.pando.compare.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Prints each round's results, then their medians and the ratios of this checkout's medians to the others. */
final class Report {
    /** The prefix of the names of this checkout's subjects. */
    static final String CHECKOUT = "pando";

    private record Key(String subject, String metric) {}

    /** The rounds' values by subject and metric. */
    private final ListMultimap<Key, Double> samples = LinkedListMultimap.create();

    void add(String subject, Map<String, Double> results) {
        results.forEach((metric, value) -> {
            samples.put(new Key(subject, metric), value);
            System.out.printf("  %-10s %-46s %9s%n", subject, metric, Table.whole(value));
        });
    }

    String medians() {
        var subjects = samples.keySet().stream().map(Key::subject).distinct().toList();
        var ours = subjects.stream().filter(name -> name.startsWith(CHECKOUT)).toList();
        var others = subjects.stream().filter(name -> !ours.contains(name)).toList();
        List<String> columns = new ArrayList<>(subjects);
        columns.add(0, "Metric");
        for (String own : ours) {
            others.forEach(other -> columns.add(own + " / " + other));
        }
        Table table = new Table("Medians", columns);
        var metrics = samples.keySet().stream().map(Key::metric).distinct().toList();
        for (String metric : metrics) {
            List<String> cells = new ArrayList<>();
            subjects.forEach(subject -> cells.add(Table.whole(median(subject, metric))));
            for (String own : ours) {
                others.forEach(other -> cells.add(Table.ratio(median(own, metric) / median(other, metric))));
            }
            table.row(metric, cells);
        }
        return table.text();
    }

    private double median(String subject, String metric) {
        var values = samples.get(new Key(subject, metric));
        return values.isEmpty() ? Double.NaN : Quantiles.median().compute(values);
    }
}
