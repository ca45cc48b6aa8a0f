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
import dev.pando.testsupport.Sweep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How the planners that place replicas and leaders on hosts treat zones, sharded maps and full hosts. Hosts are named
 * h0, h1 and so on. A group named like "m-3-of-12" is a shard of the map "m", and one like "g3" belongs to no map.
 * {@link Placements} has the shared helpers.
 */
final class PlacementPrioritiesTest {
    private static final int[] SEEDS = Sweep.seeds(200, 20);

    /** Assigns the hosts to the zones in turn. With three zones, h0 and h3 share one. */
    private static Topology zoned(List<String> hosts, int zones) {
        Map<String, String> byHost = new HashMap<>();
        hosts.forEach(host -> byHost.put(host, "z" + hosts.indexOf(host) % zones));
        return new Topology(byHost, flat(hosts).freeSlots());
    }

    private static Topology randomZones(Random random, List<String> hosts) {
        Map<String, String> byHost = new HashMap<>();
        hosts.forEach(host -> byHost.put(host, "z" + random.nextInt(4)));
        return new Topology(byHost, flat(hosts).freeSlots());
    }

    private static long zoneCount(Topology topology, List<String> hosts) {
        return hosts.stream().map(topology.zones()::get).distinct().count();
    }

    /** Returns ordinary groups and the shards of the maps "a" and "b", on some of the hosts. */
    private static List<Placement> mixed(Random random, List<String> hosts) {
        List<Placement> groups = new ArrayList<>();
        int usedHosts = 1 + random.nextInt(hosts.size());
        List<Placement> placed = random(random, /* groups= */ 30, hosts.subList(0, usedHosts), /* maxVoters= */ 5);
        for (Placement group : placed) {
            String name = List.of("g%d", "a-%d-of-30", "b-%d-of-30").get(random.nextInt(3));
            groups.add(group(String.format(Locale.ROOT, name, groups.size()), Mobility.FREE, group.voters()));
        }
        return groups;
    }

    /** Returns the existing groups and {@code count} new ones of three voters, named by the format pattern. */
    private static List<Placement> create(List<Placement> existing, Topology topology, String pattern, int count) {
        NewReplicas replicas = new NewReplicas(existing, topology);
        List<Placement> all = new ArrayList<>(existing);
        for (int i = 0; i < count; i++) {
            String name = String.format(Locale.ROOT, pattern, i);
            all.add(group(name, Mobility.FREE, replicas.choose(name, List.of(), List.of(), 3)));
        }
        return all;
    }

    private static List<Placement> named(String prefix, List<Placement> groups) {
        return groups.stream().filter(group -> group.group().startsWith(prefix)).toList();
    }

    private static List<Move> plan(List<Placement> groups, Topology topology) {
        return ReplicaPlanner.plan(groups, topology, List.of(), /* onlyDrains= */ false);
    }

    private static List<Placement> rebalanced(List<Placement> groups, Topology topology) {
        List<Placement> after = moved(groups, plan(groups, topology));
        return transferred(after, LeaderPlanner.plan(after, topology.hosts()));
    }

    @Test
    void newHostGetsItsShareOfAMapBesideOtherGroups() {
        List<Placement> ordinary = create(List.of(), flat(hosts(3)), "g%d", 36);
        List<Placement> before = create(ordinary, flat(hosts(3)), "m-%d-of-12", 12);

        List<Placement> after = rebalanced(before, flat(hosts(4)));

        // Each host gets a quarter: of all 144 voters, of the map's 36 voters and 12 leaders, and of all 48 leaders.
        assertThat(plan(before, flat(hosts(4)))).hasSize(36);
        assertThat(loads(named("m", after), hosts(4), Placement::voters)).containsOnly(9);
        assertThat(loads(named("m", after), hosts(4), Placements::leader)).containsOnly(3);
        assertThat(loads(after, hosts(4), Placements::leader)).containsOnly(12);
    }

    @Test
    void rebalanceEvensOutEachMapAndTheTotals() {
        for (int seed : SEEDS) {
            Random random = new Random(seed);
            List<String> hosts = hosts(2 + random.nextInt(7));

            List<Placement> after = rebalanced(mixed(random, hosts), flat(hosts));

            for (String prefix : List.of("a", "b", "")) {
                assertThat(spread(loads(named(prefix, after), hosts, Placement::voters)))
                        .as("seed %d", seed)
                        .isLessThan(2);
                assertThat(LeaderPlanner.plan(named(prefix, after), hosts))
                        .as("seed %d", seed)
                        .isEmpty();
            }
        }
    }

    @Test
    void rebalanceSpreadsEachGroupOverTheZonesAndThenMovesNothing() {
        for (int seed : SEEDS) {
            Random random = new Random(seed);
            List<String> hosts = hosts(2 + random.nextInt(7));
            Topology topology = randomZones(random, hosts);

            List<Placement> after = rebalanced(mixed(random, hosts), topology);

            assertThat(after)
                    .as("seed %d", seed)
                    .allMatch(group -> zoneCount(topology, group.voters())
                            == Math.min(group.voters().size(), zoneCount(topology, hosts)));
            assertThat(plan(after, topology)).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void replanningAfterEveryMoveConvergesAndNoMoveLosesAZone() {
        for (int seed : SEEDS) {
            Random random = new Random(seed);
            List<String> hosts = hosts(3 + random.nextInt(6));
            Topology topology = randomZones(random, hosts);
            List<Placement> groups = mixed(random, hosts);
            List<Move> moves = plan(groups, topology);
            // Replanning may take about twice the moves of the first plan. More would suggest a cycle.
            for (int budget = 2 * moves.size() + 2; !moves.isEmpty(); budget--) {
                assertThat(budget).as("seed %d", seed).isPositive();
                List<Placement> next = moved(groups, moves.subList(0, 1));
                assertThat(zoneSum(topology, next))
                        .as("seed %d", seed)
                        .isGreaterThanOrEqualTo(zoneSum(topology, groups));
                groups = next;
                moves = plan(groups, topology);
            }
            moves = LeaderPlanner.plan(groups, hosts);
            for (int budget = 2 * moves.size() + 2; !moves.isEmpty(); budget--) {
                assertThat(budget).as("leaders of seed %d", seed).isPositive();
                groups = transferred(groups, moves.subList(0, 1));
                moves = LeaderPlanner.plan(groups, hosts);
            }
        }
    }

    private static long zoneSum(Topology topology, List<Placement> groups) {
        return groups.stream()
                .mapToLong(group -> zoneCount(topology, group.voters()))
                .sum();
    }

    @Test
    void drainStaysInTheZoneUntilThatIsFull() {
        Topology all = zoned(hosts(6), 3);
        List<Placement> groups = create(List.of(), all, "g%d", 20);
        Map<String, Integer> slots = new HashMap<>(all.freeSlots());
        slots.remove("h0");
        slots.put("h3", 7);

        List<Move> moves =
                ReplicaPlanner.plan(groups, new Topology(all.zones(), slots), List.of("h0"), /* onlyDrains= */ true);

        // h0 has 10 of the 60 voters. h3, the other host of its zone, has 7 free slots.
        assertThat(moves).hasSize(10).filteredOn(move -> move.to().equals("h3")).hasSize(7);
    }

    @Test
    void fullHostGivesVotersAwayButTakesNone() {
        List<Placement> groups = random(new Random(0), 9, List.of("a"), 1);
        Topology topology = new Topology(Map.of(), Map.of("a", 0, "b", 0, "c", 2));
        NewReplicas replicas = new NewReplicas(groups, topology);

        assertThat(plan(groups, topology)).extracting(Move::to).containsExactly("c", "c");
        assertThat(replicas.choose("n0", List.of(), List.of(), 3)).containsExactly("c");
        assertThat(replicas.choose("n1", List.of(), List.of(), 3)).containsExactly("c");
        assertThat(replicas.choose("n2", List.of(), List.of(), 3)).isEmpty();
        assertThatThrownBy(() -> ReplicaPlanner.plan(
                        groups, new Topology(Map.of(), Map.of("c", 8)), List.of("a"), /* onlyDrains= */ true))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("--join c");
    }

    @Test
    void furtherVoterGoesToAnUnusedZoneAndNotToABarredHost() {
        NewReplicas replicas = new NewReplicas(List.of(free("busy", "h5")), zoned(hosts(6), 3));

        List<String> voters = List.of("h0", "h1");
        List<String> barred = List.of("h2"); // in the same zone as h5
        assertThat(replicas.choose("g", voters, barred, 1)).containsExactly("h5");
    }

    @Test
    void newMapIsSpreadOverAllHostsWhateverTheirTotals() {
        for (int seed : SEEDS) {
            Random random = new Random(seed);
            List<String> hosts = hosts(3 + random.nextInt(7));

            List<Placement> existing = mixed(random, hosts);
            int shards = 1 + random.nextInt(64);
            List<Placement> map = named("m", create(existing, flat(hosts), "m-%d-of-64", shards));

            assertThat(spread(loads(map, hosts, Placement::voters)))
                    .as("seed %d", seed)
                    .isLessThan(2);
            assertThat(spread(loads(map, hosts, Placements::leader)))
                    .as("leaders of seed %d", seed)
                    .isLessThan(3);
        }
    }

    @Test
    void everyTwoHostsShareAGroupAfterCreationAndAfterGrowth() {
        Topology six = flat(hosts(6));
        List<Placement> createdOnSix = create(List.of(), six, "g%d", 24);
        List<Placement> createdOnThree = create(List.of(), flat(hosts(3)), "g%d", 24);
        List<Placement> grownToSix = rebalanced(createdOnThree, six);

        for (List<Placement> groups : List.of(createdOnSix, grownToSix)) {
            for (String host : six.hosts()) {
                assertThat(groups.stream()
                                .map(Placement::voters)
                                .filter(voters -> voters.contains(host))
                                .flatMap(List::stream))
                        .containsAll(six.hosts());
            }
        }
    }

    @Test
    @Tag("slow")
    void tenThousandGroupsSpreadFromTenHostsToFiftyInThreeZones() {
        Topology ten = zoned(hosts(10), 3);
        Topology fifty = zoned(hosts(50), 3);
        List<Placement> ordinary = create(List.of(), ten, "g%d", 5_000);
        List<Placement> before = create(ordinary, ten, "m-%d-of-5000", 5_000);

        List<Placement> after = rebalanced(before, fifty);

        // Each zone has 10,000 voters, on either 17 or 16 hosts.
        assertThat(loads(after, hosts(50), Placement::voters)).containsOnly(588, 589, 625);
        assertThat(loads(named("m", after), hosts(50), Placements::leader)).containsOnly(100);
        assertThat(plan(after, fifty)).isEmpty();
    }
}
