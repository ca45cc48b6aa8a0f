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
 * <p>Halted members report in their status metrics which of their own {@link Runs} they account for, and which runs of
 * other members they have seen. This record writes those metrics, and compares them on the leader.
 *
 * @param byMember each member's status metrics
 */
record RunReports(Map<MemberId, Map<String, Long>> byMember) {
    /** Followed by {@code RUN.MACHINE}. The value is the last index for which the member accounts. */
    private static final String ACCOUNTED_PREFIX = "health.run.";
    /**
     * Followed by {@code MEMBER.RUN}. The value is the end of the observer's log when it saw that member's next run.
     */
    private static final String SEEN_PREFIX = "health.seen.";

    static Map<String, Long> metrics(Runs runs) {
        Map<String, Long> metrics = new TreeMap<>();
        for (Runs.Accounted accounted : runs.accounted()) {
            String run = Long.toHexString(accounted.run());
            metrics.put(accountedName(run, accounted.machine()), accounted.index());
        }
        for (Runs.Seen seen : runs.seen()) {
            String run = Long.toHexString(seen.run());
            metrics.put(SEEN_PREFIX + seen.member() + "." + run, seen.endIndex());
        }
        return metrics;
    }

    /** Returns a member that cannot account for a run that may have applied an entry; null if there is none. */
    @Nullable MemberId inDoubt(int machine, long index) {
        return byMember.entrySet().stream()
                .filter(report -> isInDoubt(report.getKey(), report.getValue(), machine, index))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    private boolean isInDoubt(MemberId member, Map<String, Long> memberMetrics, int machine, long index) {
        if (memberMetrics.keySet().stream().noneMatch(name -> name.startsWith(ACCOUNTED_PREFIX))) {
            return false; // an older version, or a member without state machines
        }
        return runsThatMayHaveReached(member, index).anyMatch(run -> !accountsFor(memberMetrics, run, machine, index));
    }

    /** Returns the runs of a member that another member has seen, and that did not end before an index. */
    private Stream<String> runsThatMayHaveReached(MemberId member, long index) {
        String prefix = SEEN_PREFIX + member + ".";
        return byMember.values().stream()
                .flatMap(metrics -> metrics.entrySet().stream())
                .filter(seen -> seen.getKey().startsWith(prefix) && seen.getValue() >= index)
                .map(seen -> seen.getKey().substring(prefix.length()));
    }

    private static boolean accountsFor(Map<String, Long> memberMetrics, String run, int machine, long index) {
        long accountedIndex = memberMetrics.getOrDefault(accountedName(run, machine), 0L);
        return accountedIndex >= index || memberMetrics.containsKey(accountedName(run, Runs.ALL_MACHINES));
    }

    private static String accountedName(String run, int machine) {
        return ACCOUNTED_PREFIX + run + "." + machine;
    }
}
