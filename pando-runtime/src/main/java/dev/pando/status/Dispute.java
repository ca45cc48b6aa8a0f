package dev.pando.status;

import dev.pando.core.membership.MemberId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A member's record that a state machine's results on a peer differ from its own. A member that the voters have
 * outvoted records a dispute with itself. Members store and report these records, and {@link Alarms} presents them.
 *
 * @param machine the state machine's id
 * @param holder the member that has seen the difference
 * @param index the index of an entry by which the results had differed
 */
public record Dispute(int machine, MemberId holder, MemberId peer, long index) {
    /** Ignores the index, and puts outvoted members first, so that a truncated list has them. */
    public static final Comparator<Dispute> ORDER = Comparator.comparing((Dispute dispute) -> !dispute.isOutvoted())
            .thenComparingInt(Dispute::machine)
            .thenComparing(Dispute::holder)
            .thenComparing(Dispute::peer);

    public boolean isOutvoted() {
        return holder.equals(peer);
    }

    public boolean outvotes(MemberId member) {
        return isOutvoted() && peer.equals(member);
    }

    /** Returns the line with which a member stores the record. */
    public String text() {
        return "dispute " + machine + " " + holder + " " + peer + " " + index;
    }

    /** Returns null if the line holds another kind of record. */
    public static @Nullable Dispute parse(String text) {
        String[] words = text.split(" ", -1);
        if (words.length != 5 || !words[0].equals("dispute")) {
            return null;
        }
        int machine = Integer.parseInt(words[1]);
        return new Dispute(machine, MemberId.parse(words[2]), MemberId.parse(words[3]), Long.parseLong(words[4]));
    }
}
