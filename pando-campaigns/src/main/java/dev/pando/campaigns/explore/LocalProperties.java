package dev.pando.campaigns.explore;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.Ready.Persist;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.core.message.Message.VoteRequest;
import dev.pando.core.message.Message.VoteResponse;
import dev.pando.testkit.Violation;
import dev.pando.testkit.invariant.Majorities;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The properties that every step of a single member must satisfy, regardless of the other members. */
final class LocalProperties {
    private LocalProperties() {}

    static void require(boolean condition, String what, Object... details) {
        if (!condition) {
            StringBuilder detail = new StringBuilder();
            for (Object part : details) {
                detail.append(part);
            }
            throw new Violation(what, detail.toString());
        }
    }

    /** Checks a complete step. Some properties do not apply to a crash, which loses state. */
    static void check(Logs logs, ExploredMember before, ExploredMember after, boolean isCrash) {
        if (!isCrash) {
            commitNeverFalls(before, after);
            leaderAppendsOnly(logs, before, after);
        }
        if (after.log != before.log) {
            configurationsOverlap(logs, after.log);
        }
    }

    private static void commitNeverFalls(ExploredMember before, ExploredMember after) {
        long from = before.core.commitIndex();
        long to = after.core.commitIndex();
        require(to >= from, "CommitNeverFalls", "The commit index decreases from ", from, " to ", to, ": ", after);
    }

    /** §3.2: a leader never overwrites or deletes entries in its own log. */
    private static void leaderAppendsOnly(Logs logs, ExploredMember before, ExploredMember after) {
        boolean isSameLeader = before.isLeader && after.isLeader && before.core.term() == after.core.term();
        require(
                !isSameLeader || logs.isPrefix(before.log, after.log),
                "LeaderAppendOnly",
                "A leader's log changes: ",
                after);
    }

    static void truncatesNothingCommitted(ExploredMember before, Persist persist) {
        require(
                persist.truncateFrom() == 0 || persist.truncateFrom() > before.core.commitIndex(),
                "CommittedIsNeverCut",
                "Committed entries are truncated from index ",
                persist.truncateFrom(),
                " onwards: ",
                before);
    }

    static void committedIsInTheLog(Logs logs, int log, Ready ready) {
        List<LogEntry> given = ready.committed();
        for (int i = 0; i < given.size(); i++) {
            long index = ready.commitIndex() - given.size() + 1 + i;
            require(
                    given.get(i).equals(logs.entry(log, index)),
                    "CommittedIsInTheLog",
                    "The delivered entry differs from the log at index ",
                    index);
        }
    }

    /**
     * §4.1, §4.3: the quorums of consecutive configurations intersect, joint consensus ends in its target
     * configuration, and consecutive configurations differ.
     */
    static void configurationsOverlap(Logs logs, int log) {
        Configuration previous = Configuration.EMPTY;
        for (LogEntry entry : logs.entries(log)) {
            if (entry.kind() != EntryKind.CONFIG) {
                continue;
            }
            Configuration next = Configuration.decode(entry.payload());
            require(
                    previous.isEmpty() || Majorities.overlap(previous, next),
                    "ConfigurationsOverlap",
                    "Consecutive configurations can have disjoint quorums: ",
                    previous,
                    " and then ",
                    next);
            require(!next.equals(previous), "ConfigurationsChange", next, " appears twice in a row.");
            require(
                    !previous.isJoint() || next.equals(previous.settled()),
                    "JointConsensusEndsInCNew",
                    previous,
                    " is followed by ",
                    next);
            previous = next;
        }
    }

    /**
     * §3.8: the state that a message promises must be durable before the message is sent.
     *
     * @param term the member's current term
     * @param log the log as the Raft core sees it. Acknowledgements in this term refer to this log; those of an earlier
     *     term may refer to another
     */
    static void sentOnlyWhenDurable(Logs logs, long term, int log, DiskState disk, Message message) {
        HardState durable = disk.hardState();
        boolean isPre = (message instanceof VoteRequest request && request.pre())
                || (message instanceof VoteResponse response && response.pre());
        require(
                isPre || durable.term() >= message.term(),
                "TermIsDurableBeforeItIsSaid",
                message,
                " with ",
                durable,
                " on disk");
        MemberId vote = isPre ? null : vote(message);
        require(
                vote == null || durable.equals(new HardState(message.term(), vote)),
                "VoteIsDurableBeforeItIsSaid",
                message,
                " with ",
                durable,
                " on disk");
        if (message instanceof AppendResponse response && response.success()) {
            require(
                    response.index() <= logs.length(disk.log())
                            && (response.term() != term
                                    || logs.prefix(disk.log(), response.index()) == logs.prefix(log, response.index())),
                    "AcknowledgedIsDurable",
                    response,
                    " with ",
                    logs.describe(disk.log()),
                    " on disk, and ",
                    logs.describe(log),
                    " in the Raft core");
        }
    }

    /** Returns the member that the message gives the sender's vote to, or null. */
    private static @Nullable MemberId vote(Message message) {
        if (message instanceof VoteRequest) {
            return message.from();
        }
        return message instanceof VoteResponse response && response.granted() ? response.to() : null;
    }
}
