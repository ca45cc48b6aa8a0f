package dev.pando.storage.snapshot;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a member knows about runs, which are identified by their incarnations. If one member has seen a run that another
 * cannot account for, that run has crashed, was of an older release, or was lost with a disk that went back in time.
 *
 * @param accounted this member's runs whose applied entries its {@link AppliedFile} bounds, oldest first
 * @param seen other members' runs, oldest first
 */
public record Runs(List<Accounted> accounted, List<Seen> seen) {
    public static final Runs NONE = new Runs(List.of(), List.of());

    /** Stands for every state machine. */
    public static final int ALL_MACHINES = 0;

    private static final long NOT_ENDED = Long.MAX_VALUE;
    private static final int MAX_RUNS = 64;

    /**
     * A run that has closed, or in which a state machine has halted.
     *
     * @param index the last entry that this record covers. A halted run may have continued after a skip
     */
    public record Accounted(long run, int machine, long index) {}

    /** A run of a member, with the end of the observer's log when it saw the next run. */
    public record Seen(String member, long run, long endIndex) {
        public Seen {
            member = member.intern(); // each of a host's groups keeps many runs of the same few members
        }
    }

    public Runs withAccounted(long run, int machine, long index) {
        return new Runs(append(accounted, new Accounted(run, machine, index)), seen);
    }

    /** Adds a member's current run, which ends its earlier one. */
    public Runs withSeen(String member, long run, long lastIndex) {
        Seen current = new Seen(member, run, NOT_ENDED);
        if (seen.contains(current)) {
            return this;
        }
        List<Seen> ended = seen.stream()
                .map(each -> each.member().equals(member) && each.endIndex() == NOT_ENDED
                        ? new Seen(member, each.run(), lastIndex)
                        : each)
                .toList();
        return new Runs(accounted, append(ended, current));
    }

    private static <T> List<T> append(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last))
                .skip(Math.max(0, list.size() + 1 - MAX_RUNS))
                .toList();
    }
}
