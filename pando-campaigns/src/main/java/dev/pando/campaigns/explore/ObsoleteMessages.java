package dev.pando.campaigns.explore;

import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.core.message.Message.InstallRequest;
import dev.pando.core.message.Message.Synced;
import dev.pando.core.message.Message.VoteRequest;
import dev.pando.core.message.Message.VoteResponse;
import dev.pando.testkit.Violation;

/**
 * Identifies obsolete messages, which can no longer have any effect whenever they arrive. They are removed from the
 * network, because otherwise many global states would differ only in them. A message that is obsolete stays obsolete.
 *
 * <p>This reduction is verified: afterwards, {@link #check} delivers each obsolete message to every member state in
 * which it counts as obsolete, and confirms that nothing changes.
 */
final class ObsoleteMessages {
    private final CoreOptions options;

    /** The highest term within the bounds. */
    private final long lastTerm;

    /**
     * Whether members can be removed. A removed server's vote request is answered with a removal notice however late it
     * arrives, so vote requests then never become obsolete.
     */
    private final boolean mayBeRemoved;

    ObsoleteMessages(Cluster cluster) {
        options = cluster.options;
        lastTerm = cluster.lastTerm();
        mayBeRemoved = cluster.bounds.changes() > 0 || cluster.bounds.jointChanges() > 0;
    }

    boolean isOver(ExploredMember receiver, ExploredMember sender, Message message) {
        return isIgnored(receiver, message)
                || (isSettled(receiver, message)
                        && sender.disk.hardState().term() == lastTerm
                        && !isAsking(sender, lastTerm));
    }

    /** Returns whether the receiver will neither act on the message nor reply to it. */
    private static boolean isIgnored(ExploredMember receiver, Message message) {
        if (message instanceof Synced) {
            return message.term() < receiver.disk.hardState().term();
        }
        return isResponse(message) && isUnawaited(receiver, message);
    }

    private static boolean isResponse(Message message) {
        return message instanceof AppendResponse || message instanceof VoteResponse;
    }

    /** Returns whether the receiver's durable term is at least the response's, and it no longer needs the response. */
    private static boolean isUnawaited(ExploredMember receiver, Message response) {
        boolean isPre = response instanceof VoteResponse vote && vote.pre();
        boolean isLeading = receiver.isLeader && response instanceof VoteResponse;
        return !isPre
                && receiver.disk.hardState().term() >= response.term()
                && (isLeading || !isAsking(receiver, response.term()));
    }

    private static boolean isAsking(ExploredMember member, long term) {
        Role role = member.core.role();
        return member.core.term() == term && (role == Role.CANDIDATE || role == Role.LEADER);
    }

    /** Returns whether the receiver will do nothing but reply with its term. */
    private boolean isSettled(ExploredMember receiver, Message request) {
        long term = receiver.disk.hardState().term();
        if (request instanceof VoteRequest vote) {
            MemberId given = receiver.disk.hardState().vote();
            boolean isGivenToAnother = given != null && !given.equals(vote.from());
            return !mayBeRemoved && !vote.pre() && (vote.term() < term || (vote.term() == term && isGivenToAnother));
        }
        return (request instanceof AppendRequest || request instanceof InstallRequest) && request.term() < term;
    }

    /** Returns whether a step between these states can make a message obsolete. */
    static boolean mayMakeObsolete(ExploredMember before, ExploredMember after) {
        return before.core.role() != after.core.role()
                || before.core.term() != after.core.term()
                || !before.disk.hardState().equals(after.disk.hardState());
    }

    /** Verifies that the message changes nothing if it can be obsolete for this receiver. */
    void check(ExploredMember receiver, Message message) {
        boolean mayBeOver = isIgnored(receiver, message) || isSettled(receiver, message);
        if (!mayBeOver || receiver.core.term() > lastTerm) {
            return;
        }
        RaftCore core = receiver.core.copy();
        changesNothing(core, message);
        if (message instanceof VoteRequest) {
            for (int i = 0; i < options.electionTicks(); i++) {
                core.step(new Event.Tick());
            }
            core.ready();
            if (core.term() <= lastTerm) {
                changesNothing(core, message);
            }
        }
    }

    private void changesNothing(RaftCore core, Message message) {
        RaftCore before = core.copy();
        core.step(new Event.Received(message));
        if (core.hasSecondHistory()) {
            // The message and the state come from different executions, which have committed different entries. In one
            // execution, that would already have violated state machine safety.
            return;
        }
        boolean isSilent = true;
        if (core.hasReady()) {
            Ready ready = core.ready();
            isSilent = ready.persist() == null;
            for (Message said : ready.messages()) {
                isSilent &= isAnswer(message, said);
            }
            for (Message said : ready.messagesAfterPersist()) {
                isSilent &= isAnswer(message, said);
            }
        }
        if (!isSilent || !core.equals(before)) {
            throw new Violation(
                    "StaleChangesNothing", before + " is affected by the obsolete message " + message + ".");
        }
    }

    private boolean isAnswer(Message request, Message said) {
        return !isResponse(request) && isResponse(said) && said.to().equals(request.from()) && said.term() <= lastTerm;
    }
}
