package dev.pando.testkit;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The bounds within which a seed generates a run. Immutable: each setter returns a modified copy. Only
 * {@code pando sim} runs options that have groups or an operator.
 *
 * @param minMembers the minimum cluster size before faults begin, at least 1
 * @param maxMembers the maximum cluster size before faults begin, at most 9
 * @param faultTime how long faults are injected, in virtual time
 * @param maxOperationsPerSecond the maximum total rate of client operations per virtual second; each seed uses at least
 *     half of it
 * @param faults the kinds of fault that a seed may enable
 * @param often the kinds among {@code faults} that most seeds enable and that occur more often than the others; empty
 *     by default
 * @param logUse whether state machines or the application consume the log
 * @param plan limits on the generated plan, used to shrink a failing run
 * @param groups 0, the default, for a single cluster; otherwise the number of groups, at most 100. The members are then
 *     {@linkplain dev.pando.Host hosts}, state machines consume the logs, and only the faults that
 *     {@linkplain FaultKind#canOccur can occur} with groups are injected
 * @param standalone whether hosts form no fleet, so that a simulated operator places the groups instead of the
 *     controller; false by default
 * @param operator whether a simulated operator destroys quorums, recovers from that, and makes mistakes with commands
 *     and disks; false by default. The run then checks {@code NoSilentLoss}, {@code NoWayBack}, {@code TheLastCopy} and
 *     {@code AWayOut}
 * @param faultyApps whether the operator instead looks after applications with defects, in a single cluster; false by
 *     default. The run then checks that no acknowledged result is contradicted. Set {@code operator} first
 * @param witnesses how many of the members are {@linkplain dev.pando.RaftOptions#witness witnesses}; 0 by default. They
 *     must be a minority of {@code minMembers}, so set {@code members} first
 * @apiNote Application API.
 */
public record SimulationOptions(
        int minMembers,
        int maxMembers,
        Duration faultTime,
        int maxOperationsPerSecond,
        Set<FaultKind> faults,
        Set<FaultKind> often,
        LogUse logUse,
        PlanLimits plan,
        int groups,
        boolean standalone,
        boolean operator,
        boolean faultyApps,
        int witnesses) {

    private static final int MAX_GROUPS = 100;

    /** The defaults of {@code pando sim}, chosen so that runs satisfy {@link SimulationResult#counts}. */
    public static final SimulationOptions DEFAULT = new SimulationOptions(
            1,
            5,
            Duration.ofSeconds(30),
            170,
            EnumSet.allOf(FaultKind.class),
            Set.of(),
            LogUse.ANY,
            PlanLimits.NONE,
            /* groups= */ 0,
            /* standalone= */ false,
            /* operator= */ false,
            /* faultyApps= */ false,
            /* witnesses= */ 0);

    public SimulationOptions {
        if (minMembers < 1 || maxMembers > 9 || minMembers > maxMembers) {
            throw new IllegalArgumentException("The cluster size must be a range within 1 to 9 members, but was "
                    + minMembers + " to " + maxMembers + ".");
        }
        if (faultTime.isNegative() || faultTime.compareTo(Duration.ofHours(24)) > 0) {
            throw new IllegalArgumentException("The fault time must be 0 to 24 hours, but was " + faultTime + ".");
        }
        if (maxOperationsPerSecond < 1) {
            throw new IllegalArgumentException("The operation rate must be at least 1 per second.");
        }
        if (groups < 0 || groups > MAX_GROUPS) {
            throw new IllegalArgumentException("The number of groups must be 0 to 100, but was " + groups + ".");
        }
        if (groups > 0 && logUse == LogUse.RAW) {
            throw new IllegalArgumentException("A simulation of groups uses state machines, not a raw log.");
        }
        if (operator && (standalone || logUse == LogUse.RAW || logUse == LogUse.FILES)) {
            throw new IllegalArgumentException(
                    "A simulation of the operator cannot have standalone hosts, a raw log or state in files.");
        }
        if (faultyApps && (!operator || groups > 0)) {
            throw new IllegalArgumentException(
                    "A simulation of faulty applications needs operator(true), and cannot have groups.");
        }
        if (witnesses < 0 || witnesses > (minMembers - 1) / 2) {
            throw new IllegalArgumentException("The witnesses must be a minority of the smallest cluster, but were "
                    + witnesses + " of " + minMembers + ". Set members(min, max) first.");
        }
        if (witnesses > 0 && groups > 0) {
            throw new IllegalArgumentException("A simulation of groups cannot have witnesses.");
        }
        faults = copyOf(faults);
        often = copyOf(often);
    }

    private static Set<FaultKind> copyOf(Set<FaultKind> kinds) {
        return kinds.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(kinds));
    }

    public SimulationOptions members(int min, int max) {
        return with(copy -> {
            copy.minMembers = min;
            copy.maxMembers = max;
        });
    }

    public SimulationOptions faultTime(Duration time) {
        return with(copy -> copy.faultTime = time);
    }

    public SimulationOptions operationsPerSecond(int max) {
        return with(copy -> copy.maxOperationsPerSecond = max);
    }

    public SimulationOptions faults(Set<FaultKind> kinds) {
        return with(copy -> copy.faults = kinds);
    }

    public SimulationOptions often(Set<FaultKind> kinds) {
        return with(copy -> copy.often = kinds);
    }

    public SimulationOptions logUse(LogUse use) {
        return with(copy -> copy.logUse = use);
    }

    public SimulationOptions plan(PlanLimits limits) {
        return with(copy -> copy.plan = limits);
    }

    public SimulationOptions groups(int count) {
        return with(copy -> copy.groups = count);
    }

    public SimulationOptions standalone(boolean withoutFleet) {
        return with(copy -> copy.standalone = withoutFleet);
    }

    public SimulationOptions operator(boolean withOperator) {
        return with(copy -> copy.operator = withOperator);
    }

    public SimulationOptions faultyApps(boolean withDefects) {
        return with(copy -> copy.faultyApps = withDefects);
    }

    public SimulationOptions witnesses(int count) {
        return with(copy -> copy.witnesses = count);
    }

    private SimulationOptions with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new SimulationOptions(
                copy.minMembers,
                copy.maxMembers,
                copy.faultTime,
                copy.maxOperationsPerSecond,
                copy.faults,
                copy.often,
                copy.logUse,
                copy.plan,
                copy.groups,
                copy.standalone,
                copy.operator,
                copy.faultyApps,
                copy.witnesses);
    }

    /** A mutable copy of the components. */
    private final class Copy {
        int minMembers = minMembers();
        int maxMembers = maxMembers();
        Duration faultTime = faultTime();
        int maxOperationsPerSecond = maxOperationsPerSecond();
        Set<FaultKind> faults = faults();
        Set<FaultKind> often = often();
        LogUse logUse = logUse();
        PlanLimits plan = plan();
        int groups = groups();
        boolean standalone = standalone();
        boolean operator = operator();
        boolean faultyApps = faultyApps();
        int witnesses = witnesses();
    }
}
