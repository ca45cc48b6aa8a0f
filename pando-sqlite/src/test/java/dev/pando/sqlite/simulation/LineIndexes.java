package dev.pando.sqlite.simulation;

import dev.pando.CommandRejectedException;
import dev.pando.service.Index;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Declares the indexes that one release of the simulated application has on the table {@link #LINES}, and checks their
 * scans against the table's rows. The later release removes one index, adds one, changes the function of one, and makes
 * one unique. Any member that runs a handler must answer every lookup correctly.
 */
record LineIndexes(List<Ordering> orderings, boolean hasUniqueNonces) {
    static final Table<Long, Line> LINES = Table.of("lines", Long.class, Line.class);

    private static final LineIndexes FIRST = new LineIndexes(
            List.of(
                    Ordering.of("by-nonce", Line::nonce),
                    Ordering.of("by-group", line -> line.position() % 3),
                    Ordering.of("by-previous", Line::previousNonce)),
            /* hasUniqueNonces= */ false);

    private static final LineIndexes LATER = new LineIndexes(
            List.of(
                    Ordering.of("by-nonce", Line::nonce).unique(),
                    Ordering.of("by-group", line -> line.position() % 6),
                    Ordering.of("by-id", Line::id)),
            /* hasUniqueNonces= */ true);

    record Ordering(Index<Long, Line> index, Function<Line, Long> key) {
        static Ordering of(String name, Function<Line, Long> key) {
            return new Ordering(LINES.index(name, Long.class, key), key);
        }

        Ordering unique() {
            return new Ordering(index.unique(), key);
        }
    }

    static LineIndexes of(boolean isFirstRelease) {
        return isFirstRelease ? FIRST : LATER;
    }

    Tables addTo(Tables tables) {
        return tables.indexes(orderings.stream().map(Ordering::index).toArray(Index<?, ?>[]::new));
    }

    /** @param lines all rows of the table */
    void check(ReadTransaction tx, List<Line> lines, Consumer<String> onProblem) {
        for (Ordering ordering : orderings) {
            List<Line> expected =
                    lines.stream().sorted(Comparator.comparing(ordering.key)).toList();
            try {
                if (!tx.scan(ordering.index).values().equals(expected)) {
                    onProblem.accept("the " + ordering.index + " differs from the table");
                }
            } catch (RuntimeException e) {
                tx.get(LINES, 0L); // throws too if the handler was cancelled, which is no fault of the index
                onProblem.accept("a scan of the " + ordering.index + " has failed: " + e);
            }
        }
        if (hasUniqueNonces && !lines.isEmpty() && tx instanceof Transaction writer) {
            checkUniqueness(writer, lines.getLast(), onProblem);
        }
    }

    private static void checkUniqueness(Transaction tx, Line existing, Consumer<String> onProblem) {
        try {
            tx.put(LINES, -1L, existing);
        } catch (CommandRejectedException expected) {
            return;
        }
        onProblem.accept("the unique index has admitted the nonce of " + existing + " twice");
    }
}
