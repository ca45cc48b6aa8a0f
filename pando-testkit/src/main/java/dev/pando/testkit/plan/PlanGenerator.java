package dev.pando.testkit.plan;

import dev.pando.core.CoreOptions;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates a plan from a seed, including which kinds of fault are enabled and how often each occurs (swarm testing).
 */
public final class PlanGenerator {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    /** How many of 1,000 seeds enable a given kind of fault. */
    private static final int KIND_PER_MILLE = 350;

    /** How many of 1,000 seeds enable a kind that is selected to occur often. */
    private static final int OFTEN_PER_MILLE = 700;

    /** How much more frequent such a kind is than the others, when enabled. */
    private static final int OFTEN_WEIGHT = 3;

    /** How many of 1,000 seeds enable a given kind of mistake, if their use of the log allows it. */
    private static final int MISTAKE_PER_MILLE = 500;

    private static final int MIN_KINDS = 4;

    /** How many of 1,000 seeds compact the log. */
    private static final int COMPACTING_PER_MILLE = 700;

    /** How many of 1,000 seeds use state machines, if the options leave that open. */
    private static final int MACHINES_PER_MILLE = 400;

    /** How many of 1,000 seeds use client sessions short enough to expire during a fault. */
    private static final int SHORT_SESSIONS_PER_MILLE = 400;

    /** How many of 1,000 seeds limit the rate at which snapshots are served. */
    private static final int SLOW_SNAPSHOTS_PER_MILLE = 300;

    /** How many of 1,000 seeds mix two versions. */
    private static final int TWO_VERSIONS_PER_MILLE = 250;

    private PlanGenerator() {}

    /** Generates the plan for a seed. */
    public static Plan generate(SimulationOptions given, long seed) {
        SimulationOptions options = applicable(given);
        SeededRandom random = SeededRandom.forPurpose(seed, "plan");
        int members = members(options, random);
        int electionTimeoutMs = 200 + 20 * random.nextInt(41);
        if (options.operator() && options.groups() == 0) {
            electionTimeoutMs += 600; // these runs spend most of their time on ticks and heartbeats
        }
        long maxDelayNanos = random.skewed(MILLI / 2, 20 * MILLI);
        long minDelayNanos = maxDelayNanos / 10;
        Plan.Workload workload = workload(options, SeededRandom.forPurpose(seed, "workload plan"));
        long faultNanos = options.faultTime().toNanos();
        SeededRandom mistakeRandom = SeededRandom.forPurpose(seed, "mistake plan");
        List<PlannedFault> mistakes = options.operator()
                ? OperatorPlan.generate(options, mistakeRandom, faultNanos)
                : mistakes(options, workload, mistakeRandom, faultNanos);
        return new Plan(
                members,
                witnesses(options, members, SeededRandom.forPurpose(seed, "witnesses")),
                electionTimeoutMs,
                bounds(SeededRandom.forPurpose(seed, "bounds")),
                minDelayNanos,
                maxDelayNanos,
                inTimeOrder(faults(options, SeededRandom.forPurpose(seed, "fault plan"), faultNanos), mistakes),
                faultNanos,
                random.happens(300),
                workload,
                olderPerMille(options, SeededRandom.forPurpose(seed, "versions")));
    }

    /** Drops the faults that cannot occur in this kind of run, so that they do not affect any random choice. */
    private static SimulationOptions applicable(SimulationOptions options) {
        boolean withGroups = options.groups() > 0;
        boolean needsMachines = withGroups || options.operator();
        return options.logUse(needsMachines && options.logUse() == LogUse.ANY ? LogUse.MACHINES : options.logUse())
                .faults(options.faults().stream()
                        .filter(kind -> options.operator() ? kind.canOccurWithOperator() : kind.canOccur(withGroups))
                        .collect(Collectors.toSet()));
    }

    private static Set<Integer> witnesses(SimulationOptions options, int members, SeededRandom random) {
        int count = Math.min(options.witnesses(), members - 1); // shrinking may have reduced the members
        Set<Integer> positions = new HashSet<>();
        while (positions.size() < count) {
            positions.add(random.nextInt(1, members));
        }
        return positions;
    }

    private static int olderPerMille(SimulationOptions options, SeededRandom random) {
        boolean isUpgraded =
                random.happens(TWO_VERSIONS_PER_MILLE) && !options.faults().isEmpty();
        return isUpgraded ? random.nextInt(100, 600) : 0;
    }

    /** Chooses the cluster size. Three is the most likely, because it is the most common in practice. */
    private static int members(SimulationOptions options, SeededRandom random) {
        int atLeast = random.happens(100) ? 1 : 2;
        int chosen = random.happens(400)
                ? 3
                : Math.max(atLeast, random.nextInt(options.minMembers(), options.maxMembers() + 1));
        int limit = options.plan().members() == 0
                ? options.maxMembers()
                : options.plan().members();
        return Math.min(limit, Math.max(options.minMembers(), Math.min(options.maxMembers(), chosen)));
    }

    /**
     * Uses the production limits for half of the seeds, and otherwise limits small enough to be reached. Pre-vote is
     * sometimes disabled, because it can mask bugs in elections.
     */
    private static CoreOptions bounds(SeededRandom random) {
        CoreOptions usual = CoreOptions.DEFAULT;
        if (random.nextBoolean()) {
            return usual;
        }
        return new CoreOptions(
                usual.tickMs(),
                usual.electionTicks(),
                usual.heartbeatTicks(),
                (int) random.skewed(100, 20_000),
                (int) random.skewed(1, 20),
                (int) random.skewed(200, 50_000),
                random.skewed(2_000, 200_000),
                random.skewed(0, 50_000),
                random.happens(700));
    }

    private static Plan.Workload workload(SimulationOptions options, SeededRandom random) {
        int max = options.maxOperationsPerSecond();
        int perSecond = Math.max(1, random.nextInt(max / 2, max + 1));
        int memberClients = random.nextInt(2, 9);
        int remoteClients = random.nextInt(0, 4);
        long thinkNanos = SECOND * (memberClients + remoteClients) / perSecond;
        int keys = random.nextInt(1, 12);
        int readPercent = random.nextInt(10, 60);
        int depth = random.nextInt(1, 6);
        int maxPayloadBytes = random.happens(100) ? 20_000 : random.nextInt(20, 400);
        boolean hasFiles = options.logUse() == LogUse.FILES;
        int compactEvery =
                hasFiles || random.happens(COMPACTING_PER_MILLE) ? (int) random.skewed(20, hasFiles ? 200 : 1_000) : 0;
        long sessionTtlMs = random.happens(SHORT_SESSIONS_PER_MILLE) ? random.skewed(1_000, 10_000) : 900_000;
        boolean choosesMachines = random.happens(MACHINES_PER_MILLE);
        boolean hasMachines = switch (options.logUse()) {
            case ANY -> choosesMachines;
            case MACHINES, FILES -> true;
            case RAW -> false;
        };
        boolean machinesGiveViews = random.nextBoolean();
        boolean readsByLease = hasMachines && random.nextBoolean();
        return new Plan.Workload(
                memberClients,
                remoteClients,
                keys,
                readPercent,
                thinkNanos,
                depth,
                maxPayloadBytes,
                compactEvery,
                sessionTtlMs,
                hasMachines,
                hasFiles,
                machinesGiveViews,
                random.happens(SLOW_SNAPSHOTS_PER_MILLE) ? random.skewed(256 << 10, 16 << 20) : 0,
                readsByLease);
    }

    private static List<PlannedFault> faults(SimulationOptions options, SeededRandom random, long faultNanos) {
        Map<FaultKind, Integer> weights = weights(options, random);
        int sum = weights.values().stream().mapToInt(Integer::intValue).sum();
        // 0.65 to 1.5 faults per second, which leaves time for progress between them.
        long count = sum == 0 ? 0 : faultNanos * (65 + random.nextInt(85)) / (100 * SECOND);
        if (options.operator()) {
            count /= 4; // most of the operator's commands need a quorum
        }
        List<Long> times = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            times.add(random.nextLong(faultNanos));
        }
        Collections.sort(times);
        List<PlannedFault> faults = new ArrayList<>();
        for (long at : times) {
            FaultKind kind = kind(weights, random.nextInt(sum));
            faults.add(new PlannedFault(faults.size(), at, kind, lasts(kind, random), random.nextLong()));
        }
        return faults;
    }

    /** Plans mistakes in addition to the other faults, so that those do not become rarer. */
    private static List<PlannedFault> mistakes(
            SimulationOptions options, Plan.Workload workload, SeededRandom random, long faultNanos) {
        boolean areAlone = FaultKind.MISTAKES.containsAll(options.faults());
        List<PlannedFault> mistakes = new ArrayList<>();
        for (FaultKind kind : FaultKind.MISTAKES) {
            boolean often = areAlone || options.often().contains(kind);
            boolean isPossible =
                    workload.hasMachines() || kind == FaultKind.MISMATCHED_RESUME || kind == FaultKind.MISMATCHED_JOIN;
            if (options.faults().contains(kind)
                    && isPossible
                    && random.happens(often ? OFTEN_PER_MILLE : MISTAKE_PER_MILLE)) {
                // 0.04 to 0.2 per second
                long perHundredSeconds = (long) random.nextInt(4, 21) * (often ? OFTEN_WEIGHT : 1);
                for (long covered = 0; covered < faultNanos; covered += 100 * SECOND / perHundredSeconds) {
                    mistakes.add(new PlannedFault(
                            0, random.nextLong(faultNanos), kind, lasts(kind, random), random.nextLong()));
                }
            }
        }
        return mistakes;
    }

    private static List<PlannedFault> inTimeOrder(List<PlannedFault> faults, List<PlannedFault> mistakes) {
        List<PlannedFault> all = new ArrayList<>();
        Stream.concat(faults.stream(), mistakes.stream())
                .sorted(Comparator.comparingLong(PlannedFault::atNanos))
                .forEachOrdered(fault -> all.add(
                        new PlannedFault(all.size(), fault.atNanos(), fault.kind(), fault.lastsNanos(), fault.seed())));
        return all;
    }

    private static Map<FaultKind, Integer> weights(SimulationOptions options, SeededRandom random) {
        Map<FaultKind, Integer> weights = new EnumMap<>(FaultKind.class);
        List<FaultKind> all = new ArrayList<>(options.faults());
        all.removeAll(FaultKind.MISTAKES);
        all.removeAll(OperatorPlan.KINDS);
        Collections.sort(all);
        for (FaultKind kind : all) {
            int weight = 1 + random.nextInt(10);
            boolean often = options.often().contains(kind);
            if (random.happens(often ? OFTEN_PER_MILLE : KIND_PER_MILLE)) {
                weights.put(kind, often ? OFTEN_WEIGHT * weight : weight);
            }
        }
        while (weights.size() < Math.min(MIN_KINDS, all.size())) {
            weights.putIfAbsent(random.oneOf(all), 1 + random.nextInt(10));
        }
        return weights;
    }

    private static FaultKind kind(Map<FaultKind, Integer> weights, int ticket) {
        int left = ticket;
        for (Map.Entry<FaultKind, Integer> weight : weights.entrySet()) {
            left -= weight.getValue();
            if (left < 0) {
                return weight.getKey();
            }
        }
        throw new IllegalStateException("The random value " + ticket + " exceeds the sum of the weights.");
    }

    private static long lasts(FaultKind kind, SeededRandom random) {
        return switch (kind) {
            case BLACKOUT -> random.skewed(10 * MILLI, SECOND);
            case PAUSE, STALLED_DISK -> random.skewed(20 * MILLI, 4 * SECOND);
            case FLAPPING -> random.skewed(SECOND, 4 * SECOND);
            case LOSS,
                    REPETITION,
                    REORDERING,
                    SLOW_NETWORK,
                    SLOW_LINK,
                    SLOW_DISK,
                    SLOW_PROCESSOR,
                    CLOCK_DRIFT,
                    THROWING_SNAPSHOT,
                    LOCAL_HALT,
                    DIVERGENCE,
                    FAILED_RESTORE -> random.skewed(SECOND, 8 * SECOND);
            case FULL_DISK, POISON_COMMAND, UNUSED_MACHINE, IDLE_DEADLINE -> random.skewed(100 * MILLI, 5 * SECOND);
            default -> random.skewed(10 * MILLI, 5 * SECOND);
        };
    }
}
