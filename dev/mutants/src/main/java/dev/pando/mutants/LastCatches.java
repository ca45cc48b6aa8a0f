package dev.pando.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which check last caught each mutant. That check runs first, which usually saves running any other. A missing
 * or outdated record only costs time.
 *
 * @param byName the catches, by mutant name
 */
record LastCatches(Map<String, Catch> byName) {
    /** Relative to the project root. Each line has a mutant's name, a detector and a place. */
    static final Path FILE = Path.of("dev", "mutants", "last-catches.txt");

    private static final String SEPARATOR = ": ";

    LastCatches {
        byName = new TreeMap<>(byName);
    }

    /** Reads the project's records. A missing file counts as empty. */
    static LastCatches read(Path root) throws IOException {
        Path file = root.resolve(FILE);
        Map<String, Catch> byName = new TreeMap<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            String[] parts = line.split(SEPARATOR, -1);
            Detector detector = Arrays.stream(Detector.values())
                    .filter(each -> parts.length == 3 && each.label().equals(parts[1]))
                    .findFirst()
                    .orElseThrow(() ->
                            new IOException(file + " has a line that names no mutant, detector and place: " + line));
            byName.put(parts[0], new Catch(detector, parts[2]));
        }
        return new LastCatches(byName);
    }

    /** Returns the mutant's last catch, or null if none is recorded. */
    @Nullable Catch of(Mutant mutant) {
        return byName.get(mutant.name());
    }

    /** Returns a copy updated with these outcomes. Other mutants keep their records. */
    LastCatches with(List<Outcome> outcomes) {
        Map<String, Catch> changed = new TreeMap<>(byName);
        for (Outcome outcome : outcomes) {
            Detector detector = outcome.caughtBy();
            if (detector == null) {
                changed.remove(outcome.mutant().name());
            } else {
                Finding finding = Objects.requireNonNull(outcome.findings().get(detector));
                changed.put(outcome.mutant().name(), Catch.of(detector, finding));
            }
        }
        return new LastCatches(changed);
    }

    void write(Path root) throws IOException {
        List<String> lines = new ArrayList<>();
        byName.forEach((name, last) ->
                lines.add(String.join(SEPARATOR, name, last.detector().label(), last.place())));
        Files.write(root.resolve(FILE), lines);
    }
}
