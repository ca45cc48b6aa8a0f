package dev.pando.testkit.fault;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.MembershipStatus;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Injects membership faults: joins, departures, removals, data loss and leadership transfers. */
final class MembershipFaults {
    /** Larger clusters would only slow down the run. */
    private static final int MAX_MEMBERS = 7;

    /** The share of transfers that name a target. */
    private static final int NAMED_PER_MILLE = 700;

    /** The share of removals during which a member involved is isolated. */
    private static final int ISOLATED_PER_MILLE = 500;

    /** The share of reconfigurations that are conditional on the configuration they were based on. */
    private static final int BOUND_PER_MILLE = 300;

    /** The share of reconfigurations that are forced, even if the responsive members would not form a quorum. */
    private static final int FORCED_PER_MILLE = 200;

    /** The share of joins that add a read replica. */
    private static final int REPLICA_PER_MILLE = 250;

    /** The share of changes during which a machine crashes. */
    private static final int CRASHED_PER_MILLE = 300;

    /** The approximate duration of a change. */
    private static final long CHANGE_NANOS = 300_000_000;

    private final Cluster cluster;
    private final ClusterHistory history;
    private final NetworkFaults network;
    private final ProcessFaults processes;
    private final FaultListener listener;
    private final int plannedWitnesses;

    MembershipFaults(
            Cluster cluster,
            ClusterHistory history,
            NetworkFaults network,
            ProcessFaults processes,
            FaultListener listener,
            int plannedWitnesses) {
        this.cluster = cluster;
        this.history = history;
        this.network = network;
        this.processes = processes;
        this.listener = listener;
        this.plannedWitnesses = plannedWitnesses;
    }

    boolean inject(Injection injection) {
        return switch (injection.kind()) {
            case JOIN -> join(injection) != null;
            case LEAVE -> leave(injection);
            case WIPE -> wipe(injection);
            case TRANSFER -> transfer(injection);
            case REMOVE -> remove(injection);
            case REMOVE_DEAD -> removeDead(injection);
            case RECONFIGURE -> reconfigure(injection);
            case REPLACE -> replace(injection) != null;
            case MOVE -> move(injection);
            default -> throw new IllegalArgumentException(injection.kind() + " is not a membership fault.");
        };
    }

    /** Returns the host of the new member; null if there is none. */
    @Nullable SimulatedMachine join(Injection injection) {
        long members = cluster.memberships().values().stream()
                .filter(membership -> membership != MembershipStatus.LEFT)
                .count();
        if (members >= MAX_MEMBERS) {
            return null;
        }
        if (lacksWitness()) {
            SimulatedMachine witness = cluster.joinAsWitness();
            listener.happened(witness, "joins as a witness");
            maybeCrashDuringChange(injection, witness);
            return witness;
        }
        boolean isReplica = injection.random().happens(REPLICA_PER_MILLE);
        SimulatedMachine machine = cluster.join(isReplica);
        listener.happened(machine, isReplica ? "joins as a replica" : "joins");
        maybeCrashDuringChange(injection, machine);
        return machine;
    }

    private boolean lacksWitness() {
        long witnesses = cluster.with(MembershipStatus.MEMBER).stream()
                .filter(SimulatedMachine::isWitness)
                .count();
        return witnesses < plannedWitnesses;
    }

    private boolean leave(Injection injection) {
        SimulatedMachine leaver = injection.victim(cluster.staying(), cluster.leader());
        if (leaver == null || !cluster.quorumGuard().mayLeave(leaver)) {
            return false;
        }
        listener.happened(leaver, "leaves");
        cluster.leave(leaver);
        maybeCrashDuringChange(injection, leaver);
        return true;
    }

    private boolean wipe(Injection injection) {
        SimulatedMachine victim = injection.victim(cluster.staying(), cluster.leader());
        if (victim == null || !cluster.quorumGuard().mayLoseData(victim)) {
            return false;
        }
        listener.happened(victim, "loses its disk");
        cluster.wipe(victim);
        join(injection);
        return true;
    }

    /** Returns the host of the new member; null if there is none. */
    @Nullable SimulatedMachine replace(Injection injection) {
        SimulatedMachine victim = injection.victim(cluster.staying(), cluster.leader());
        if (victim == null
                || cluster.isReplacement(victim)
                || history.isSuspect(victim)
                || !cluster.quorumGuard().mayLoseData(victim)) {
            return null;
        }
        listener.happened(victim, "loses its disk, and is replaced");
        cluster.replace(victim);
        maybeCrashDuringChange(injection, victim);
        return victim;
    }

    private boolean move(Injection injection) {
        SimulatedMachine victim = injection.victim(cluster.staying(), cluster.leader());
        if (victim == null || !cluster.quorumGuard().mayMove(victim)) {
            return false;
        }
        SimulatedMachine other = injection.random().oneOf(cluster.staying());
        if (other != victim
                && cluster.quorumGuard().maySwap(victim, other)
                && injection.random().nextBoolean()) {
            listener.happened(victim, "swaps addresses with " + other);
            cluster.swap(victim, other);
            processes.scheduleRestart(injection, victim);
            processes.scheduleRestart(injection, other);
            return true;
        }
        listener.happened(victim, "moves");
        cluster.move(victim, injection.random().nextBoolean());
        processes.scheduleRestart(injection, victim);
        return true;
    }

    /** Asks a random member to transfer leadership to a random target, which may be down, a learner or the leader. */
    private boolean transfer(Injection injection) {
        List<SimulatedMachine> running = cluster.staying();
        List<MemberHistory> targets = history.members().stream()
                .filter(member -> cluster.memberships().get(member.machine()) == MembershipStatus.MEMBER)
                .toList();
        if (running.isEmpty() || targets.isEmpty()) {
            return false;
        }
        SimulatedMachine asked = injection.random().oneOf(running);
        MemberHistory target = injection.random().oneOf(targets);
        boolean isNamed = injection.random().happens(NAMED_PER_MILLE);
        String to = isNamed ? target.machine().toString() : "any member";
        listener.happened(asked, "is asked to transfer leadership to " + to);
        cluster.administration().transfer(asked, isNamed ? target : null);
        return true;
    }

    /** May isolate the asked member, so that its request fails, or the removed member, so that it is not notified. */
    private boolean remove(Injection injection) {
        SimulatedMachine victim = injection.victim(cluster.staying(), cluster.leader());
        List<SimulatedMachine> others =
                cluster.staying().stream().filter(machine -> machine != victim).toList();
        if (victim == null || others.isEmpty() || !cluster.quorumGuard().mayLeave(victim)) {
            return false;
        }
        SimulatedMachine asked = Objects.requireNonNull(injection.victim(others, cluster.leader()));
        listener.happened(asked, "is asked to remove " + victim);
        if (injection.random().happens(ISOLATED_PER_MILLE)) {
            network.cutOff(injection.random().nextBoolean() ? asked : victim, injection.lastsNanos());
        }
        cluster.expel(victim, asked);
        maybeCrashDuringChange(injection, asked);
        return true;
    }

    /** Sometimes crashes a participant in a change, or the leader, before the change completes. */
    private void maybeCrashDuringChange(Injection injection, SimulatedMachine participant) {
        if (injection.random().happens(CRASHED_PER_MILLE)) {
            boolean isLeader = injection.random().nextBoolean();
            long afterNanos = injection.random().skewed(CHANGE_NANOS / 100, CHANGE_NANOS);
            processes.crashAfter(afterNanos, injection, () -> isLeader ? cluster.leader() : participant);
        }
    }

    /** Demotes some voters, promotes some replicas and possibly removes one member, all in one change. */
    private boolean reconfigure(Injection injection) {
        SimulatedMachine leader = cluster.leader();
        MemberHistory leading = leader == null ? null : history.on(leader);
        if (leading == null) {
            return false;
        }
        ConfigurationAt current = leading.core().configuration();
        Draft draft = new Draft(current.configuration());
        cluster.staying()
                .forEach(machine -> draft.add(machine, injection.random().nextInt(4)));
        List<SimulatedMachine> others = cluster.staying().stream()
                .filter(machine -> machine != draft.victim)
                .toList();
        SimulatedMachine asked = injection.victim(others, leader);
        if (asked == null
                || draft.changes.isEmpty()
                || !cluster.quorumGuard().mayChange(draft.victim, draft.demoted, draft.promoted)
                || !mayGoAlone(draft.victim)) {
            return false;
        }
        long basedOn = injection.random().happens(BOUND_PER_MILLE) ? current.index() : 0;
        boolean isForced = injection.random().happens(FORCED_PER_MILLE);
        listener.happened(asked, "is asked for " + draft.changes);
        if (injection.random().happens(ISOLATED_PER_MILLE)) {
            boolean isVictim = draft.victim != null && injection.random().nextBoolean();
            network.cutOff(isVictim ? Objects.requireNonNull(draft.victim) : asked, injection.lastsNanos());
        }
        Reconfiguration wanted = new Reconfiguration(basedOn, draft.changes, isForced);
        cluster.reconfigure(asked, wanted, draft.demoted, draft.victim);
        maybeCrashDuringChange(injection, asked);
        return true;
    }

    /** If the asked member dies before the change is made, the member to be removed leaves alone; that must be safe. */
    private boolean mayGoAlone(@Nullable SimulatedMachine victim) {
        return victim == null || cluster.quorumGuard().mayLeave(victim);
    }

    /** A reconfiguration request under construction. */
    private static final class Draft {
        private final Configuration current;
        private final List<Change> changes = new ArrayList<>();
        private final List<Server> promoted = new ArrayList<>();
        private final Set<SimulatedMachine> demoted = new LinkedHashSet<>();

        /** The member to remove, or null. */
        private @Nullable SimulatedMachine victim;

        Draft(Configuration current) {
            this.current = current;
        }

        /**
         * Possibly adds a change for this machine.
         *
         * @param randomValue a random number from 0 to 3 that selects the change
         */
        void add(SimulatedMachine machine, int randomValue) {
            MemberId member = Objects.requireNonNull(machine.member()).self().id();
            if (current.isReplica(member) && randomValue != 0) {
                changes.add(new Change.Promote(member));
                promoted.add(current.server(member).orElseThrow());
            } else if (current.isVoter(member) && randomValue == 0) {
                changes.add(new Change.Demote(member));
                demoted.add(machine);
            } else if (current.isVoter(member) && randomValue == 1 && victim == null) {
                changes.add(new Change.Remove(member));
                victim = machine;
            }
        }
    }

    /** Removes a member that is permanently down, crashing one first if there is none. */
    private boolean removeDead(Injection injection) {
        List<MemberId> lost = new ArrayList<>(cluster.administration().lost());
        if (lost.isEmpty()) {
            SimulatedMachine victim = injection.victim(cluster.staying(), cluster.leader());
            MemberHistory member = victim == null ? null : history.on(victim);
            if (victim == null || member == null || !cluster.quorumGuard().mayLoseData(victim)) {
                return false;
            }
            listener.happened(victim, "crashes permanently");
            cluster.crashPermanently(victim);
            lost.add(member.id());
        }
        List<SimulatedMachine> running = cluster.staying();
        if (running.isEmpty()) {
            return false;
        }
        SimulatedMachine asked = injection.random().oneOf(running);
        MemberId victim = injection.random().oneOf(lost);
        listener.happened(asked, "is asked to remove " + victim.brief());
        cluster.administration().remove(asked, victim);
        return true;
    }
}
