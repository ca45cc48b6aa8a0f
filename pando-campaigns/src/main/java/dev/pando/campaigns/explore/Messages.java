package dev.pando.campaigns.explore;

import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.core.message.Message.Inquiry;
import dev.pando.core.message.Message.InstallRequest;
import dev.pando.core.message.Message.Lacking;
import dev.pando.core.message.Message.Removed;
import dev.pando.core.message.Message.Synced;
import dev.pando.core.message.Message.TimeoutNow;
import dev.pando.core.message.Message.VoteRequest;
import dev.pando.core.message.Message.VoteResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Interns each distinct Raft message under an int id, and stores its equivalent under each permutation of member names.
 */
final class Messages extends Interner<Message> {
    private final List<Integer> links = new ArrayList<>();

    Messages(Permutations permutations) {
        super(permutations, Hashes.MESSAGE);
    }

    int to(int number) {
        return links.get(number) % Bounds.MOST_MEMBERS;
    }

    int from(int number) {
        return links.get(number) / Bounds.MOST_MEMBERS;
    }

    /** Returns a number that identifies the message's sender and receiver. */
    int link(int number) {
        return links.get(number);
    }

    /** Returns the message's number. A new message is added with all those that differ from it only in member names. */
    int number(Message message) {
        Integer known = find(message);
        return known != null ? known : addAll(p -> renamed(message, permutations.get(p)));
    }

    @Override
    int add(Message message) {
        int number = super.add(message);
        if (number == links.size()) {
            links.add(Bounds.MOST_MEMBERS * Cluster.number(message.from()) + Cluster.number(message.to()));
        }
        return number;
    }

    /** Permutes the member names in a message. Entries contain no names in explorations that permute members. */
    private static Message renamed(Message message, int[] permutation) {
        MemberId from = renamed(message.from(), permutation);
        MemberId to = renamed(message.to(), permutation);
        if (message instanceof VoteRequest m) {
            return new VoteRequest(from, to, m.term(), m.lastIndex(), m.lastTerm(), m.pre(), m.transfer());
        } else if (message instanceof VoteResponse m) {
            return new VoteResponse(from, to, m.term(), m.granted(), m.pre());
        } else if (message instanceof AppendRequest m) {
            return new AppendRequest(
                    from,
                    to,
                    m.term(),
                    m.previousIndex(),
                    m.previousTerm(),
                    m.entries(),
                    m.commitIndex(),
                    m.round(),
                    m.leaseFree());
        } else if (message instanceof AppendResponse m) {
            return new AppendResponse(
                    from, to, m.term(), m.success(), m.index(), m.hintIndex(), m.hintTerm(), m.round());
        }
        if (message instanceof Removed m) {
            return new Removed(from, to, m.term(), m.index());
        } else if (message instanceof Inquiry m) {
            return new Inquiry(from, to, m.term());
        } else if (message instanceof Lacking m) {
            return new Lacking(from, to, m.term(), m.index());
        }
        if (message instanceof Synced m) {
            return new Synced(from, to, m.term(), m.index(), m.round());
        } else if (message instanceof InstallRequest m) {
            return new InstallRequest(from, to, m.term(), m.index(), renamed(m.source(), permutation));
        }
        return new TimeoutNow(from, to, message.term());
    }

    private static MemberId renamed(MemberId id, int[] permutation) {
        return Cluster.id(permutation[Cluster.number(id)]);
    }
}
