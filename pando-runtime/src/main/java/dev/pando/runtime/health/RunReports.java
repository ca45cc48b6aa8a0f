package dev.pando.runtime.health;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.snapshot.Runs;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Before an operator may skip an entry, {@link SkipCheck} must rule out that a member applied it before a restart. A
 * <em>run</em> is the time from one start of a member to its stop. A member <em>accounts for</em> a run if it has
 * stored how far that run applied the log. It cannot do so if the run crashed, or if its disk went back in time.
 *
 * <p>Halted members report which of their own {@link Runs} they account for, and which runs of other members they have
 * seen. This record compares those reports on the leader.
 */
record RunReports(Map<MemberId, Runs> byMember) {

    /** Returns a member that cannot account for a run that may have applied an entry; null if there is none. */
    @Nullable MemberId inDoubt(int machine, long index) {
        return byMember.entrySet().stream()
                .filter(report -> isInDoubt(report.getKey(), report.getValue(), machine, index))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    private boolean isInDoubt(MemberId member, Runs runs, int machine, long index) {
        if (runs.accounted().isEmpty()) {
            return false; // an older version, or a member without state machines
        }
        return runsThatMayHaveReached(member, index).anyMatch(seen -> !accountsFor(runs, seen.run(), machine, index));
    }

    /** Returns the runs of a member that another member has seen, and that did not end before an index. */
    private Stream<Runs.Seen> runsThatMayHaveReached(MemberId member, long index) {
        return byMember.values().stream()
                .flatMap(runs -> runs.seen().stream())
                .filter(seen -> seen.member().equals(member.toString()) && seen.endIndex() >= index);
    }

    private static boolean accountsFor(Runs runs, long run, int machine, long index) {
        Map<Integer, Long> lastIndexes = new TreeMap<>();
        for (Runs.Accounted accounted : runs.accounted()) {
            if (accounted.run() == run) {
                lastIndexes.put(accounted.machine(), accounted.index());
            }
        }
        return lastIndexes.getOrDefault(machine, 0L) >= index || lastIndexes.containsKey(Runs.ALL_MACHINES);
    }
}
