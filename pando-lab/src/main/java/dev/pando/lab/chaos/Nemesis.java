package dev.pando.lab.chaos;

import dev.pando.cli.support.CommandException;
import dev.pando.lab.chaos.Fault.Injection;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import dev.pando.lab.process.ProgressLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.DoubleConsumer;

/**
 * Schedules the faults of a chaos run. Until time runs out, it injects a fault, leaves it active for a while, heals it
 * and waits for the cluster to acknowledge a write again. Sometimes two faults are active at once. Not thread-safe.
 */
final class Nemesis {
    private static final int MAX_IDLE_MS = 3_000;
    private static final int SECOND_FAULT_PERCENT = 30;

    /** The faults that stay active until healed, and so can overlap with another. */
    private static final Set<FaultKind> SUSTAINED = EnumSet.of(
            FaultKind.KILL,
            FaultKind.PAUSE,
            FaultKind.PARTITION,
            FaultKind.SLOW,
            FaultKind.FULL_DISK,
            FaultKind.CLOCK_JUMP);

    /** The minimum time that the cluster is given to acknowledge a write after all faults are healed. */
    private static final Duration MIN_RECOVERY_LIMIT = Duration.ofSeconds(30);

    private final Processes cluster;
    private final Map<FaultKind, Fault> faults;
    private final Random random;
    private final Duration maxFaultDuration;
    private final Calls calls;
    private final Recovery recovery;
    private final Availability availability;
    private final ProgressLog progressLog;
    private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);

    /** Waits for what else the cluster must achieve after a fault, once it has acknowledged one write. */
    interface Recovery {
        void await(long healedNs, Duration limit) throws InterruptedException;
    }

    /**
     * @param faults the faults to choose from
     * @param maxFaultDuration the maximum time that a fault stays active
     * @param availability is told whether a majority is healthy
     */
    Nemesis(
            Processes cluster,
            Map<FaultKind, Fault> faults,
            Random random,
            Duration maxFaultDuration,
            Calls calls,
            Recovery recovery,
            Availability availability,
            ProgressLog progressLog) {
        this.cluster = cluster;
        this.faults = new EnumMap<>(faults);
        this.random = random;
        this.maxFaultDuration = maxFaultDuration;
        this.calls = calls;
        this.recovery = recovery;
        this.availability = availability;
        this.progressLog = progressLog;
    }

    /**
     * Injects faults until the given time of the run. No fault is active on return.
     *
     * @param elapsed repeatedly receives the elapsed fraction of the time, from 0 to 1
     * @throws CommandException if the cluster does not survive a fault, or does not recover after healing
     */
    void run(long untilNs, DoubleConsumer elapsed) throws IOException, InterruptedException {
        availability.majorityIs(true, calls.nowNs());
        while (calls.nowNs() < untilNs) {
            Thread.sleep(random.nextInt(MAX_IDLE_MS));
            injectAndHeal();
            elapsed.accept(Math.min(1, calls.nowNs() / (double) untilNs));
        }
    }

    /** How often each kind of fault was injected and had an effect. */
    Map<FaultKind, Integer> counts() {
        return Map.copyOf(counts);
    }

    private void injectAndHeal() throws IOException, InterruptedException {
        SequencedMap<FaultKind, Injection> injections = new LinkedHashMap<>();
        FaultKind first = inject(List.copyOf(faults.keySet()), injections);
        List<FaultKind> more = faults.keySet().stream()
                .filter(kind -> SUSTAINED.contains(kind) && kind != first)
                .toList();
        if (SUSTAINED.contains(first) && !more.isEmpty() && random.nextInt(100) < SECOND_FAULT_PERCENT) {
            inject(more, injections);
        }
        if (SUSTAINED.contains(first)) {
            Thread.sleep(random.nextInt((int) maxFaultDuration.toMillis()));
        }
        for (Map.Entry<FaultKind, Injection> injection : injections.entrySet()) {
            if (injection.getValue().effect().tookEffect()) {
                counts.merge(injection.getKey(), injection.getValue().effect().times(), Integer::sum);
            }
        }
        for (Injection injection : injections.sequencedValues().reversed()) {
            injection.healer().heal();
        }
        updateAvailability(List.of());
        long healedNs = calls.nowNs();
        awaitService(healedNs);
        for (MemberProcess member : cluster.members()) {
            if (!member.isRunning()) {
                throw member.failure("exited unexpectedly");
            }
        }
        recovery.await(healedNs, recoveryLimit());
    }

    private FaultKind inject(List<FaultKind> choice, Map<FaultKind, Injection> injections)
            throws IOException, InterruptedException {
        FaultKind kind = choice.get(random.nextInt(choice.size()));
        Injection injection = Objects.requireNonNull(faults.get(kind)).inject();
        injections.put(kind, injection);
        updateAvailability(injections.values());
        progressLog.print("%s", injection.what());
        return kind;
    }

    private void updateAvailability(Collection<Injection> injections) {
        Set<MemberProcess> victims = new HashSet<>();
        injections.forEach(injection -> victims.addAll(injection.victims()));
        availability.majorityIs(victims.size() <= cluster.toleratedFailures(), calls.nowNs());
    }

    /** Three times the maximum fault duration of ten election timeouts, but at least the minimum. */
    private Duration recoveryLimit() {
        Duration limit = maxFaultDuration.multipliedBy(3);
        return limit.compareTo(MIN_RECOVERY_LIMIT) < 0 ? MIN_RECOVERY_LIMIT : limit;
    }

    private void awaitService(long healedNs) throws InterruptedException {
        Await.until(
                () -> "a write is acknowledged after all faults were healed",
                recoveryLimit(),
                () -> calls.hasAcknowledgedSince(healedNs));
    }
}
