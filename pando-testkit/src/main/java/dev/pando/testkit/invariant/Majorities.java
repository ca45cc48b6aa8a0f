package dev.pando.testkit.invariant;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A naive quorum implementation for the invariant checks. Reusing the Raft core's arithmetic would hide the core's
 * mistakes.
 */
public final class Majorities {
    private Majorities() {}

    /** Returns whether the members form a quorum. Joint consensus needs a majority of both voter sets (§4.3). */
    public static boolean isQuorum(Configuration configuration, Predicate<MemberId> in) {
        return isMajority(configuration.voters(), in)
                && (configuration.outgoing().isEmpty() || isMajority(configuration.outgoing(), in));
    }

    /** Returns whether all quorums of the two configurations intersect, by trying every subset of servers. */
    public static boolean overlap(Configuration one, Configuration other) {
        List<MemberId> all = Stream.of(one, other)
                .flatMap(configuration -> configuration.servers().stream())
                .map(Server::id)
                .distinct()
                .toList();
        for (int set = 0; set < 1 << all.size(); set++) {
            int chosen = set;
            boolean isApart = isQuorum(one, id -> (chosen >> all.indexOf(id) & 1) == 1)
                    && isQuorum(other, id -> (chosen >> all.indexOf(id) & 1) == 0);
            if (isApart) {
                return false;
            }
        }
        return true;
    }

    private static boolean isMajority(List<Server> voters, Predicate<MemberId> in) {
        int count = 0;
        for (Server voter : voters) {
            count += in.test(voter.id()) ? 1 : 0;
        }
        return 2 * count > voters.size();
    }
}
