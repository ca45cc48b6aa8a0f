package dev.pando.runtime.health;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.snapshot.Runs;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Compares the {@link Runs} that halted members report in their status metrics. */
record RunReports(Map<MemberId, Map<String, Long>> byMember) {
    private static final String ACCOUNTED_PREFIX = "health.run.";
    private static final String SEEN_PREFIX = "health.seen.";

    static Map<String, Long> metrics(Runs runs) {
        Map<String, Long> metrics = new TreeMap<>();
        for (Runs.Accounted each : runs.accounted()) {
            metrics.put(accountedName(Long.toHexString(each.run()), each.machine()), each.index());
        }
        for (Runs.Seen each : runs.seen()) {
            metrics.put(SEEN_PREFIX + each.member() + "." + Long.toHexString(each.run()), each.endIndex());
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

    private boolean isInDoubt(MemberId member, Map<String, Long> own, int machine, long index) {
        if (own.keySet().stream().noneMatch(name -> name.startsWith(ACCOUNTED_PREFIX))) {
            return false; // an older version, or a member without state machines
        }
        String prefix = SEEN_PREFIX + member + ".";
        return byMember.values().stream()
                .flatMap(metrics -> metrics.entrySet().stream())
                .filter(seen -> seen.getKey().startsWith(prefix) && seen.getValue() >= index)
                .map(seen -> seen.getKey().substring(prefix.length()))
                .anyMatch(run -> own.getOrDefault(accountedName(run, machine), 0L) < index
                        && !own.containsKey(accountedName(run, Runs.ALL_MACHINES)));
    }

    private static String accountedName(String run, int machine) {
        return ACCOUNTED_PREFIX + run + "." + machine;
    }
}
