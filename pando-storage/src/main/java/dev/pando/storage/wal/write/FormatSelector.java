package dev.pando.storage.wal.write;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.SegmentFormat;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the format of new segments. A format is used once its protocol level is committed: an uncommitted raise may
 * still be truncated, after which the member can be downgraded. The active segment is never sealed early for a newer
 * format, because its disk space is already allocated. Runs on the log writer thread.
 */
final class FormatSelector {
    private final NavigableMap<Long, LogEntry> configurations;

    /** The latest configuration entry known to be committed, and the format that it allows. */
    private @Nullable LogEntry committed;

    private SegmentFormat allowed = SegmentFormat.PLAIN;

    /** @param configurations a live view of the log's configuration entries, by index */
    FormatSelector(NavigableMap<Long, LogEntry> configurations) {
        this.configurations = configurations;
    }

    /**
     * @param active the format of the active segment
     * @param restart the snapshot that the new segment follows, if any
     */
    SegmentFormat next(SegmentFormat active, long commitIndex, @Nullable SnapshotPoint restart) {
        if (active.number() == SegmentFormat.HIGHEST) {
            return active;
        }
        return active.orNewer(restart == null ? allowedAt(commitIndex) : SegmentFormat.allowedBy(restart));
    }

    private SegmentFormat allowedAt(long commitIndex) {
        Long index = configurations.floorKey(commitIndex);
        LogEntry latest = index == null ? null : configurations.get(index);
        if (latest != null && !Objects.equals(latest, committed)) {
            committed = latest;
            allowed =
                    SegmentFormat.atLevel(Configuration.decode(latest.payload()).level());
        }
        return allowed;
    }
}
