package dev.pando.core.configuration;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Quorum arithmetic. In joint consensus (§4.3) a quorum is a majority of the voters <em>and</em> a majority of the
 * outgoing voters. A configuration without voters has no quorum.
 */
public final class Quorum {
    private Quorum() {}

    /** Whether the members for which {@code in} holds are a quorum. */
    public static boolean isQuorum(Configuration configuration, Predicate<MemberId> in) {
        return isMajority(configuration.voters(), in)
                && (!configuration.isJoint() || isMajority(configuration.outgoing(), in));
    }

    /** Like {@link #isQuorum}, as if the witnesses were not voters. It decides on results, never on the log. */
    public static boolean isQuorumOfFullVoters(Configuration configuration, Predicate<MemberId> in) {
        boolean hasOutgoing = !configuration.isJoint() || isMajority(withoutWitnesses(configuration.outgoing()), in);
        return hasOutgoing && isMajority(withoutWitnesses(configuration.voters()), in);
    }

    private static List<Server> withoutWitnesses(List<Server> voters) {
        return voters.stream().filter(voter -> !voter.isWitness()).toList();
    }

    /**
     * Returns the largest value, such as a log index, that a quorum has reached.
     *
     * @param reached each voter's value, 0 or more
     * @return the value, or 0 if there are no voters
     */
    public static long agreed(Configuration configuration, ToLongFunction<MemberId> reached) {
        long agreed = majorityReached(configuration.voters(), reached);
        return configuration.isJoint() ? Math.min(agreed, majorityReached(configuration.outgoing(), reached)) : agreed;
    }

    private static boolean isMajority(List<Server> voters, Predicate<MemberId> in) {
        int count = 0;
        for (Server voter : voters) {
            if (in.test(voter.id())) {
                count++;
            }
        }
        return count > voters.size() / 2;
    }

    private static long majorityReached(List<Server> voters, ToLongFunction<MemberId> reached) {
        int size = voters.size();
        if (size == 0) {
            return 0;
        }
        long[] sorted = new long[size];
        for (int i = 0; i < size; i++) {
            sorted[i] = reached.applyAsLong(voters.get(i).id());
        }
        Arrays.sort(sorted);
        return sorted[(size - 1) / 2];
    }
}
