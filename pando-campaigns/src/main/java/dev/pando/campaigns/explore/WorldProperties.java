package dev.pando.campaigns.explore;

import static dev.pando.campaigns.explore.LocalProperties.require;

import dev.pando.core.RaftCore;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.testkit.invariant.Majorities;
import java.util.stream.Stream;

/**
 * The safety properties that relate members to each other and to the {@link SafetyHistory} (figure 3.2 of the Raft
 * dissertation), checked after each step.
 */
final class WorldProperties {
    private final Logs logs;
    private final boolean announces;
    private final LocalSteps locals;
    private final Messages messages;
    private final Histories histories;

    WorldProperties(Cluster cluster, LocalSteps locals, Messages messages, Histories histories) {
        logs = cluster.logs;
        announces = cluster.bounds.announces();
        this.locals = locals;
        this.messages = messages;
        this.histories = histories;
    }

    /**
     * Checks a step and returns the number of the resulting history.
     *
     * @param world the world before the step
     */
    int check(World world, int actor, LocalStep step) {
        if (step.changes() == 0) {
            return world.history;
        }
        SafetyHistory history = histories.get(world.history);
        ExploredMember before = locals.get(world.members[actor]);
        ExploredMember after = locals.get(step.next());
        if (step.has(LocalStep.LOG_CHANGED)) {
            logsMatch(world, actor, after);
        }
        if (step.has(LocalStep.ELECTED)) {
            history = elected(history, actor, after);
        }
        if (step.has(LocalStep.COMMITTED)) {
            history = committed(world, history, actor, before, after);
        }
        if (step.has(LocalStep.ACKNOWLEDGED)) {
            acknowledged(world, after, step);
        }
        if (step.has(LocalStep.READ_BEGAN | LocalStep.READ_ENDED)) {
            history = read(history, before, after, step);
        }
        return histories.number(history);
    }

    /** §6.4: a read index is committed, and covers every entry that any member had committed when the read began. */
    private SafetyHistory read(SafetyHistory history, ExploredMember before, ExploredMember leader, LocalStep step) {
        int committed = logs.length(history.committed());
        if (!step.has(LocalStep.READ_ENDED)) {
            return history.withReadFloor(committed);
        }
        boolean isImmediate = step.has(LocalStep.READ_BEGAN);
        int floor = isImmediate ? committed : history.readFloor();
        long index = step.readIndex();
        require(index >= floor, "ReadIsCurrent", "A read gets index ", index, " instead of ", floor, ": ", leader);
        require(index <= committed, "ReadIsCommitted", "A read gets the uncommitted index ", index, ": ", leader);
        return leader.equals(before) ? history : history.withReadFloor(SafetyHistory.READ_DONE);
    }

    /**
     * Election safety and leader completeness: a term has one leader, which has all entries committed in earlier terms.
     */
    private SafetyHistory elected(SafetyHistory history, int actor, ExploredMember leader) {
        long term = leader.core.term();
        int known = history.leader(term);
        require(known == 0, "ElectionSafety", "Member ", known, " was already elected in the same term: ", leader);
        for (int index = 1; index <= logs.length(history.committed()); index++) {
            if (history.committedIn(index) < term) {
                hasCommitted(history, index, leader);
            }
        }
        return history.withLeader(term, actor);
    }

    private void hasCommitted(SafetyHistory history, int index, ExploredMember leader) {
        require(
                logs.length(leader.log) >= index
                        && logs.prefix(leader.log, index) == logs.prefix(history.committed(), index),
                "LeaderCompleteness",
                "The committed entry at index ",
                index,
                " is missing: ",
                leader,
                " has ",
                logs.describe(leader.log),
                ", but the committed log is ",
                logs.describe(history.committed()));
    }

    /** State machine safety: all members commit the same entry at each index. */
    private SafetyHistory committed(
            World world, SafetyHistory history, int actor, ExploredMember before, ExploredMember after) {
        long index = after.core.commitIndex();
        int known = logs.length(history.committed());
        int shared = (int) Math.min(index, known);
        require(
                logs.prefix(after.log, shared) == logs.prefix(history.committed(), shared),
                "StateMachineSafety",
                after,
                " has ",
                logs.describe(after.log),
                ", but the committed log is ",
                logs.describe(history.committed()));
        if (index <= known) {
            return history;
        }
        if (before.isLeader || after.isLeader) {
            durableOnQuorum(world, actor, after);
        } else {
            committedByFollower(world, history, actor, after);
        }
        long term = before.isLeader ? before.core.term() : after.core.term();
        SafetyHistory next = history.withCommitted(logs.prefix(after.log, index), known, (int) index, term);
        for (int other = 0; other < world.members.length; other++) {
            ExploredMember leader = locals.get(world.members[other]);
            if (other != actor && leader.isLeader && leader.core.term() > term) {
                hasCommitted(next, (int) index, leader);
            }
        }
        return next;
    }

    /**
     * Checks against the current configuration, or the previous one if the current one was appended in the same step,
     * after the commit.
     */
    private void durableOnQuorum(World world, int actor, ExploredMember member) {
        ConfigurationAt current = member.core.configuration();
        boolean isChanging = current.index() > member.core.commitIndex();
        require(
                isDurableOnQuorum(world, actor, member, current)
                        || (isChanging
                                && isDurableOnQuorum(world, actor, member, member.core.committedConfiguration())),
                "CommittedIsDurableOnQuorum",
                "The committed entries are not durable on a quorum: ",
                member);
    }

    /**
     * A follower commits first only after an announcement. The leader made that in one of its configurations, which
     * the follower need not have received.
     */
    private void committedByFollower(World world, SafetyHistory history, int actor, ExploredMember follower) {
        require(announces, "LeadersCommitFirst", "A follower commits first: ", follower);
        long term = follower.core.term();
        boolean isOwnTerm = logs.termAt(follower.log, follower.core.commitIndex()) == term;
        require(isOwnTerm, "CommitsItsOwnTerm", "A follower commits first in another term: ", follower);
        RaftCore leader = locals.get(world.members[history.leader(term) - 1]).core;
        boolean isDurable = Stream.of(
                        leader.configuration(), leader.committedConfiguration(), follower.core.configuration())
                .anyMatch(configuration -> isDurableOnQuorum(world, actor, follower, configuration));
        require(
                isDurable,
                "CommittedIsDurableOnQuorum",
                "The committed entries are not durable on a quorum: ",
                follower);
    }

    private boolean isDurableOnQuorum(World world, int actor, ExploredMember member, ConfigurationAt configuration) {
        int committed = logs.prefix(member.log, member.core.commitIndex());
        return Majorities.isQuorum(configuration.configuration(), id -> {
            int number = Cluster.number(id);
            DiskState disk = number == actor ? member.disk : locals.get(world.members[number]).disk;
            return logs.isPrefix(committed, disk.log());
        });
    }

    /** §3.5: two entries with the same index and term are identical, and so are all entries before them. */
    private void logsMatch(World world, int actor, ExploredMember member) {
        for (int other = 0; other < world.members.length; other++) {
            if (other != actor) {
                ExploredMember that = locals.get(world.members[other]);
                match(member, that.log);
                match(member, that.disk.log());
            }
        }
    }

    private void match(ExploredMember member, int other) {
        for (int index = Math.min(logs.length(member.log), logs.length(other)); index > 0; index--) {
            if (logs.termAt(member.log, index) == logs.termAt(other, index)) {
                require(
                        logs.prefix(member.log, index) == logs.prefix(other, index),
                        "LogMatching",
                        member,
                        " has ",
                        logs.describe(member.log),
                        ", another log is ",
                        logs.describe(other));
                return;
            }
        }
    }

    /** The entries that a follower acknowledges must match the leader's log and be on the follower's disk. */
    private void acknowledged(World world, ExploredMember follower, LocalStep step) {
        for (int number : step.sent()) {
            Message message = messages.get(number);
            if (message instanceof AppendResponse response && response.success()) {
                ExploredMember leader = locals.get(world.members[Cluster.number(response.to())]);
                boolean leadsOn = leader.isLeader
                        && leader.core.term() == response.term()
                        && follower.disk.hardState().term() == response.term();
                require(
                        !leadsOn
                                || (response.index() <= logs.length(leader.log)
                                        && logs.isPrefix(
                                                logs.prefix(leader.log, response.index()), follower.disk.log())),
                        "AcknowledgedIsDurable",
                        response,
                        " with ",
                        logs.describe(follower.disk.log()),
                        " on disk, to a leader with ",
                        logs.describe(leader.log));
            }
        }
    }
}
