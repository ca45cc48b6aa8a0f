package dev.pando.core;

import dev.pando.core.configuration.Configuration;
import java.util.List;

/**
 * The summary of a log recovered from disk that the Raft core starts from.
 *
 * @param snapshot the latest durable snapshot, or {@link SnapshotPoint#NONE}
 * @param baseIndex the index before the first stored entry: 0 if nothing was compacted, and at most the snapshot's
 * @param baseTerm the term at {@code baseIndex}; 0 at index 0
 * @param runs the terms of all entries after the base; empty if there are none
 * @param lastIndex the last index, or {@code baseIndex} if no entry follows it; at least the snapshot's
 * @param lastTimeMs the replicated time of the last entry; 0 for an empty log
 * @param configurations in index order, the latest configuration up to the base, if any, and every one after it
 * @param commitIndex an index known to be committed; at least the snapshot's
 */
public record StoredLog(
        SnapshotPoint snapshot,
        long baseIndex,
        long baseTerm,
        List<TermRun> runs,
        long lastIndex,
        long lastTimeMs,
        List<ConfigurationAt> configurations,
        long commitIndex) {

    /** An empty log. */
    public static final StoredLog EMPTY = new StoredLog(List.of(), 0, 0, List.of(), 0);

    /** Describes a log that starts at entry 1 and has no snapshot. */
    public StoredLog(
            List<TermRun> runs,
            long lastIndex,
            long lastTimeMs,
            List<ConfigurationAt> configurations,
            long commitIndex) {
        this(SnapshotPoint.NONE, 0, 0, runs, lastIndex, lastTimeMs, configurations, commitIndex);
    }

    public StoredLog {
        runs = List.copyOf(runs);
        configurations = List.copyOf(configurations);
    }

    /**
     * A configuration and its position in the log.
     *
     * @param index the index of its entry
     * @param configuration the configuration in effect from that index on
     */
    public record ConfigurationAt(long index, Configuration configuration) {
        /** The placeholder before the first configuration entry. */
        public static final ConfigurationAt NONE = new ConfigurationAt(0, Configuration.EMPTY);
    }
}
