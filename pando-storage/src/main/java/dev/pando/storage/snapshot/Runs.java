package dev.pando.storage.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a member knows about its own runs and those of other members. Immutable.
 *
 * <p>A <i>run</i> lasts from one start of a member until it stops, and is identified by the incarnation number of that
 * start. An operator's skip of a log entry must not undo what any run has applied. A member's {@link AppliedFile}
 * <i>accounts for</i> a run if it records how far that run got.
 *
 * <p>A run can leave no such record: it has crashed, was of an older release, or was lost when the disk was restored
 * from an older copy. Members therefore also record the runs that they have <i>seen</i> of each other. A run that was
 * seen, but is not accounted for, may have applied more than its member knows.
 *
 * @param accounted this member's runs whose applied entries its {@link AppliedFile} bounds, oldest first
 * @param seen other members' runs, oldest first
 */
public record Runs(List<Accounted> accounted, List<Seen> seen) {
    public static final Runs NONE = new Runs(List.of(), List.of());

    /** In place of a state machine's id: the record covers every state machine. */
    public static final int ALL_MACHINES = 0;

    private static final long NOT_ENDED = Long.MAX_VALUE;
    private static final int MAX_RUNS = 64;

    /**
     * A run that has closed, or in which a state machine has halted.
     *
     * @param machine the id of the state machine, or {@link #ALL_MACHINES}
     * @param index the last entry that this record covers. A halted run may have continued after a skip
     */
    public record Accounted(long run, int machine, long index) {}

    /**
     * A run of another member.
     *
     * @param endIndex the last index of this member's log when it saw that member's next run; {@code NOT_ENDED} until
     *     then
     */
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
        List<Seen> updated = new ArrayList<>(seen.size());
        for (Seen earlier : seen) {
            boolean endsNow = earlier.member().equals(member) && earlier.endIndex() == NOT_ENDED;
            updated.add(endsNow ? new Seen(member, earlier.run(), lastIndex) : earlier);
        }
        return new Runs(accounted, append(updated, current));
    }

    /** Returns a copy with one more element, without the oldest ones beyond {@link #MAX_RUNS}. */
    private static <T> List<T> append(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last))
                .skip(Math.max(0, list.size() + 1 - MAX_RUNS))
                .toList();
    }
}
