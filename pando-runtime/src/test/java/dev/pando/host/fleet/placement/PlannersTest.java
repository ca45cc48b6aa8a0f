package dev.pando.host.fleet.placement;

import static dev.pando.host.fleet.placement.Placements.flat;
import static dev.pando.host.fleet.placement.Placements.free;
import static dev.pando.host.fleet.placement.Placements.group;
import static dev.pando.host.fleet.placement.Placements.hosts;
import static dev.pando.host.fleet.placement.Placements.loads;
import static dev.pando.host.fleet.placement.Placements.moved;
import static dev.pando.host.fleet.placement.Placements.random;
import static dev.pando.host.fleet.placement.Placements.spread;
import static dev.pando.host.fleet.placement.Placements.transferred;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.NotDoneException;
import dev.pando.host.fleet.placement.Placement.Mobility;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Properties of the planners on random placements, and their results on small ones. */
final class PlannersTest {
    private static final int SEEDS = 300;

    @Test
    @Tag("slow")
    void replicasEndEvenWithTheFewestPossibleMovesAndThenStay() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> hosts = hosts(2 + random.nextInt(7));
            List<Placement> before =
                    random(random, random.nextInt(40), hosts.subList(0, 1 + random.nextInt(hosts.size())), 5);
            List<Integer> loads = loads(before, hosts, Placement::voters);
            int total = loads.stream().mapToInt(load -> load).sum();
            int excess = IntStream.range(0, hosts.size())
                    .map(i -> Math.max(0, loads.get(i) - total / hosts.size() - (i < total % hosts.size() ? 1 : 0)))
                    .sum();

            List<Move> moves = ReplicaPlanner.plan(before, flat(hosts), List.of(), false);

            List<Placement> after = moved(before, moves);
            assertThat(spread(loads(after, hosts, Placement::voters)))
                    .as("seed %d", seed)
                    .isLessThan(2);
            assertThat(moves).as("seed %d", seed).hasSize(excess);
            assertThat(ReplicaPlanner.plan(after, flat(hosts), List.of(), false))
                    .isEmpty();
            List<String> shuffled = new ArrayList<>(hosts);
            Collections.shuffle(shuffled, random);
            assertThat(ReplicaPlanner.plan(before, flat(shuffled), List.of(), false))
                    .isEqualTo(moves);
        }
    }

    @Test
    @Tag("slow")
    void anInterruptedPlanIsFinishedWithoutExtraMoves() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> hosts = hosts(4 + random.nextInt(4));
            List<Placement> before = random(random, 30, hosts(3), 3);
            List<Move> moves = ReplicaPlanner.plan(before, flat(hosts), List.of(), false);
            List<Move> done =
                    moves.stream().filter(move -> random.nextBoolean()).toList();

            assertThat(ReplicaPlanner.plan(moved(before, done), flat(hosts), List.of(), false))
                    .as("seed %d", seed)
                    .hasSize(moves.size() - done.size());
        }
    }

    @Test
    @Tag("slow")
    void aDrainMovesExactlyTheDrainedVotersAndARebalanceAlsoEndsEven() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> all = hosts(5 + random.nextInt(4));
            List<String> drained = all.subList(0, 1 + random.nextInt(2));
            List<String> rest = all.subList(drained.size(), all.size());
            List<Placement> before = random(random, random.nextInt(40), all, 3);

            List<Move> drain = ReplicaPlanner.plan(before, flat(rest), drained, true);
            List<Placement> balanced = moved(before, ReplicaPlanner.plan(before, flat(rest), drained, false));

            assertThat(drain).as("seed %d", seed).allMatch(move -> drained.contains(move.from()));
            assertThat(loads(moved(before, drain), drained, Placement::voters)).containsOnly(0);
            assertThat(loads(balanced, drained, Placement::voters)).containsOnly(0);
            assertThat(spread(loads(balanced, rest, Placement::voters)))
                    .as("seed %d", seed)
                    .isLessThan(2);
        }
    }

    @Test
    void leadersEndAsEvenAsAnExhaustiveSearchFinds() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> hosts = hosts(2 + random.nextInt(4));
            List<Placement> before = random(random, random.nextInt(10), hosts, 2);

            List<Placement> after = transferred(before, LeaderPlanner.plan(before, hosts));

            int squares = loads(after, hosts, Placements::leader).stream()
                    .mapToInt(load -> load * load)
                    .sum();
            assertThat(squares).as("seed %d", seed).isEqualTo(leastSquares(before, hosts, new int[hosts.size()]));
            assertThat(LeaderPlanner.plan(after, hosts)).isEmpty();
        }
    }

    private static int leastSquares(List<Placement> groups, List<String> hosts, int[] leaders) {
        if (groups.isEmpty()) {
            return IntStream.of(leaders).map(load -> load * load).sum();
        }
        int least = Integer.MAX_VALUE;
        for (String voter : groups.get(0).voters()) {
            leaders[hosts.indexOf(voter)]++;
            least = Math.min(least, leastSquares(groups.subList(1, groups.size()), hosts, leaders));
            leaders[hosts.indexOf(voter)]--;
        }
        return least;
    }

    @Test
    void leadershipShiftsAlongAChainOfHosts() {
        List<Placement> groups = List.of(free("x", "a", "b"), free("y", "a"), free("z", "b", "c"));

        assertThat(LeaderPlanner.plan(groups, List.of("a", "b", "c")))
                .containsExactly(new Move("x", "a", "b"), new Move("z", "b", "c"));
    }

    @Test
    void groupsInTroubleMoveOnlyOffADrainedHostAndFixedOnesNever() {
        List<Placement> groups = List.of(
                group("fixed", Mobility.FIXED, List.of("a", "dead")),
                group("one", Mobility.DRAIN_ONLY, List.of("a", "dead")),
                group("two", Mobility.DRAIN_ONLY, List.of("a", "b")));
        List<String> hosts = List.of("a", "b", "c");

        assertThat(ReplicaPlanner.plan(groups, flat(hosts), List.of("dead"), false))
                .containsExactly(new Move("one", "dead", "c"));
        assertThat(LeaderPlanner.plan(groups, hosts)).isEmpty();
    }

    @Test
    void aCopyThatExistsIsUsedABarredHostIsNotAndFollowersMoveFirst() {
        List<String> hosts = List.of("a", "b");
        Placement prepared = new Placement("p", List.of("a"), "a", List.of("b"), List.of(), Mobility.FREE);
        Placement barred = new Placement("p", List.of("a"), "a", List.of(), List.of("b"), Mobility.FREE);

        assertThat(ReplicaPlanner.plan(List.of(free("q", "a"), prepared), flat(hosts), List.of(), false))
                .containsExactly(new Move("p", "a", "b"));
        assertThat(ReplicaPlanner.plan(List.of(barred, free("q", "a")), flat(hosts), List.of(), false))
                .containsExactly(new Move("q", "a", "b"));
        assertThat(ReplicaPlanner.plan(List.of(free("p", "a"), free("q", "other", "a")), flat(hosts), List.of(), false))
                .containsExactly(new Move("q", "a", "b"));
    }

    @Test
    void aDrainThatLeavesTooFewHostsIsRejected() {
        assertThatThrownBy(() -> ReplicaPlanner.plan(
                        List.of(free("g", "a", "b", "c")), flat(List.of("a", "b")), List.of("c"), true))
                .isInstanceOf(NotDoneException.class)
                .hasMessageStartingWith("Too few hosts would remain to drain c: group 'g' has 3 voter(s)");
    }

    @Test
    void newGroupsAndTheirFirstLeadersAreSpreadEvenly() {
        for (int hostCount = 3; hostCount <= 9; hostCount++) {
            List<String> hosts = hosts(hostCount);
            NewReplicas placement = new NewReplicas(List.of(), flat(hosts));
            List<Placement> groups = IntStream.range(0, 100)
                    .mapToObj(i -> group("g" + i, Mobility.FREE, placement.choose("g" + i, List.of(), List.of(), 3)))
                    .toList();

            assertThat(groups)
                    .allSatisfy(group -> assertThat(group.voters()).hasSize(3).doesNotHaveDuplicates());
            assertThat(spread(loads(groups, hosts, Placement::voters))).isLessThan(2);
            assertThat(spread(loads(groups, hosts, Placements::leader))).isLessThan(3);
        }
    }

    @Test
    @Tag("slow")
    void tenThousandGroupsSpreadFromThreeHostsToTwelve() {
        List<String> hosts = hosts(12);
        List<Placement> before = IntStream.range(0, 10_000)
                .mapToObj(i -> free("g" + i, "h" + i % 3, "h" + (i + 1) % 3, "h" + (i + 2) % 3))
                .toList();

        List<Move> moves = ReplicaPlanner.plan(before, flat(hosts), List.of(), false);
        List<Placement> after = moved(before, moves);

        assertThat(moves).hasSize(22_500);
        assertThat(spread(loads(transferred(after, LeaderPlanner.plan(after, hosts)), hosts, Placements::leader)))
                .isLessThan(2);
    }
}
