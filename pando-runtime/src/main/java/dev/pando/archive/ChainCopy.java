package dev.pando.archive;

import static java.util.Objects.requireNonNull;

import dev.pando.Backup;
import dev.pando.InvalidDataException;
import dev.pando.backup.BackupReader;
import dev.pando.backup.BackupWriter;
import dev.pando.core.entry.LogEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Joins a chain into an ordinary backup that ends at an index. It compares the entries with the names of all other
 * pieces, so that it never mixes the uploads of two copies of a cluster. An instance serves one backup.
 */
final class ChainCopy {
    private final History.Chain chain;
    private final long lastIndex;
    private final PieceReader reader;
    private final Map<Long, List<Piece>> byLastIndex;

    private @Nullable BackupWriter writer;
    private long snapshotIndex;
    private boolean isPolicyEnforced;

    ChainCopy(History history, History.Chain chain, long lastIndex, PieceReader reader) {
        this.chain = chain;
        this.lastIndex = lastIndex;
        this.reader = reader;
        this.byLastIndex = history.pieces().stream().collect(Collectors.groupingBy(Piece::lastIndex));
    }

    Backup writeTo(OutputStream out) throws IOException {
        isPolicyEnforced = reader.readBase(chain.base(), base -> copyBase(base, out));
        BackupWriter begun = requireNonNull(writer);
        reader.readRuns(chain.runs(), run -> copyRun(run, begun));
        begun.finish(isPolicyEnforced);
        return new Backup(chain.base().cluster(), begun.lastIndex(), begun.lastTerm(), begun.bytes(), snapshotIndex);
    }

    private void copyBase(BackupReader base, OutputStream out) throws IOException {
        snapshotIndex = base.snapshot().index();
        BackupWriter begun = new BackupWriter(out, base.cluster(), base.snapshot(), base.snapshotContent());
        writer = begun;
        for (LogEntry entry = base.next(); entry != null; entry = base.next()) {
            requireOneHistory(entry, begun);
            begun.write(entry);
        }
    }

    private void copyRun(RunFormat.Run run, BackupWriter begun) throws IOException {
        for (RunFormat.Dated dated : run.entries()) {
            LogEntry entry = dated.entry();
            boolean isNext = entry.index() > begun.lastIndex() && entry.index() <= lastIndex;
            requireOneHistory(entry, begun);
            if (isNext) {
                begun.write(entry);
            }
        }
        isPolicyEnforced = run.isPolicyEnforced();
    }

    private void requireOneHistory(LogEntry entry, BackupWriter begun) {
        for (Piece other : byLastIndex.getOrDefault(entry.index(), List.of())) {
            if (!other.last().matches(entry)) {
                throw twoHistories("The object " + other.name() + " has another entry " + entry.index());
            }
        }
        if (entry.index() > begun.lastIndex() && entry.term() < begun.lastTerm()) {
            throw twoHistories("Entry " + entry.index() + " has a lower term");
        }
    }

    private InvalidDataException twoHistories(String evidence) {
        return new InvalidDataException("Two copies of cluster " + chain.base().cluster()
                + " have uploaded different entries. " + evidence + " than the objects around it. Move the objects of"
                + " the unwanted copy out of the archive, or restore a point before they differ.");
    }
}
