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
 * Who has caught each mutant when it was last tried, and where. That is asked first: where it still holds nobody else need be, and trying
 * all mutants takes much less time. What is not in it, or does not hold any more, costs nothing but that.
 *
 * @param byName of the mutants
 */
record LastCatches(Map<String, Catch> byName) {
    /** In the project; a line for each mutant: its name, the catcher, and the place. */
    static final Path FILE = Path.of("dev", "mutants", "last-catches.txt");

    private static final String BETWEEN = ": ";

    LastCatches {
        byName = new TreeMap<>(byName);
    }

    /** Of this project; empty if it has none. */
    static LastCatches read(Path root) throws IOException {
        Path file = root.resolve(FILE);
        Map<String, Catch> byName = new TreeMap<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            String[] parts = line.split(BETWEEN, -1);
            Catcher catcher = Arrays.stream(Catcher.values())
                    .filter(each -> parts.length == 3 && each.label().equals(parts[1]))
                    .findFirst()
                    .orElseThrow(() ->
                            new IOException(file + " has a line that names no mutant, catcher and place: " + line));
            byName.put(parts[0], new Catch(catcher, parts[2]));
        }
        return new LastCatches(byName);
    }

    /** Who caught this one; null if nobody has. */
    @Nullable Catch of(Mutant mutant) {
        return byName.get(mutant.name());
    }

    /** With what was found now; mutants that were not tried stay as they were. */
    LastCatches with(List<Outcome> outcomes) {
        Map<String, Catch> changed = new TreeMap<>(byName);
        for (Outcome outcome : outcomes) {
            Catcher catcher = outcome.caughtBy();
            if (catcher == null) {
                changed.remove(outcome.mutant().name());
            } else {
                Finding finding = Objects.requireNonNull(outcome.findings().get(catcher));
                changed.put(outcome.mutant().name(), Catch.of(catcher, finding));
            }
        }
        return new LastCatches(changed);
    }

    void write(Path root) throws IOException {
        List<String> lines = new ArrayList<>();
        byName.forEach((name, last) ->
                lines.add(String.join(BETWEEN, name, last.catcher().label(), last.place())));
        Files.write(root.resolve(FILE), lines);
    }
}
