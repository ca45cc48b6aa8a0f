package dev.pando.campaigns.explore;

import dev.pando.core.Event;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.message.Message;
import dev.pando.testkit.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * Interns each distinct member state under an int id, and caches the result of each action on it. The Raft core is
 * pure, so each result is computed once. A state's equivalent under a permutation of member names is computed by
 * applying the permuted action to the permuted previous state.
 */
final class LocalSteps extends Interner<ExploredMember> {
    private static final byte[] PAYLOAD = {1};

    private final Cluster cluster;
    private final Messages messages;

    private final IntIndex known = new IntIndex();
    private final List<LocalStep> steps = new ArrayList<>();

    LocalSteps(Cluster cluster, Permutations permutations, Messages messages) {
        super(permutations, Hashes.MEMBER);
        this.cluster = cluster;
        this.messages = messages;
    }

    /** Returns the numbers of the members' initial states. */
    int[] start() {
        List<ExploredMember> initial = cluster.initial();
        int[] start = new int[initial.size()];
        for (int i = 0; i < start.length; i++) {
            start[i] = add(initial.get(i));
        }
        for (int i = 0; i < start.length; i++) {
            for (int p = 0; p < permutations.count(); p++) {
                setRenamed(start[i], p, start[permutations.get(p)[i]]);
            }
        }
        return start;
    }

    /** Returns whether this state was found first among those that differ from it only in member names. */
    boolean isRepresentative(int member) {
        for (int p = 0; p < permutations.count(); p++) {
            if (renamed(member, p) < member) {
                return false;
            }
        }
        return true;
    }

    boolean mayObsolete(int before, int after) {
        return before != after && ObsoleteMessages.mayMakeObsolete(get(before), get(after));
    }

    /** Returns the result of an action, or {@link LocalStep#NOTHING} if it is impossible or changes nothing. */
    LocalStep step(int member, int action) {
        long key = (long) member << Integer.SIZE | action;
        int position = known.get(key);
        if (position >= 0) {
            return steps.get(position);
        }
        LocalStep step = compute(member, action);
        known.put(key, steps.size());
        steps.add(step);
        return step;
    }

    private LocalStep compute(int number, int action) {
        ExploredMember before = get(number);
        MemberStep step = new MemberStep(cluster, before);
        ExploredMember after = after(step, action);
        boolean isCrash = Action.kind(action) == Action.Kind.CRASH;
        LocalProperties.check(cluster.logs, before, after, isCrash);
        if (step.sent().isEmpty() && step.readIndex() == 0 && after.equals(before)) {
            return LocalStep.NOTHING;
        }
        int[] sent = new int[step.sent().size()];
        for (int i = 0; i < sent.length; i++) {
            sent[i] = messages.number(step.sent().get(i));
        }
        Integer next = find(after);
        int changes = changes(before, after, step.sent()) | readChanges(action, step);
        return new LocalStep(next != null ? next : addState(number, action, after), sent, changes, step.readIndex());
    }

    private ExploredMember after(MemberStep step, int action) {
        try {
            apply(step, action);
            return step.finish();
        } catch (RuntimeException e) { // any exception that would stop a member is a violation
            throw new Violation(e.getClass().getSimpleName(), String.valueOf(e.getMessage()), e);
        }
    }

    private void apply(MemberStep step, int action) {
        int argument = Action.argument(action);
        switch (Action.kind(action)) {
            case DELIVER -> step.step(new Event.Received(messages.get(argument)));
            case DELIVER_LATE -> {
                step.passElectionTimeout();
                step.step(new Event.Received(messages.get(argument)));
            }
            case CAMPAIGN -> step.passUntilCampaign();
            case HEARTBEAT -> step.step(new Event.Tick());
            case PROPOSE -> step.step(new Event.Propose(0, Proposal.data(PAYLOAD)));
            case READ -> step.step(new Event.Read(0, /* takesLease= */ false));
            case LEASE_READ -> step.step(new Event.ConfirmedRead(0));
            case FORWARDED_READ -> step.forwardedRead(Cluster.id(Action.second(argument)), Action.first(argument));
            case UNREACHABLE -> step.step(new Event.Unreachable(Cluster.id(argument)));
            case FINISH_WRITES -> step.finishWrites(argument);
            case FINISH_LOAD -> step.finishLoad();
            case COMPACT -> step.compact();
            case FETCH -> step.fetched(argument);
            case CRASH -> step.crash(argument);
            case FOUND -> step.step(new Event.Found(0, Configuration.of(Cluster.server(argument))));
            case ADD_LEARNER -> change(step, new Change.AddLearner(Cluster.server(argument)));
            case REMOVE -> change(step, new Change.Remove(Cluster.id(argument)));
            case REMOVE_TWO -> {
                Change other = new Change.Remove(Cluster.id(Action.second(argument)));
                change(step, new Change.Remove(Cluster.id(Action.first(argument))), other);
            }
            case SWAP -> {
                Change other = new Change.Remove(Cluster.id(Action.second(argument)));
                change(step, new Change.Promote(Cluster.id(Action.first(argument))), other);
            }
            case EXCHANGE -> {
                Change other = new Change.Demote(Cluster.id(Action.second(argument)));
                change(step, new Change.Promote(Cluster.id(Action.first(argument))), other);
            }
        }
    }

    /** Forces the change even if the responsive members would not form a quorum, since that can change at any time. */
    private static void change(MemberStep step, Change... changes) {
        step.step(new Event.Reconfigure(0, Reconfiguration.of(changes).forced()));
    }

    private static int changes(ExploredMember before, ExploredMember after, List<Message> sent) {
        int changes = 0;
        if (after.isLeader && !(before.isLeader && before.core.term() == after.core.term())) {
            changes |= LocalStep.ELECTED;
        }
        if (after.core.commitIndex() > before.core.commitIndex()) {
            changes |= LocalStep.COMMITTED;
        }
        if (after.log != before.log) {
            changes |= LocalStep.LOG_CHANGED;
        }
        for (Message message : sent) {
            if (message instanceof Message.AppendResponse response && response.success()) {
                changes |= LocalStep.ACKNOWLEDGED;
            }
        }
        return changes;
    }

    private static int readChanges(int action, MemberStep step) {
        int began = switch (Action.kind(action)) {
            case READ, LEASE_READ, FORWARDED_READ -> LocalStep.READ_BEGAN;
            default -> 0;
        };
        return step.readIndex() == 0 ? began : began | LocalStep.READ_ENDED;
    }

    /** Adds a new state and all states that differ from it only in member names. */
    private int addState(int before, int action, ExploredMember after) {
        return addAll(p ->
                p == 0 ? after : after(new MemberStep(cluster, get(renamed(before, p))), renamedAction(action, p)));
    }

    private int renamedAction(int action, int permutation) {
        Action.Kind kind = Action.kind(action);
        int argument = Action.argument(action);
        return switch (kind) {
            case DELIVER, DELIVER_LATE -> Action.of(kind, messages.renamed(argument, permutation));
            case UNREACHABLE, FOUND, ADD_LEARNER, REMOVE ->
                Action.of(kind, permutations.get(permutation)[argument]);
            case REMOVE_TWO, SWAP, EXCHANGE ->
                Action.of(
                        kind,
                        Action.pair(
                                permutations.get(permutation)[Action.first(argument)],
                                permutations.get(permutation)[Action.second(argument)]));
            case FORWARDED_READ ->
                Action.of(
                        kind,
                        Action.pair(Action.first(argument), permutations.get(permutation)[Action.second(argument)]));
            case CAMPAIGN, HEARTBEAT, PROPOSE, READ, LEASE_READ, FINISH_WRITES, FINISH_LOAD, COMPACT, FETCH, CRASH ->
                action;
        };
    }
}
