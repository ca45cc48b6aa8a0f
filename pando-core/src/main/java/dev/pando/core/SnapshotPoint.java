package dev.pando.core;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * Describes the committed log prefix that a snapshot covers (§5.1).
 *
 * @param index the index of the last entry covered, 1 or more
 * @param term the term of that entry
 * @param timeMs the time that the leader stamped on that entry, which is the same on every member
 * @param configuration the latest configuration at or before that index; committed, and possibly joint
 * @param removed the members removed up to that index, sorted
 */
public record SnapshotPoint(long index, long term, long timeMs, ConfigurationAt configuration, List<MemberId> removed) {

    /** No snapshot: the log begins with entry 1. */
    public static final SnapshotPoint NONE = new SnapshotPoint(0, 0, 0, ConfigurationAt.NONE, List.of());

    public SnapshotPoint {
        removed = List.copyOf(removed);
        if (configuration.index() > index) {
            throw new IllegalArgumentException("A snapshot up to " + index
                    + " can't contain the configuration at index " + configuration.index() + ".");
        }
    }
}
