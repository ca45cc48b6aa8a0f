package dev.pando.core;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.CatalogLimits;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles membership changes: one voter in a single step (§4.1), several through joint consensus (§4.3), with new
 * members starting as learners (§4.2.1). The leader appends a configuration only if {@link #obstacle} finds no reason
 * to wait. C_new is exempt, because it only completes the change that C_old,new began.
 */
final class Membership {
    private final MemberState state;
    private final Elections elections;
    private final Appending appending;
    private final Commitment commitment;
    private final FollowerLiveness liveness;

    Membership(MemberState state, Elections elections, Appending appending, Commitment commitment) {
        this.state = state;
        this.elections = elections;
        this.appending = appending;
        this.commitment = commitment;
        liveness = new FollowerLiveness(state);
    }

    void onReconfigure(Event.Reconfigure event) {
        whenLeading(event.requestId(), leader -> change(leader, event));
    }

    void onReaddress(Event.Readdress event) {
        whenLeading(event.requestId(), leader -> readdress(leader, event));
    }

    void onRaiseLevel(Event.RaiseLevel event) {
        whenLeading(event.requestId(), leader -> raiseLevel(leader, event));
    }

    void onSetCatalog(Event.SetCatalog event) {
        whenLeading(event.requestId(), leader -> setCatalog(leader, event));
    }

    private void whenLeading(long requestId, Function<LeaderState, @Nullable Obstacle> attempt) {
        LeaderState leader = state.leading();
        Obstacle obstacle = leader == null
                ? new Obstacle(Reason.NOT_LEADER, "This member is not the leader.")
                : attempt.apply(leader);
        if (obstacle != null) {
            state.reject(requestId, obstacle.reason(), obstacle.detail());
        }
    }

    /** Bootstraps a cluster. No leader exists yet to append the first entry, so this member elects itself. */
    void onFound(Event.Found event) {
        Configuration initial = event.initial();
        boolean isUnused = state.log.lastIndex() == 0
                && state.configuration().isEmpty()
                && state.role instanceof FollowerState follower
                && follower.leader == null;
        // The others can campaign only once they have this member's first entry, so no other member can lead term 1.
        boolean isValid = initial.isVoter(state.self)
                && !initial.isJoint()
                && initial.servers().size() == initial.voters().size()
                && (initial.voters().size() == 1 || state.term() == 0);
        if (isUnused && isValid) {
            elections.bootstrap(event.requestId(), initial);
        } else {
            String detail = isUnused
                    ? "A cluster must be bootstrapped with this member as a voter, and with others only in the first term."
                    : "This member already belongs to a cluster.";
            state.reject(event.requestId(), Reason.IMPOSSIBLE, detail);
        }
    }

    /** Starts the change, or reports that it is already in effect. Returns the reason if it cannot be made. */
    private @Nullable Obstacle change(LeaderState leader, Event.Reconfigure event) {
        ConfigurationAt current = state.configurationAt();
        Reconfiguration wanted = event.reconfiguration();
        if (leader.transferTarget != null) {
            return transferInProgress();
        }
        if (!commitment.hasCommittedInTerm(leader)) {
            return notReady();
        }
        Configuration settled = current.configuration().settled();
        Target target = Target.of(settled, wanted.changes(), state.log::wasRemoved);
        if (target.error() == null && target.configuration().equals(settled)) {
            reportChange(event.requestId(), current); // also for a retry that is based on the previous configuration
            return null;
        }
        if (wanted.basedOn() != 0 && wanted.basedOn() != current.index()) {
            return new Obstacle(
                    Reason.STALE_CONFIGURATION,
                    "The current configuration is at index " + current.index() + ", but the change was based on index "
                            + wanted.basedOn() + ".");
        }
        Obstacle obstacle = obstacle(leader);
        if (obstacle == null) {
            obstacle = step(leader, event, target);
        }
        return obstacle;
    }

    /** Changes an address in a single step, as no voter changes. The caller verifies that the member is reachable. */
    private @Nullable Obstacle readdress(LeaderState leader, Event.Readdress event) {
        Configuration current = state.configuration();
        Server moved = event.moved();
        if (current.contains(moved.id()) && current.withAddress(moved).equals(current)) {
            reportChange(event.requestId(), state.configurationAt());
            return null;
        }
        Obstacle obstacle = leader.transferTarget != null ? transferInProgress() : obstacle(leader);
        if (obstacle != null) {
            return obstacle;
        }
        String error = Target.validateAddress(current, moved);
        if (error != null) {
            return new Obstacle(Reason.IMPOSSIBLE, error);
        }
        appending.append(leader, current.withAddress(moved));
        reportChange(event.requestId(), state.configurationAt());
        return null;
    }

    /** Raises the protocol level. No voter changes, but every member that receives the log must support the level. */
    private @Nullable Obstacle raiseLevel(LeaderState leader, Event.RaiseLevel event) {
        Configuration current = state.configuration();
        if (event.level() <= current.level()) {
            reportChange(event.requestId(), state.configurationAt());
            return null;
        }
        Obstacle obstacle = leader.transferTarget != null ? transferInProgress() : obstacle(leader);
        if (obstacle != null) {
            return obstacle;
        }
        for (Progress follower : leader.followers.values()) { // includes removed members still being notified
            if (!event.knownBy().contains(follower.member)
                    || !(event.allowsUnresponsive() || liveness.isResponsive(follower))) {
                return new Obstacle(
                        Reason.UNREACHABLE,
                        "Member " + follower.member.brief()
                                + " has not recently confirmed that it supports protocol level " + event.level() + ".");
            }
        }
        String violation = CatalogLimits.violation(event.machines());
        if (violation != null) {
            return new Obstacle(Reason.IMPOSSIBLE, violation);
        }
        appending.append(leader, current.atLevel(event.level()).withMachines(event.machines()));
        reportChange(event.requestId(), state.configurationAt());
        return null;
    }

    /** Replaces the catalog of state machines in a single step, as no voter changes. */
    private @Nullable Obstacle setCatalog(LeaderState leader, Event.SetCatalog event) {
        Configuration current = state.configuration();
        if (current.level() < FeatureLevel.MACHINE_CATALOG) {
            return new Obstacle(
                    Reason.IMPOSSIBLE,
                    "The cluster is at protocol level " + current.level() + ", which has no catalog of state machines."
                            + " Upgrade all members, and raise or unset maxProtocolLevel.");
        }
        String violation = CatalogLimits.violation(event.machines());
        if (violation != null) {
            return new Obstacle(Reason.IMPOSSIBLE, violation);
        }
        Obstacle blocked = leader.transferTarget != null ? transferInProgress() : obstacle(leader);
        if (blocked == null) {
            Configuration next = current.withMachines(event.machines());
            if (!next.equals(current)) {
                appending.append(leader, next);
            }
            reportChange(event.requestId(), state.configurationAt());
        }
        return blocked;
    }

    /** Appends the first configuration on the way to the target. After a joint one, C_new follows automatically. */
    private @Nullable Obstacle step(LeaderState leader, Event.Reconfigure event, Target target) {
        if (target.error() != null) {
            return new Obstacle(Reason.IMPOSSIBLE, target.error());
        }
        Configuration next = state.configuration().stepTo(target.configuration());
        Obstacle obstacle = liveness.checkNewVoters(leader, next);
        if (obstacle == null && !event.reconfiguration().isForced()) {
            obstacle = liveness.checkResponsiveQuorum(leader, next);
        }
        if (obstacle == null) {
            appending.append(leader, next);
            reportChange(event.requestId(), state.configurationAt());
        }
        return obstacle;
    }

    private void reportChange(long requestId, ConfigurationAt at) {
        state.outbox.report(new Outcome.Reconfiguring(
                requestId,
                at.index(),
                state.log.termAt(Math.max(at.index(), state.log.baseIndex())),
                at.configuration().isJoint()));
    }

    private static Obstacle transferInProgress() {
        return new Obstacle(Reason.TRANSFERRING, "A leadership transfer is in progress.");
    }

    private static Obstacle notReady() {
        return new Obstacle(Reason.NOT_READY, "The leader has not committed an entry of its own term yet.");
    }

    /**
     * Returns why no change may start now, or null. The leader must first commit an entry of its own term (§4.1 and its
     * 2015 erratum: otherwise two leaders could build on different configurations and commit with disjoint majorities).
     * Also, only one change runs at a time; in joint consensus it ends with C_new (§4.3).
     */
    private @Nullable Obstacle obstacle(LeaderState leader) {
        if (!commitment.hasCommittedInTerm(leader)) {
            return notReady();
        }
        ConfigurationAt current = state.configurationAt();
        if (current.index() > state.log.commitIndex()) {
            return new Obstacle(
                    Reason.CHANGE_PENDING,
                    "Another membership change is in progress: the configuration at index " + current.index()
                            + " is not committed yet.");
        }
        if (current.configuration().isJoint()) {
            return new Obstacle(
                    Reason.CHANGE_PENDING,
                    "Another membership change is in progress: the joint configuration at index " + current.index()
                            + " is still in effect.");
        }
        return null;
    }

    /** Makes the changes that need no request: leaves joint consensus and promotes learners. */
    void proceed(LeaderState leader) {
        if (leader.transferTarget == null) {
            leaveJoint(leader);
            promoteLearners(leader);
        }
    }

    /**
     * Appends C_new once C_old,new is committed (§4.3). Until then, a majority of C_old alone could elect a leader that
     * has never seen C_old,new. A leader that inherits a joint configuration first commits an entry of its term.
     */
    private void leaveJoint(LeaderState leader) {
        ConfigurationAt current = state.configurationAt();
        if (current.configuration().isJoint()
                && current.index() <= state.log.commitIndex()
                && commitment.hasCommittedInTerm(leader)) {
            appending.append(leader, current.configuration().settled());
        }
    }

    /**
     * Promotes a learner that has caught up (§4.2.1). It must have acknowledged recently and in this leader's term,
     * because an absent voter could cost the quorum.
     */
    private void promoteLearners(LeaderState leader) {
        for (Server learner : state.configuration().learners()) {
            if (obstacle(leader) != null) {
                return;
            }
            if (!leader.isPromotable(learner.id())) {
                continue;
            }
            Progress progress = leader.followers.get(learner.id());
            if (progress != null && progress.catchUp.isCaughtUp() && liveness.mayBeVoter(progress)) {
                appending.append(leader, state.configuration().withPromoted(learner.id()));
                return;
            }
        }
    }

    /**
     * Tells a removed server that sent a vote request or an inquiry about its removal. It was offline at the time and
     * would otherwise ask forever. Any member sends the notice, because the server may not know the current leader, and
     * its term may be so high that it would reject the leader's entries.
     */
    void notifyIfRemoved(MemberId sender) {
        if (state.log.wasRemoved(sender)) {
            long index = state.log.committedConfiguration().index();
            state.send(new Message.Removed(state.self, sender, state.term(), index));
        }
    }

    /** Stops tracking unresponsive removed members two election timeouts after their removal was committed. */
    void tick(LeaderState leader) {
        for (Progress progress : leader.followers.values()) {
            if (progress.removalIndex != 0 && progress.removalIndex <= state.log.commitIndex()) {
                progress.removedTicks++;
            }
        }
        leader.followers.values().removeIf(p -> p.removedTicks > 2 * state.options.electionTicks());
    }

    /** Returns whether a committed configuration has made this leader a non-voter or removed it (§4.2.2). */
    boolean isRemoved() {
        return !state.isVoter() && state.configurationAt().index() <= state.log.commitIndex();
    }
}
