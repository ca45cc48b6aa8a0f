package dev.pando.testkit.fault;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import dev.pando.transport.testing.PacketFaults;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Injects network faults. Faults can overlap: a link is restored when the last fault that cut it ends. */
final class NetworkFaults {
    private static final long FLAP_NANOS = 400_000_000;
    private static final int MAX_LARGE_WRITE_BYTES = 400 << 10;

    private final World world;
    private final FaultTargets targets;
    private final FaultListener listener;
    private final IntConsumer largeWrites;

    /** The fault that last limited the bandwidth of each one-way link. */
    private final Map<Link, Long> limits = new LinkedHashMap<>();

    private long lastLimit;

    /** The faults that are currently cutting each one-way link. */
    private final Map<Link, Set<Long>> cuts = new LinkedHashMap<>();

    /** The fault that last made a firewall reset connections, for each pair of hosts in name order. */
    private final Map<Link, Long> firewalls = new LinkedHashMap<>();

    private long lastCut;
    private PacketFaults packets = PacketFaults.NONE;
    private long lastPackets;
    private boolean isOver;

    private record Link(String from, String to) {}

    NetworkFaults(World world, FaultTargets targets, FaultListener listener, IntConsumer largeWrites) {
        this.largeWrites = largeWrites;
        this.world = world;
        this.targets = targets;
        this.listener = listener;
    }

    boolean inject(Injection injection) {
        boolean areMembers = injection.kind() == FaultKind.CHAIN || injection.kind() == FaultKind.FALSE_RESETS;
        List<SimulatedMachine> machines =
                new ArrayList<>(areMembers ? targets.running() : targets.runningWithClients());
        if (machines.size() < 2) {
            return false;
        }
        return switch (injection.kind()) {
            case PARTITION -> partition(injection, machines);
            case ISOLATION -> cutOff(takeVictim(injection, machines), injection.lastsNanos());
            case ONE_WAY -> oneWay(injection, machines);
            case CHAIN -> chain(injection, machines);
            case FLAPPING -> flapping(injection, machines);
            case BROKEN_CONNECTIONS -> broken(injection, machines);
            case FALSE_RESETS -> falseResets(injection, machines);
            case LOSS, REPETITION, REORDERING, SLOW_NETWORK -> packets(injection);
            case SLOW_LINK -> slowLink(injection, machines);
            default -> throw new IllegalArgumentException(injection.kind() + " is not a network fault.");
        };
    }

    private boolean partition(Injection injection, List<SimulatedMachine> machines) {
        int groups = injection.random().happens(200) ? 3 : 2;
        int[] group = new int[machines.size()];
        for (int i = 0; i < group.length; i++) {
            group[i] = injection.random().nextInt(groups);
        }
        List<Link> links = new ArrayList<>();
        for (int i = 0; i < group.length; i++) {
            for (int j = 0; j < group.length; j++) {
                if (group[i] != group[j]) {
                    links.add(link(machines.get(i), machines.get(j)));
                }
            }
        }
        return cutFor(injection.lastsNanos(), links, null, "partition " + groups(machines, group));
    }

    private static String groups(List<SimulatedMachine> machines, int[] group) {
        Map<Integer, List<SimulatedMachine>> sides = new LinkedHashMap<>();
        for (int i = 0; i < group.length; i++) {
            sides.computeIfAbsent(group[i], g -> new ArrayList<>()).add(machines.get(i));
        }
        return String.join(" | ", sides.values().stream().map(Object::toString).toList());
    }

    /** Picks a machine, preferably the leader's, and removes it from the list, which is not empty. */
    private SimulatedMachine takeVictim(Injection injection, List<SimulatedMachine> machines) {
        SimulatedMachine victim = Objects.requireNonNull(injection.victim(machines, targets.leader()));
        machines.remove(victim);
        return victim;
    }

    /** Isolates a machine from all others for the given time. */
    boolean cutOff(SimulatedMachine victim, long nanos) {
        return cutFor(nanos, linksOf(victim), victim, "isolated");
    }

    private List<Link> linksOf(SimulatedMachine machine) {
        List<Link> links = new ArrayList<>();
        for (SimulatedMachine other : targets.runningWithClients()) {
            if (other != machine) {
                links.add(link(machine, other));
                links.add(link(other, machine));
            }
        }
        return links;
    }

    /** The large write takes up to three seconds per link, which is several election timeouts. */
    private boolean slowLink(Injection injection, List<SimulatedMachine> machines) {
        SimulatedMachine victim = takeVictim(injection, machines);
        long bytesPerSecond = injection.random().skewed(30 << 10, 500 << 10);
        int bytes = (int) Math.min(
                MAX_LARGE_WRITE_BYTES, bytesPerSecond * injection.random().nextInt(5, 31) / 10);
        long mine = ++lastLimit;
        List<Link> links = linksOf(victim);
        for (Link link : links) {
            limits.put(link, mine);
            world.network().bandwidth(link.from(), link.to(), bytesPerSecond);
        }
        largeWrites.accept(bytes);
        String what = "links limited to " + bytesPerSecond + " bytes/s, a write of " + bytes + " bytes";
        listener.lasting(victim, what, injection.lastsNanos(), () -> {
            links.stream().filter(link -> limits.remove(link, mine)).forEach(this::liftLimit);
        });
        return true;
    }

    private void liftLimit(Link link) {
        world.network().bandwidth(link.from(), link.to(), 0);
    }

    private boolean oneWay(Injection injection, List<SimulatedMachine> machines) {
        SimulatedMachine from = takeVictim(injection, machines);
        SimulatedMachine to = injection.random().oneOf(machines);
        boolean outward = injection.random().nextBoolean();
        Link link = outward ? link(from, to) : link(to, from);
        return cutFor(
                injection.lastsNanos(), List.of(link), from, "one-way cut from " + link.from() + " to " + link.to());
    }

    private boolean chain(Injection injection, List<SimulatedMachine> machines) {
        List<SimulatedMachine> row = new ArrayList<>();
        while (!machines.isEmpty()) {
            row.add(machines.remove(injection.random().nextInt(machines.size())));
        }
        List<Link> links = new ArrayList<>();
        for (int i = 0; i < row.size(); i++) {
            for (int j = 0; j < row.size(); j++) {
                if (Math.abs(i - j) > 1) {
                    links.add(link(row.get(i), row.get(j)));
                }
            }
        }
        return cutFor(injection.lastsNanos(), links, null, "chain " + row);
    }

    private boolean flapping(Injection injection, List<SimulatedMachine> machines) {
        SimulatedMachine a = takeVictim(injection, machines);
        SimulatedMachine b = injection.random().oneOf(machines);
        List<Link> links = List.of(link(a, b), link(b, a));
        long halfNanos = injection.random().skewed(FLAP_NANOS / 20, FLAP_NANOS);
        for (long at = 0; at < injection.lastsNanos(); at += 2 * halfNanos) {
            world.time().schedule(at, () -> cutFor(halfNanos, links, a, "flapping link to " + b));
        }
        return true;
    }

    private boolean broken(Injection injection, List<SimulatedMachine> machines) {
        SimulatedMachine a = takeVictim(injection, machines);
        SimulatedMachine b = injection.random().oneOf(machines);
        world.network().breakConnections(a.host(), b.host());
        listener.happened(a, "connections to " + b + " break");
        return true;
    }

    /** Clients still reach the victim, so a leader goes on serving lease reads while its followers suspect it. */
    private boolean falseResets(Injection injection, List<SimulatedMachine> members) {
        SimulatedMachine victim = takeVictim(injection, members);
        if (isOver) {
            return false;
        }
        List<SimulatedMachine> others =
                injection.random().happens(300) ? List.of(injection.random().oneOf(members)) : members;
        List<Link> pairs = others.stream()
                .map(other -> victim.host().compareTo(other.host()) < 0 ? link(victim, other) : link(other, victim))
                .toList();
        long mine = ++lastCut;
        for (Link pair : pairs) {
            firewalls.put(pair, mine);
            world.network().resetConnections(pair.from(), pair.to(), true);
        }
        listener.lasting(victim, "a firewall resets connections to " + others, injection.lastsNanos(), () -> {
            pairs.stream().filter(pair -> firewalls.remove(pair, mine)).forEach(this::liftFirewall);
        });
        return true;
    }

    private void liftFirewall(Link pair) {
        world.network().resetConnections(pair.from(), pair.to(), false);
    }

    private boolean packets(Injection injection) {
        int perMille = (int) injection.random().skewed(10, 300);
        int slowness = (int) injection.random().skewed(2, 40);
        PacketFaults now = packets;
        packets = switch (injection.kind()) {
            case LOSS -> new PacketFaults(perMille, now.repeatedPerMille(), now.latePerMille(), now.slowness());
            case REPETITION -> new PacketFaults(now.lostPerMille(), perMille, now.latePerMille(), now.slowness());
            case REORDERING -> new PacketFaults(now.lostPerMille(), now.repeatedPerMille(), perMille, now.slowness());
            default -> new PacketFaults(now.lostPerMille(), now.repeatedPerMille(), now.latePerMille(), slowness);
        };
        world.network().packetFaults(packets);
        long mine = ++lastPackets;
        listener.lasting(null, injection.kind() + " " + packets, injection.lastsNanos(), () -> {
            if (lastPackets == mine) {
                packets = PacketFaults.NONE;
                world.network().packetFaults(packets);
            }
        });
        return true;
    }

    private static Link link(SimulatedMachine from, SimulatedMachine to) {
        return new Link(from.host(), to.host());
    }

    private boolean cutFor(long nanos, List<Link> links, @Nullable SimulatedMachine machine, String what) {
        if (links.isEmpty() || isOver) {
            return false;
        }
        long cut = ++lastCut;
        for (Link link : links) {
            cuts.computeIfAbsent(link, w -> new LinkedHashSet<>()).add(cut);
            world.network().cut(link.from(), link.to());
        }
        listener.lasting(machine, what, nanos, () -> links.forEach(link -> heal(link, cut)));
        return true;
    }

    private void heal(Link link, long cut) {
        Set<Long> left = cuts.get(link);
        if (left != null && left.remove(cut) && left.isEmpty()) {
            cuts.remove(link);
            world.network().heal(link.from(), link.to());
        }
    }

    boolean isPartitioned() {
        return !cuts.isEmpty() || !firewalls.isEmpty();
    }

    void healAll() {
        isOver = true;
        cuts.clear();
        limits.keySet().forEach(this::liftLimit);
        limits.clear();
        firewalls.keySet().forEach(this::liftFirewall);
        firewalls.clear();
        world.network().healAll();
        packets = PacketFaults.NONE;
        world.network().packetFaults(packets);
    }
}
