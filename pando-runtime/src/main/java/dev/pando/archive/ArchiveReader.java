package dev.pando.archive;

import static java.util.Objects.requireNonNull;

import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.Backup;
import dev.pando.Entry;
import dev.pando.InvalidDataException;
import dev.pando.backup.NewFile;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.Timeouts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Implements {@link Archive}. It only reads the store, and lists it again for each call. Thread-safe. */
public final class ArchiveReader {
    private final ArchiveStore store;
    private final String location;

    /** Takes the backup that a chain makes up, and may have to start over with another chain. */
    public interface Destination {
        Backup receive(NewFile.Content<Backup> backup) throws IOException;
    }

    /** @param location for messages */
    public ArchiveReader(ArchiveStore store, String location) {
        this.store = store;
        this.location = location;
    }

    private List<History> histories() throws IOException {
        List<History> histories = History.allIn(store);
        if (histories.isEmpty()) {
            throw new IllegalArgumentException("The archive " + location + " is empty or does not exist. Use the"
                    + " whole location that the members have in their option archive, with any prefix.");
        }
        return histories;
    }

    public List<Archive.Span> spans() throws IOException {
        return histories().stream()
                .flatMap(history -> history.chains().stream())
                .map(History.Chain::span)
                .toList();
    }

    public Archive.Point find(RestoreTarget target) throws IOException {
        return find(histories(), target);
    }

    Archive.Point find(List<History> histories, RestoreTarget target) throws IOException {
        try {
            return new PointSearch(location, histories, target, new PieceReader(store, bytes -> {})).find();
        } catch (BadPieceException e) {
            return findWithout(histories, target, e);
        }
    }

    private Archive.Point findWithout(List<History> histories, RestoreTarget target, BadPieceException bad)
            throws IOException {
        History reduced = historyOf(histories, bad.piece.cluster()).without(List.of(bad.piece));
        if (reduced.chainTo(bad.piece.lastIndex()).isEmpty()) {
            throw unrestorable(location, target.text(), reduced, bad.piece.firstIndex(), List.of(bad));
        }
        List<History> others = histories.stream()
                .map(history -> history.cluster.equals(reduced.cluster) ? reduced : history)
                .toList();
        return find(others, target);
    }

    private static History historyOf(List<History> histories, ClusterId cluster) {
        return histories.stream()
                .filter(history -> history.cluster.equals(cluster))
                .findAny()
                .orElseThrow();
    }

    /** Passes over corrupt objects for as long as others, such as an older base and its runs, have their entries. */
    public Backup writeBackup(Archive.Point point, Destination destination, Archive.Progress progress)
            throws IOException {
        History history = History.of(store, point.cluster());
        List<BadPieceException> bad = new ArrayList<>();
        while (true) {
            Optional<History.Chain> chain = history.chainTo(point.index());
            if (chain.isEmpty()) {
                throw unrestorable(location, point.toString(), history, point.index(), bad);
            }
            LongConsumer onFetched =
                    StepProgress.ofReading(progress, "download", chain.get().pieces());
            ChainCopy copy = new ChainCopy(history, chain.get(), point.index(), new PieceReader(store, onFetched));
            try {
                return destination.receive(copy::writeTo);
            } catch (BadPieceException e) {
                bad.add(e);
                history = history.without(List.of(e.piece));
            }
        }
    }

    /** @param history without the bad pieces */
    static InvalidDataException unrestorable(
            String location, String point, History history, long index, List<BadPieceException> bad) {
        String reason = bad.isEmpty()
                ? history.describeGapBefore(index)
                : bad.stream().map(Failures::messageOf).collect(Collectors.joining(", and "));
        String remedy = history.lastGoodBefore(index)
                .map(good -> "The last good point before it is " + PointText.of(good.end()) + ".")
                .orElse("No earlier point can be restored either.");
        return new InvalidDataException(
                "The point " + point + " cannot be restored from " + location + ", because " + reason + ". " + remedy);
    }

    public void read(RestoreTarget around, Duration within, BiConsumer<Archive.Point, Entry> consumer)
            throws IOException {
        List<History> histories = histories();
        Archive.Point centre = around.position() instanceof RestoreTarget.Time ? null : find(histories, around);
        long centreMs = around.position() instanceof RestoreTarget.Time(long dateMs)
                ? dateMs
                : requireNonNull(centre).date().toEpochMilli();
        long withinMs = Math.min(Timeouts.toMillis(within), Long.MAX_VALUE / 2);
        for (History history : histories) {
            boolean isMeant = centre == null
                    ? around.admits(history.cluster)
                    : centre.cluster().equals(history.cluster);
            if (isMeant) {
                readBetween(history, centreMs - withinMs, centreMs + withinMs, consumer);
            }
        }
    }

    private void readBetween(History history, long fromMs, long toMs, BiConsumer<Archive.Point, Entry> consumer)
            throws IOException {
        List<Piece> runs = history.runs.stream()
                .filter(run -> run.firstDateMs() <= toMs && run.last().dateMs() >= fromMs)
                .toList();
        AtomicLong lastIndex = new AtomicLong(); // runs may overlap
        try {
            new PieceReader(store, bytes -> {}).readRuns(runs, run -> {
                for (RunFormat.Dated dated : run.entries()) {
                    long index = dated.entry().index();
                    boolean isWithin = dated.dateMs() >= fromMs && (dated.dateMs() <= toMs || !dated.isExact());
                    if (index > lastIndex.get() && isWithin) {
                        lastIndex.set(index);
                        Instant date = Instant.ofEpochMilli(dated.dateMs());
                        consumer.accept(new Archive.Point(history.cluster, index, date), new Entry(dated.entry()));
                    }
                }
            });
        } catch (BadPieceException e) {
            throw new InvalidDataException("In the archive " + location + ", " + e.getMessage() + ".", e);
        }
    }

    public List<String> verify(Archive.Progress progress) throws IOException {
        List<History> histories = histories();
        List<Piece> all =
                histories.stream().flatMap(history -> history.pieces().stream()).toList();
        PieceReader reader = new PieceReader(store, StepProgress.ofReading(progress, "verify", all));
        List<String> problems = new ArrayList<>();
        for (History history : histories) {
            problems.addAll(new HistoryVerifier(store, history, reader).run());
        }
        return problems;
    }
}
