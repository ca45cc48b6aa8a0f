package dev.pando.bench.load;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints each measurement as it is made, and the medians over the rounds at the end. Not thread-safe. */
public final class Medians {
    private final Map<String, List<Double>> rows = new LinkedHashMap<>();

    public void add(String name, double value) {
        rows.computeIfAbsent(name, unused -> new ArrayList<>()).add(value);
        print(name, value);
    }

    public void printAll(String title) {
        System.out.println("Medians of " + title);
        rows.forEach((name, values) -> {
            Collections.sort(values);
            print(name, values.get(values.size() / 2));
        });
    }

    private static void print(String name, double value) {
        System.out.printf(Locale.ROOT, "  %-66s %,12.2f%n", name, value);
    }
}
