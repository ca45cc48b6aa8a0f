package dev.pando.core.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares quorums with a naive count, for every configuration of up to five servers. */
class QuorumTest {
    private static final int SERVERS = 5;
    private static final int SETS = 1 << SERVERS;

    @Test
    void isQuorumAgreesWithTheOracleForEveryConfigurationAndEverySet() {
        forEachConfiguration((configuration, voters, outgoing) -> {
            for (int set = 0; set < SETS; set++) {
                int members = set;
                assertThat(Quorum.isQuorum(configuration, id -> contains(members, id)))
                        .isEqualTo(oracle(voters, outgoing, members));
            }
        });
    }

    @Test
    void agreedIsTheLargestValueThatAQuorumHasReached() {
        int levels = 3;
        int combinations = (int) Math.pow(levels, SERVERS);
        forEachConfiguration((configuration, voters, outgoing) -> {
            for (int combination = 0; combination < combinations; combination++) {
                int[] reached = new int[SERVERS];
                int rest = combination;
                for (int i = 0; i < SERVERS; i++) {
                    reached[i] = rest % levels;
                    rest /= levels;
                }
                int expected = 0;
                for (int level = 1; level < levels; level++) {
                    int atLeast = 0;
                    for (int i = 0; i < SERVERS; i++) {
                        atLeast |= reached[i] >= level ? 1 << i : 0;
                    }
                    expected = oracle(voters, outgoing, atLeast) ? level : expected;
                }
                assertThat(Quorum.agreed(configuration, id -> reached[(int) id.low()]))
                        .isEqualTo(expected);
            }
        });
    }

    @Test
    void anyTwoQuorumsOverlap() {
        forEachConfiguration((configuration, voters, outgoing) -> assertQuorumsOverlap(configuration, configuration));
    }

    /** §4.1: this overlap makes single-server changes safe. */
    @Test
    void quorumsOfConfigurationsThatDifferByOneVoterOverlap() {
        for (int before = 1; before < SETS; before++) {
            for (int changed = 0; changed < SERVERS; changed++) {
                int after = before ^ (1 << changed);
                if (after != 0) {
                    assertQuorumsOverlap(configuration(before, 0), configuration(after, 0));
                }
            }
        }
    }

    /** §4.3: this overlap makes arbitrary changes safe. */
    @Test
    void quorumsOfAJointConfigurationOverlapWithThoseOfBothHalves() {
        forEachConfiguration((configuration, voters, outgoing) -> {
            if (outgoing != 0) {
                assertQuorumsOverlap(configuration, configuration(voters, 0));
                assertQuorumsOverlap(configuration, configuration(outgoing, 0));
            }
        });
    }

    @Test
    void aConfigurationWithoutVotersHasNoQuorum() {
        assertThat(Quorum.isQuorum(Configuration.EMPTY, id -> true)).isFalse();
        assertThat(Quorum.agreed(Configuration.EMPTY, id -> 9)).isZero();
    }

    private interface Check {
        void accept(Configuration configuration, int voters, int outgoing);
    }

    private static void forEachConfiguration(Check check) {
        for (int voters = 1; voters < SETS; voters++) {
            for (int outgoing = 0; outgoing < SETS; outgoing++) {
                check.accept(configuration(voters, outgoing), voters, outgoing);
            }
        }
    }

    /** All other servers are learners, which must not count. */
    private static Configuration configuration(int voters, int outgoing) {
        int learners = ~(voters | outgoing) & (SETS - 1);
        return new Configuration(servers(voters), servers(outgoing), servers(learners), List.of());
    }

    private static void assertQuorumsOverlap(Configuration first, Configuration second) {
        List<Integer> others = quorums(second);
        for (int quorum : quorums(first)) {
            assertThat(others)
                    .as("quorums of %s, against quorum %d of %s", second, quorum, first)
                    .allMatch(other -> (quorum & other) != 0);
        }
    }

    private static List<Integer> quorums(Configuration configuration) {
        List<Integer> quorums = IntStream.range(0, SETS)
                .filter(set -> Quorum.isQuorum(configuration, id -> contains(set, id)))
                .boxed()
                .toList();
        assertThat(quorums).isNotEmpty();
        return quorums;
    }

    /** Counts the majorities naively. */
    private static boolean oracle(int voters, int outgoing, int members) {
        boolean isMajority = 2 * Integer.bitCount(voters & members) > Integer.bitCount(voters);
        boolean isOutgoingMajority = 2 * Integer.bitCount(outgoing & members) > Integer.bitCount(outgoing);
        return isMajority && (outgoing == 0 || isOutgoingMajority);
    }

    private static boolean contains(int set, MemberId id) {
        return ((set >> id.low()) & 1) == 1;
    }

    private static List<Server> servers(int set) {
        Predicate<Integer> isIn = i -> ((set >> i) & 1) == 1;
        List<Server> servers = new ArrayList<>();
        for (int i = 0; i < SERVERS; i++) {
            if (isIn.test(i)) {
                servers.add(new Server(new MemberId(0, i), "host" + i + ":1"));
            }
        }
        return servers;
    }
}
