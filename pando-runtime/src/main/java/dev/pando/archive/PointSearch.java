package dev.pando.archive;

import dev.pando.Archive;
import dev.pando.InvalidDataException;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.descent.RestoredIds;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Finds the one point that a {@link RestoreTarget} means. It never settles for an earlier one, and never chooses among
 * clusters: the archive cannot tell the cluster that has replaced another from a trial beside it.
 */
final class PointSearch {
    private final String location;
    private final List<History> all;

    /** Those that the target admits. */
    private final List<History> histories;

    private final RestoreTarget target;
    private final PieceReader reader;

    PointSearch(String location, List<History> all, RestoreTarget target, PieceReader reader) {
        this.location = location;
        this.all = all;
        this.histories =
                all.stream().filter(history -> target.admits(history.cluster)).toList();
        this.target = target;
        this.reader = reader;
        if (histories.isEmpty()) {
            throw new IllegalArgumentException(
                    "The archive " + location + " has no cluster " + target.cluster() + ". " + describeSpans(all));
        }
    }

    /**
     * @throws IllegalArgumentException if the archive does not reach the point, or has several
     * @throws InvalidDataException if an object that the point needs is missing
     */
    Archive.Point find() throws IOException {
        List<Archive.Point> found = new ArrayList<>();
        for (History history : histories) {
            switch (target.position()) {
                case RestoreTarget.Latest _ -> found.add(history.end());
                case RestoreTarget.Index(long index) -> addIndex(history, index, found);
                case RestoreTarget.Time(long dateMs) -> addTime(history, dateMs, found);
            }
        }
        if (found.size() > 1) {
            throw ambiguous(found);
        }
        requireNoGap(found);
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "The archive " + location + " does not have the point " + PointText.of(target) + ". "
                            + describeSpans(histories) + " For the end of a history, use latest.");
        }
        requireNoExpiry(found.getFirst());
        return found.getFirst();
    }

    private void addIndex(History history, long index, List<Archive.Point> found) throws IOException {
        Optional<History.Chain> chain = history.chainTo(index);
        if (chain.isEmpty()) {
            return;
        }
        Piece piece = chain.get().end();
        if (piece.lastIndex() == index) {
            found.add(piece.end());
            return;
        }
        RunFormat.Dated dated = reader.readRun(piece).entries().get((int) (index - piece.firstIndex()));
        found.add(pointOf(history, dated));
    }

    /** A time is in a history more than once if a leader's clock was set back. */
    private void addTime(History history, long dateMs, List<Archive.Point> found) throws IOException {
        for (History.Chain chain : history.chains()) {
            Piece before = chain.base();
            for (Piece run : chain.runs()) {
                addTimeBetween(history, before, run, dateMs, found);
                before = run;
            }
            if (before.last().dateMs() == dateMs) {
                found.add(before.end());
            }
        }
    }

    private void addTimeBetween(History history, Piece before, Piece run, long dateMs, List<Archive.Point> found)
            throws IOException {
        Archive.Point point = before.last().dateMs() <= dateMs ? before.end() : null;
        boolean mayBeInRun = run.firstDateMs() <= dateMs;
        if (dateMs >= run.last().dateMs() || (point == null && !mayBeInRun)) {
            return;
        }
        List<RunFormat.Dated> entries = mayBeInRun ? reader.readRun(run).entries() : List.of();
        for (RunFormat.Dated dated : entries) {
            if (dated.entry().index() > before.lastIndex() && dated.dateMs() <= dateMs) {
                point = pointOf(history, dated);
            }
            if (!dated.isExact() && dated.dateMs() > dateMs && dated.entry().kind() == EntryKind.DATA) {
                throw undated(run);
            }
        }
        if (point != null) {
            found.add(point);
        }
    }

    private IllegalArgumentException undated(Piece run) {
        return new IllegalArgumentException("The archive " + location + " cannot tell which of the entries "
                + run.firstIndex() + " to " + run.lastIndex() + " precede " + target.text() + ", because the members"
                + " restarted before they could upload them. Choose an index; `pando archive list --around` shows the"
                + " entries.");
    }

    private static Archive.Point pointOf(History history, RunFormat.Dated dated) {
        return new Archive.Point(history.cluster, dated.entry().index(), Instant.ofEpochMilli(dated.dateMs()));
    }

    private IllegalArgumentException ambiguous(List<Archive.Point> found) {
        return new IllegalArgumentException("The archive " + location + " has several points for " + target.text()
                + ". Choose one of " + PointText.of(found) + ".");
    }

    /** A history that has a gap at the target may be the one that was meant, even if another has the point. */
    private void requireNoGap(List<Archive.Point> found) {
        for (History history : histories) {
            boolean hasPoint = found.stream().anyMatch(point -> point.cluster().equals(history.cluster));
            OptionalLong missing = hasPoint ? OptionalLong.empty() : indexInGap(history);
            if (missing.isEmpty()) {
                continue;
            }
            String problem = ArchiveReader.unrestorable(
                            location, target.text(), history, missing.getAsLong(), List.of())
                    .getMessage();
            String other = found.isEmpty() ? "" : " Another cluster has the point, as " + found.getFirst() + ".";
            throw new InvalidDataException(problem + other);
        }
    }

    /** Retention may have deleted the target from the history that was meant, and left it in another one. */
    private void requireNoExpiry(Archive.Point found) {
        for (History history : histories) {
            boolean isOther = !history.cluster.equals(found.cluster());
            boolean wasRestoredLater = history.hasItsBeginning() && descendsFrom(history.cluster, found.cluster());
            if (isOther && beginsAfterTarget(history) && !wasRestoredLater) {
                throw new IllegalArgumentException("In the archive " + location + ", the point " + target.text()
                        + " may have expired from the history of cluster " + history.cluster + ". Another cluster has"
                        + " the point, as " + found + ". " + describeSpans(histories));
            }
        }
    }

    private boolean beginsAfterTarget(History history) {
        return switch (target.position()) {
            case RestoreTarget.Latest _ -> false;
            case RestoreTarget.Index(long index) -> index < history.firstIndex();
            case RestoreTarget.Time(long dateMs) -> dateMs < history.firstDateMs();
        };
    }

    /** Returns whether the archive shows a line of restores from the ancestor to the cluster. */
    private boolean descendsFrom(ClusterId cluster, ClusterId ancestor) {
        ClusterId descendant = cluster;
        while (!descendant.equals(ancestor)) {
            Optional<ClusterId> source = sourceOf(descendant);
            if (source.isEmpty()) {
                return false;
            }
            descendant = source.get();
        }
        return true;
    }

    private Optional<ClusterId> sourceOf(ClusterId cluster) {
        return all.stream()
                .map(history -> history.cluster)
                .filter(source -> RestoredIds.isRestoredFrom(cluster, source))
                .findAny();
    }

    /** Returns an index that the target needs, if the target is within a history that lacks its point. */
    private OptionalLong indexInGap(History history) {
        Piece newest = history.newest().orElseThrow();
        return switch (target.position()) {
            case RestoreTarget.Index(long index)
            when history.firstIndex() <= index && index <= newest.lastIndex() -> OptionalLong.of(index);
            case RestoreTarget.Time(long dateMs)
            when history.firstDateMs() <= dateMs && dateMs <= newest.last().dateMs() ->
                OptionalLong.of(firstIndexAfter(history, dateMs));
            default -> OptionalLong.empty();
        };
    }

    /** Returns the index after the last chain that ends before a date. */
    private static long firstIndexAfter(History history, long dateMs) {
        return history.chains().stream()
                .map(History.Chain::end)
                .filter(end -> end.last().dateMs() < dateMs)
                .mapToLong(end -> end.lastIndex() + 1)
                .max()
                .orElse(history.firstIndex());
    }

    private static String describeSpans(List<History> described) {
        String spans = described.stream()
                .flatMap(history -> history.chains().stream())
                .map(History.Chain::span)
                .map(span -> PointText.of(span.first()) + " to " + PointText.of(span.last()))
                .collect(Collectors.joining(", and "));
        return spans.isEmpty() ? "Nothing can be restored, because no base is left." : "It has " + spans + ".";
    }
}
