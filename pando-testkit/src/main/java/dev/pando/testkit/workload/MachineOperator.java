package dev.pando.testkit.workload;

import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.core.entry.EntryKind;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Acts as an operator who watches each member's state machines. When one has halted, the operator skips the command or
 * retires the state machine. A halt anywhere but at the state machine's own poison is a violation.
 */
public final class MachineOperator {
    private static final long POLL_NANOS = 300_000_000;

    private final World world;
    private final ClusterHistory history;
    private final HealthyOperations healthy;
    private final HealthRules rules;
    private final LocalDefects defects;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;

    /** The time until which the operator leaves a state machine halted, by name. */
    private final Map<String, Long> ignoredUntilNanos = new HashMap<>();

    /** Whether the remedy for {@link TallyMachine#RETIRABLE} is to retire it. */
    private boolean retires;

    MachineOperator(
            World world,
            ClusterHistory history,
            HealthyOperations healthy,
            HealthRules rules,
            LocalDefects defects,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.history = history;
        this.healthy = healthy;
        this.rules = rules;
        this.defects = defects;
        this.reached = reached;
        this.onViolation = onViolation;
    }

    void ignore(String name, long forNanos) {
        ignoredUntilNanos.put(name, world.nowNanos() + forNanos);
    }

    void stopIgnoring() {
        ignoredUntilNanos.clear();
    }

    void retireAtNextHalt() {
        retires = true;
    }

    /** Polls a member for as long as it runs. */
    void watch(SimulatedMachine host, LocalMember member) {
        new Watch(host, member).schedulePoll();
    }

    public static List<MachineStatus> haltedOn(LocalMember member) {
        return member.status().machines().map(MachinesStatus::details).orElse(List.of()).stream()
                .filter(machine -> machine.haltedIndex() != 0)
                .sorted((a, b) -> Long.compare(a.haltedIndex(), b.haltedIndex()))
                .toList();
    }

    /** The operator's work on one run of a member. */
    private final class Watch {
        private final SimulatedMachine host;
        private final LocalMember member;

        /** The latest request to end a halt. */
        private CompletableFuture<?> haltRequest = CompletableFuture.completedFuture(null);

        /** The latest request to settle an alarm. It may wait for a halt to end, so it must not delay the remedy. */
        private CompletableFuture<?> alarmRequest = CompletableFuture.completedFuture(null);

        Watch(SimulatedMachine host, LocalMember member) {
            this.host = host;
            this.member = member;
        }

        void schedulePoll() {
            world.time().schedule(POLL_NANOS, this::poll);
        }

        private void poll() {
            if (host.member() != member) {
                return;
            }
            List<MachineStatus> halts = haltedOn(member);
            if (halts.isEmpty()) {
                defects.running(host);
            } else {
                defects.cancelStrandedReplacement(host, member);
            }
            for (MachineStatus halted : halts) {
                if (host.member() == member) {
                    handle(halted);
                }
            }
            if (haltRequest.isDone() && alarmRequest.isDone() && host.member() == member) {
                alarmRequest = defects.settleAlarm(member);
            }
            schedulePoll();
        }

        private void handle(MachineStatus halted) {
            reached.reached(Situation.MACHINES_HALTED);
            rules.checkHalted(host, member, halted);
            if (defects.explainsHalt(halted.trouble()) || HealthyOperations.isHaltByDiskFault(halted.trouble())) {
                return;
            }
            if (halted.name().equals(TallyMachine.LOCAL.name())) {
                defects.halted(host, halted);
            } else if (!healthy.isPoison(MachineIds.of(halted.name()), halted.haltedIndex())) {
                onViolation.accept(new Violation(
                        HealthyOperations.NAME,
                        "'" + halted.name() + "' halted on " + host + " without poison: " + halted.trouble()));
            } else if (haltRequest.isDone() && !isIgnored(halted)) {
                haltRequest = remedy(member, halted);
            }
        }
    }

    private boolean isIgnored(MachineStatus halted) {
        return world.nowNanos() < ignoredUntilNanos.getOrDefault(halted.name(), Long.MIN_VALUE);
    }

    private CompletableFuture<?> remedy(LocalMember member, MachineStatus halted) {
        return retires && halted.name().equals(TallyMachine.RETIRABLE.name())
                ? member.retireAsync(halted.name()).thenRun(() -> reached.reached(Situation.MACHINE_RETIRED))
                : skip(member, halted);
    }

    private CompletableFuture<?> skip(LocalMember member, MachineStatus halted) {
        return skipPoison(member, halted, history).thenRun(() -> reached.reached(Situation.COMMAND_SKIPPED));
    }

    /**
     * Skips a poison command. A member that crashed before it recorded the halt cannot tell whether it has applied the
     * command, and accepts only a forced skip. Forcing is safe, because poison fails everywhere.
     *
     * <p>A restarted member halts at a skipped command until its replay reaches the skip, and may reject another
     * request meanwhile. That rejection fails the future. Any other immediate rejection is thrown, and fails the run.
     */
    public static CompletableFuture<Void> skipPoison(LocalMember member, MachineStatus halted, ClusterHistory history) {
        try {
            return member.forceSkipAsync(halted.haltedIndex());
        } catch (IllegalArgumentException rejected) {
            if (!isSkipCommitted(history, halted.haltedIndex())) {
                throw rejected;
            }
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private static boolean isSkipCommitted(ClusterHistory history, long index) {
        return history.committed().stream()
                .filter(entry -> entry.kind() == EntryKind.DATA && entry.machine() == OperatorEntries.MACHINE)
                .anyMatch(entry -> OperatorEntries.targetIndex(ByteBuffer.wrap(entry.payload())) == index);
    }
}
