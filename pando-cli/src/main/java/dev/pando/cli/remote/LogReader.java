package dev.pando.cli.remote;

import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import java.time.Duration;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Reads ranges of a log whose start may be compacted at any time, in bounded memory. Not thread-safe. */
final class LogReader {
    /** The lower bound that stands for the first available entry, whichever that is. */
    static final long FROM_START = 0;

    private static final int MIN_WINDOW = 256;
    private static final int MAX_WINDOW = 1 << 24;

    private final PandoClient client;

    /** The lowest index that the user asked for, which must be available if it is needed, or {@link #FROM_START}. */
    private final long from;

    /** The lowest index worth requesting. Rises when a member reports compaction. */
    private long floor;

    /** The indexes from {@code first} to {@code last}, inclusive. */
    record Range(long first, long last) {}

    LogReader(PandoClient client, long from) {
        this.client = client;
        this.from = from;
        this.floor = Math.max(1, from);
    }

    Range all() {
        return new Range(floor, Long.MAX_VALUE);
    }

    /**
     * Returns the end of the log that has the last {@code count} matching entries, or all that there are. The log can
     * only be read forwards, so this reads windows of growing size, each before the previous one.
     */
    Range last(long count, Predicate<Entry> matches) {
        long size = Math.min(Math.max(count, MIN_WINDOW), MAX_WINDOW);
        Window window = new Window(client.status().commitIndex() - size + 1, Long.MAX_VALUE, matches);
        long end = window.lastRead;
        long missing = count;
        while (window.found.cardinality() < missing && window.first > floor) {
            missing -= window.found.cardinality();
            size = Math.min(2 * size, MAX_WINDOW);
            window = new Window(window.first - size, window.first - 1, matches);
        }
        if (count == 0) {
            return new Range(end + 1, end);
        }
        int surplus = window.found.cardinality() - (int) Math.min(missing, Integer.MAX_VALUE);
        if (surplus < 0) {
            return new Range(from == FROM_START ? floor : from, end);
        }
        return new Range(
                window.first + window.found.stream().skip(surplus).findFirst().orElseThrow(), end);
    }

    /**
     * Passes entries to the consumer until it returns false or the log ends.
     *
     * @throws CommandException if an entry that the user asked for was compacted
     */
    void read(long first, Predicate<Entry> consumer) {
        stream(first, false, from == FROM_START, consumer, () -> true);
    }

    /** Like {@link #read}, but waits at the end of the log as long as {@code mayWait} returns true. */
    void follow(long first, Predicate<Entry> consumer, BooleanSupplier mayWait) {
        stream(first, true, from == FROM_START, consumer, mayWait);
    }

    /** @param maySkip whether to start later if {@code first} was compacted. A gap after an entry is always an error */
    private void stream(
            long first, boolean follow, boolean maySkip, Predicate<Entry> consumer, BooleanSupplier mayWait) {
        for (long start = first; ; start = floor) {
            long next = start;
            try (Listener listener = client.tail(start, follow)) {
                Iterator<Entry> entries = listener.iterator();
                while (true) {
                    Optional<Entry> ready = follow ? listener.poll(Duration.ZERO) : Optional.empty();
                    if (ready.isEmpty() && !(mayWait.getAsBoolean() && entries.hasNext())) {
                        return;
                    }
                    Entry entry = ready.orElseGet(entries::next);
                    next = entry.index() + 1;
                    if (!consumer.test(entry)) {
                        return;
                    }
                }
            } catch (CompactedException e) {
                floor = Math.max(next + 1, e.firstIndex());
                if (!maySkip || next > start) {
                    throw new CommandException(
                            ExitCode.FAILED,
                            "entry " + next + " was compacted; the first available index is " + floor + ". Use --from "
                                    + floor + ", or omit --from to start at the first available entry.",
                            e);
                }
            }
        }
    }

    /** The positions of the matching entries in a range of indexes. */
    private final class Window {
        private final long first;

        /** The offsets from {@link #first}. */
        private final BitSet found = new BitSet();

        private long lastRead;

        Window(long wantedFirst, long last, Predicate<Entry> matches) {
            first = Math.max(floor, wantedFirst);
            lastRead = first - 1;
            Predicate<Entry> record = entry -> {
                lastRead = entry.index();
                if (lastRead <= last && matches.test(entry)) {
                    found.set(Math.toIntExact(lastRead - first));
                }
                return lastRead < last;
            };
            stream(first, false, true, record, () -> true);
            lastRead = Math.max(lastRead, floor - 1);
        }
    }
}
