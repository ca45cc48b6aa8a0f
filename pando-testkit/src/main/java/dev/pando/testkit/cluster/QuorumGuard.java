package dev.pando.testkit.cluster;

import dev.pando.Alarm;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which further faults the cluster can survive. Every configuration that any member may act on must keep a
 * quorum of members that are running or can be restarted, and a full member among them that is not outvoted.
 */
public final class QuorumGuard {
    private final Cluster cluster;
    private final ClusterHistory history;

    /**
     * The machines whose addresses clients were given. At least one must stay, or clients could be cut off too long.
     */
    private final Set<SimulatedMachine> known = new LinkedHashSet<>();

    QuorumGuard(Cluster cluster, ClusterHistory history) {
        this.cluster = cluster;
        this.history = history;
    }

    /** Guarantees that one of the running machines stays, so that clients that know only these can find the cluster. */
    public void keepOneOfThese() {
        known.addAll(cluster.running());
    }

    private boolean isLastKnown(SimulatedMachine machine) {
        return known.contains(machine) && known.stream().noneMatch(other -> other != machine && isToStay(other));
    }

    /** Returns whether the machine is certain to stay. An unconfirmed removal may still take effect. */
    private boolean isToStay(SimulatedMachine machine) {
        return cluster.memberships().get(machine) == MembershipStatus.MEMBER
                && !cluster.mayBeRemoved(machine)
                && !cluster.disks().hasCorruption(machine);
    }

    /**
     * Returns whether this member may lose its data permanently. Every configuration that a member may act on must keep
     * a quorum without the lost members.
     */
    public boolean mayLoseData(SimulatedMachine machine) {
        if (isChanging() || machine.member() == null || isLastKnown(machine)) {
            return false;
        }
        return configurations().stream().allMatch(configuration -> keepsQuorum(configuration, machine));
    }

    /** Returns whether a member may change its address. One address known to clients must remain valid. */
    public boolean mayMove(SimulatedMachine machine) {
        return !isLastKnown(machine);
    }

    /** Like {@link #mayMove}, for two members at once. */
    public boolean maySwap(SimulatedMachine one, SimulatedMachine other) {
        return known.isEmpty() || known.stream().anyMatch(third -> third != one && third != other && isToStay(third));
    }

    /** Records that the machine is no longer at the address that clients know. */
    void moved(SimulatedMachine machine) {
        known.remove(machine);
    }

    /** Keeps some of the stopped machines down permanently, as long as the rest form a quorum. */
    public void crashMinorityPermanently(SeededRandom random) {
        for (SimulatedMachine machine : cluster.down()) {
            boolean isSpare = cluster.with(MembershipStatus.LEAVING).isEmpty()
                    && !cluster.administration().mayChange()
                    && !isLastKnown(machine)
                    && configurations().stream().allMatch(configuration -> keepsQuorum(configuration, machine));
            if (isSpare && random.nextBoolean()) {
                cluster.crashPermanently(machine);
            }
        }
    }

    /** Returns every configuration that a member may act on, now or after a restart. */
    private List<Configuration> configurations() {
        List<Configuration> configurations = new ArrayList<>();
        configurations.add(cluster.committedConfiguration());
        for (MemberHistory member : history.members()) {
            if (member.isUp()) {
                configurations.add(member.core().configuration().configuration());
                configurations.add(member.core().committedConfiguration().configuration());
            } else {
                member.log().stream()
                        .filter(entry -> entry.kind() == EntryKind.CONFIG && entry.index() > history.committedIndex())
                        .map(entry -> Configuration.decode(entry.payload()))
                        .forEach(configurations::add);
            }
        }
        return configurations;
    }

    /** Returns whether a membership change is in progress or may still take effect. */
    private boolean isChanging() {
        return !cluster.with(MembershipStatus.LEAVING).isEmpty()
                || cluster.isSettling()
                || cluster.administration().mayChange();
    }

    /** Returns whether a member may leave, given the members that will never return. */
    public boolean mayLeave(SimulatedMachine machine) {
        return mayChange(machine, Set.of(), List.of());
    }

    /**
     * Returns whether the voters that can still come back form a quorum after this change. A change that leaves
     * only witnesses may be requested too, because the leader must reject it.
     *
     * @param leaving the member that leaves, or null for none
     * @param demoted the voters that become read replicas
     * @param promoted the read replicas that become voters
     */
    public boolean mayChange(@Nullable SimulatedMachine leaving, Set<SimulatedMachine> demoted, List<Server> promoted) {
        if (isChanging() || (leaving != null && (leaving.member() == null || isLastKnown(leaving)))) {
            return false;
        }
        SimulatedMachine leading = cluster.leader();
        MemberHistory leader = leading == null ? null : history.on(leading);
        if (leader == null || leader.core().configuration().configuration().isJoint()) {
            return false;
        }
        List<Server> voters = new ArrayList<>(promoted);
        for (Server voter : leader.core().configuration().configuration().voters()) {
            MemberHistory member = history.member(voter.id());
            if (member == null || (member.machine() != leaving && !demoted.contains(member.machine()))) {
                voters.add(voter);
            }
        }
        boolean mustBeRejected = !voters.isEmpty() && voters.stream().allMatch(Server::isWitness);
        return mustBeRejected || keepsMajority(voters, null);
    }

    /** Joint consensus needs a majority of both the old and the new voters (§4.3). */
    private boolean keepsQuorum(Configuration configuration, SimulatedMachine lost) {
        return keepsMajority(configuration.voters(), lost)
                && (!configuration.isJoint() || keepsMajority(configuration.outgoing(), lost));
    }

    private boolean keepsMajority(List<Server> voters, @Nullable SimulatedMachine lost) {
        int alive = 0;
        boolean hasRightState = false;
        for (Server server : voters) {
            MemberHistory member = history.member(server.id());
            if (member != null && member.machine() != lost && !isLost(member)) {
                alive++;
                hasRightState |= !server.isWitness() && !isOutvoted(server.id());
            }
        }
        return hasRightState && alive > voters.size() / 2;
    }

    /**
     * Returns whether a loss has left this member's replacement without a state to copy: every other full voter is lost,
     * outvoted, or waits for a replacement itself. An outvoted member has no state to return to, and does not count.
     */
    public boolean isReplacementStranded(MemberId id, Predicate<SimulatedMachine> isReplacing) {
        boolean hasSource =
                remainingFullVoters().anyMatch(voter -> !isOutvoted(voter.id()) && !isReplacing.test(voter.machine()));
        boolean hasLoss = history.members().stream().anyMatch(this::isGone);
        return hasLoss && !hasSource && !isOutvoted(id);
    }

    /** Returns whether a machine runs a voter, and every other voter is a witness or lost. */
    public boolean isLastFullVoter(SimulatedMachine machine) {
        return remainingFullVoters().map(MemberHistory::machine).toList().equals(List.of(machine));
    }

    private Stream<MemberHistory> remainingFullVoters() {
        return cluster.committedConfiguration().voters().stream()
                .filter(voter -> !voter.isWitness())
                .flatMap(voter -> Stream.ofNullable(history.member(voter.id())))
                .filter(voter -> !isGone(voter));
    }

    /** A member that runs with corrupt data counts as lost for a quorum, but may still serve its state. */
    private boolean isGone(MemberHistory member) {
        return !member.isUp() && isLost(member);
    }

    /** An outvoted member needs another voter's state. Without one, only a recovery could end its halt. */
    private boolean isOutvoted(MemberId id) {
        return cluster.running().stream()
                .flatMap(machine -> Stream.ofNullable(machine.member()))
                .flatMap(member -> member.briefStatus().alarms().stream())
                .filter(alarm -> alarm.kind() == Alarm.Kind.OUTVOTED)
                .anyMatch(alarm -> alarm.members().contains(id));
    }

    /** Checks the member as well as its machine, which may have a new member by now. */
    private boolean isLost(MemberHistory member) {
        MembershipStatus membership = cluster.memberships().getOrDefault(member.machine(), MembershipStatus.LOST);
        return membership == MembershipStatus.LOST
                || membership == MembershipStatus.DEAD
                || member.isDamaged()
                || cluster.disks().hasCorruption(member.machine());
    }
}
