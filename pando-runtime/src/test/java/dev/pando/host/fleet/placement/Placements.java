package dev.pando.host.fleet.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.host.fleet.placement.Placement.Mobility;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Helpers for the planners' tests. A {@link Placement} says which hosts have a group's voters and its leader. */
final class Placements {
    private Placements() {}

    static List<String> leader(Placement group) {
        return List.of(group.leader());
    }

    static List<String> hosts(int count) {
        return IntStream.range(0, count).mapToObj(i -> "h" + i).toList();
    }

    /** Returns a topology without zones, whose hosts have unlimited capacity. */
    static Topology flat(List<String> hosts) {
        Map<String, Integer> slots = new LinkedHashMap<>();
        hosts.forEach(host -> slots.put(host, Integer.MAX_VALUE));
        return new Topology(Map.of(), slots);
    }

    /** Returns a group whose first voter leads. */
    static Placement group(String name, Mobility mobility, List<String> voters) {
        return new Placement(name, voters, voters.get(0), List.of(), List.of(), mobility);
    }

    /** Returns a group that the planners are free to move. */
    static Placement free(String name, String... voters) {
        return group(name, Mobility.FREE, List.of(voters));
    }

    static List<Placement> random(Random random, int groups, List<String> hosts, int maxVoters) {
        List<Placement> all = new ArrayList<>();
        for (int i = 0; i < groups; i++) {
            List<String> voters = new ArrayList<>(hosts);
            Collections.shuffle(voters, random);
            int count = 1 + random.nextInt(Math.min(maxVoters, hosts.size()));
            all.add(group("g" + i, Mobility.FREE, voters.subList(0, count)));
        }
        return all;
    }

    /** Applies moves of voters. Checks that each starts at a voter and ends at a host without one. */
    static List<Placement> moved(List<Placement> before, List<Move> moves) {
        Map<String, List<String>> voters = new LinkedHashMap<>();
        before.forEach(group -> voters.put(group.group(), new ArrayList<>(group.voters())));
        for (Move move : moves) {
            List<String> hosts = voters.get(move.group());
            assertThat(hosts).contains(move.from()).doesNotContain(move.to());
            hosts.set(hosts.indexOf(move.from()), move.to());
        }
        return before.stream()
                .map(group -> group(group.group(), group.mobility(), voters.get(group.group())))
                .toList();
    }

    /** Applies leadership transfers. Checks that each starts at the leader and ends at a voter. */
    static List<Placement> transferred(List<Placement> before, List<Move> transfers) {
        Map<String, Placement> after = new LinkedHashMap<>();
        before.forEach(group -> after.put(group.group(), group));
        for (Move move : transfers) {
            Placement old = after.get(move.group());
            assertThat(old.leader()).isEqualTo(move.from());
            assertThat(old.voters()).contains(move.to());
            after.put(
                    old.group(),
                    new Placement(old.group(), old.voters(), move.to(), List.of(), List.of(), old.mobility()));
        }
        return List.copyOf(after.values());
    }

    /** Returns, for each host, the number of groups for which {@code counted} lists that host; highest first. */
    static List<Integer> loads(List<Placement> groups, List<String> hosts, Function<Placement, List<String>> counted) {
        return hosts.stream()
                .map(host -> (int) groups.stream()
                        .filter(group -> counted.apply(group).contains(host))
                        .count())
                .sorted(Collections.reverseOrder())
                .toList();
    }

    static int spread(List<Integer> loads) {
        IntSummaryStatistics range = loads.stream().mapToInt(load -> load).summaryStatistics();
        return range.getMax() - range.getMin();
    }
}
