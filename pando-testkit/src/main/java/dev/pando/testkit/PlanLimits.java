package dev.pando.testkit;

import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits on the plan (members, client operations and faults) that a seed generates. They are used to shrink a failing
 * run and to replay the shrunk run.
 *
 * @param members the maximum number of members, or 0 for no limit
 * @param faults the zero-based numbers of the planned faults to inject, or null for all
 * @param operations the maximum number of operations that clients start, or {@code Integer.MAX_VALUE} for no limit
 * @apiNote Application API.
 */
public record PlanLimits(int members, @Nullable SortedSet<Integer> faults, int operations) {
    /** No limits: the whole plan runs. */
    public static final PlanLimits NONE = new PlanLimits(0, null, Integer.MAX_VALUE);

    public PlanLimits {
        if (faults != null) {
            faults = new TreeSet<>(faults);
        }
    }
}
