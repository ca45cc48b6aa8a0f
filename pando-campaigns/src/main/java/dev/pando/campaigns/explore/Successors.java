package dev.pando.campaigns.explore;

import dev.pando.campaigns.explore.Action.Kind;
import dev.pando.core.message.Message.VoteRequest;

/** Enumerates all steps that are possible in a {@link World}, in a fixed order. */
final class Successors {
    /** The position passed for a step that consumes no message. */
    static final int NO_MESSAGE = -1;

    private final Bounds bounds;
    private final LocalSteps locals;
    private final Messages messages;
    private final Histories histories;
    private final Logs logs;
    private final long lastTerm;

    /** The member whose step is being computed or was visited last. */
    private int actor;

    private int action;

    /** Receives each step: the acting member, the action, its result and the {@link Budget} used after it. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Visits one step.
         *
         * @param position the position of the consumed message, or {@link #NO_MESSAGE}
         */
        void visit(int actor, int action, LocalStep step, int position, int used);
    }

    Successors(Cluster cluster, LocalSteps locals, Messages messages, Histories histories) {
        bounds = cluster.bounds;
        this.locals = locals;
        this.messages = messages;
        this.histories = histories;
        logs = cluster.logs;
        lastTerm = cluster.lastTerm();
    }

    void forEach(World world, Visitor visitor) {
        if (!bounds.isDiskSlow()) {
            for (int actor = 0; actor < world.members.length; actor++) {
                if (!locals.get(world.members[actor]).writes.isEmpty()) {
                    writes(world, actor, visitor);
                    return;
                }
            }
        }
        for (int actor = 0; actor < world.members.length; actor++) {
            writes(world, actor, visitor);
            localActions(world, actor, visitor);
        }
        for (int i = 0; i < world.messageCount; i++) {
            if (bounds.network() == Network.ORDERED || !world.hasBefore(i, world.messages[i])) {
                message(world, i, visitor);
            }
        }
    }

    private void writes(World world, int actor, Visitor visitor) {
        ExploredMember member = locals.get(world.members[actor]);
        int most = bounds.isDiskSlow() ? member.writes.size() : Math.min(1, member.writes.size());
        for (int count = 1; count <= most; count++) {
            visit(world, actor, Action.of(Kind.FINISH_WRITES, count), NO_MESSAGE, world.used, visitor);
        }
        if (Budget.CRASHES.isLeft(world.used, bounds)) {
            int used = Budget.CRASHES.use(world.used, bounds);
            for (int torn = 0; torn < MemberStep.waysToTear(member); torn++) {
                visit(world, actor, Action.of(Kind.CRASH, torn), NO_MESSAGE, used, visitor);
            }
        }
    }

    private void localActions(World world, int actor, Visitor visitor) {
        ExploredMember member = locals.get(world.members[actor]);
        if (!member.loads.isEmpty()) {
            visit(world, actor, Action.of(Kind.FINISH_LOAD, 0), NO_MESSAGE, world.used, visitor);
        }
        within(world, actor, Kind.CAMPAIGN, 0, Budget.CAMPAIGNS, visitor);
        snapshotActions(world, actor, member, visitor);
        if (bounds.start() == Start.BLANK && actor == 0) {
            visit(world, actor, Action.of(Kind.FOUND, 0), NO_MESSAGE, world.used, visitor);
        }
        if (!member.isLeader) {
            return;
        }
        within(world, actor, Kind.PROPOSE, 0, Budget.ENTRIES, visitor);
        within(world, actor, Kind.HEARTBEAT, 0, Budget.HEARTBEATS, visitor);
        for (int other = 0; other < world.members.length; other++) {
            within(world, actor, Kind.UNREACHABLE, other, Budget.LOSSES, visitor);
            within(world, actor, Kind.ADD_LEARNER, other, Budget.CHANGES, visitor);
            within(world, actor, Kind.REMOVE, other, Budget.CHANGES, visitor);
        }
        jointChanges(world, actor, visitor);
        if (bounds.reads()) {
            reads(world, actor, member, visitor);
        }
    }

    /** Any number of reads may begin until one has changed the leader's state. */
    private void reads(World world, int actor, ExploredMember leader, Visitor visitor) {
        SafetyHistory history = histories.get(world.history);
        if (history.readFloor() != SafetyHistory.NO_READ) {
            return;
        }
        visit(world, actor, Action.of(Kind.READ, 0), NO_MESSAGE, world.used, visitor);
        if (!history.hasLeaderAfter(leader.core.term())) {
            visit(world, actor, Action.of(Kind.LEASE_READ, 0), NO_MESSAGE, world.used, visitor);
        }
        for (int sender = 0; sender < world.members.length; sender++) {
            int term = (int) locals.get(world.members[sender]).core.term();
            int action = Action.of(Kind.FORWARDED_READ, Action.pair(term, sender));
            visit(world, actor, action, NO_MESSAGE, world.used, visitor);
        }
    }

    /**
     * A snapshot can arrive even when it is not needed, since it may have been requested long ago or by another leader.
     */
    private void snapshotActions(World world, int actor, ExploredMember member, Visitor visitor) {
        if (MemberStep.compactableIndex(member) > member.disk.base()) {
            within(world, actor, Kind.COMPACT, 0, Budget.COMPACTIONS, visitor);
        }
        for (int other = 0; other < world.members.length; other++) {
            DiskState source = locals.get(world.members[other]).disk;
            if (source.base() > member.core.commitIndex()) {
                int covered = logs.prefix(source.log(), source.base());
                visit(world, actor, Action.of(Kind.FETCH, covered), NO_MESSAGE, world.used, visitor);
            }
        }
    }

    private void jointChanges(World world, int actor, Visitor visitor) {
        if (!Budget.JOINT_CHANGES.isLeft(world.used, bounds)) {
            return;
        }
        for (int first = 0; first < world.members.length; first++) {
            for (int second = 0; second < world.members.length; second++) {
                int pair = Action.pair(first, second);
                if (first < second) {
                    within(world, actor, Kind.REMOVE_TWO, pair, Budget.JOINT_CHANGES, visitor);
                }
                within(world, actor, Kind.SWAP, pair, Budget.JOINT_CHANGES, visitor);
                within(world, actor, Kind.EXCHANGE, pair, Budget.JOINT_CHANGES, visitor);
            }
        }
    }

    private void within(World world, int actor, Kind kind, int argument, Budget budget, Visitor visitor) {
        if (budget.isLeft(world.used, bounds)) {
            visit(world, actor, Action.of(kind, argument), NO_MESSAGE, budget.use(world.used, bounds), visitor);
        }
    }

    private void message(World world, int position, Visitor visitor) {
        int message = world.messages[position];
        int actor = messages.to(message);
        visit(world, actor, Action.of(Kind.DELIVER, message), position, world.used, visitor);
        // A delay without messages only affects votes: a member that recently heard from a leader grants none.
        if (messages.get(message) instanceof VoteRequest) {
            visit(world, actor, Action.of(Kind.DELIVER_LATE, message), position, world.used, visitor);
        }
    }

    /** Returns the member of the step that failed to compute or was visited last. */
    int lastActor() {
        return actor;
    }

    /** Returns the action of that step. */
    int lastAction() {
        return action;
    }

    @SuppressWarnings("ReferenceEquality") // compares with a sentinel instance
    private void visit(World world, int actor, int action, int position, int used, Visitor visitor) {
        this.actor = actor;
        this.action = action;
        LocalStep step = locals.step(world.members[actor], action);
        if (step != LocalStep.NOTHING && locals.get(step.next()).core.term() <= lastTerm) {
            visitor.visit(actor, action, step, position, used);
        }
    }
}
