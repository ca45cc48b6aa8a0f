package dev.pando.archive;

import dev.pando.ArchiveStore;
import dev.pando.core.entry.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Uploads a member's entries from the end of the archive on, as one run or as several. Not thread-safe. */
final class RunUpload {
    private final ArchiveStore store;
    private final LogReader reader;
    private final EntryDates dates;
    private final ArchivedLog.State state;
    private final Consumer<Piece> onUploaded;

    /** The last entry that is archived or in the open run. */
    private Piece.Last previous;

    /** That entry's term; 0 if it is not known, or if that entry's date is not exact. */
    private long anchorTerm;

    private long lastExactDateMs;

    private RunFormat.@Nullable Writer run;

    RunUpload(
            ArchiveStore store,
            LogReader reader,
            EntryDates dates,
            ArchivedLog.State state,
            Piece end,
            Consumer<Piece> onUploaded) {
        this.store = store;
        this.reader = reader;
        this.dates = dates;
        this.state = state;
        this.previous = end.last();
        this.lastExactDateMs = previous.dateMs();
        this.onUploaded = onUploaded;
    }

    /**
     * Compares the archive's last entry with the member's, unless that is compacted.
     *
     * @return false if they differ
     */
    boolean continuesArchive() throws IOException {
        List<LogEntry> found = reader.entries(previous.index(), previous.index());
        if (found.isEmpty()) {
            return true;
        }
        anchorTerm = found.getFirst().term();
        return previous.matches(found.getFirst());
    }

    /** Uploads up to an applied index. Returns false if compaction has passed the archive. */
    boolean upload(long lastIndex) throws IOException {
        try {
            while (previous.index() < lastIndex) {
                List<LogEntry> entries = reader.entries(previous.index() + 1, lastIndex);
                if (entries.isEmpty()) {
                    break;
                }
                for (LogEntry entry : entries) {
                    add(entry);
                }
            }
            endRun();
            return previous.index() >= lastIndex;
        } finally {
            if (run != null) {
                run.close();
            }
        }
    }

    private void add(LogEntry entry) throws IOException {
        RunFormat.Dated dated = dates.date(entry, previous, entry.term() == anchorTerm);
        lastExactDateMs = dated.isExact() ? dated.dateMs() : Math.min(lastExactDateMs, dated.dateMs());
        if (run != null && run.accepts(dated)) {
            run.add(dated);
        } else {
            endRun();
            run = new RunFormat.Writer(state.cluster(), state.isPolicyEnforced(), dated, lastExactDateMs);
        }
        previous = Piece.Last.of(entry, dated.dateMs());
        anchorTerm = dated.isExact() ? entry.term() : 0;
    }

    private void endRun() throws IOException {
        RunFormat.Writer ended = run;
        run = null;
        if (ended != null) {
            onUploaded.accept(ended.putInto(store));
        }
    }
}
