package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.Host;
import dev.pando.HostOptions;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A program that checks whether one build can read a fleet that another build has stored. It runs the hosts in this
 * process, and prints the fleet's hosts, operations and groups. The writer's and the reader's output must be equal.
 * Arguments: {@code write} or {@code read}, and the scenario's directory.
 *
 * <p>The writer leaves a snapshot of the metadata group and commands after it. Host d is drained, and the reader does
 * not start it, so only the metadata knows its zone. Host c is down while a group is deleted, and must delete its
 * replica when the reader starts it.
 */
public final class FleetData {
    /** Each host has the zone of its name. The last one is drained. */
    public static final List<String> HOSTS = List.of("a", "b", "c", "d");

    static final String MAP = "map";

    private static final int REPLICAS = 3;
    private static final String KEY = "key";
    private static final String DELETED = "deleted";
    private static final String DELETED_LATE = "deleted-late";

    private final Path directory;

    private FleetData(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        FleetData data = new FleetData(Path.of(args[1]));
        switch (args[0]) {
            case "write" -> data.write();
            case "read" -> data.read();
            default -> throw new IllegalArgumentException("Unknown action: " + args[0]);
        }
    }

    private void write() throws IOException, InterruptedException {
        List<Host> hosts = new ArrayList<>();
        for (String name : HOSTS) {
            hosts.add(start(directory, name, StoredData.LISTEN));
        }
        List<String> addresses = hosts.stream().map(Host::address).toList();
        Files.write(addressFile(), addresses);
        PandoClient client = PandoClient.connect(addresses, StoredData.TIMEOUT);
        Groups groups = client.groups();
        groups.create(List.of("orders", DELETED), REPLICAS);
        putOwnName(client, "orders");
        putOwnName(client, DELETED);
        groups.drain(addresses.get(HOSTS.indexOf("d")));
        awaitVoters(groups, addresses.subList(0, REPLICAS));
        groups.delete(List.of(DELETED));
        MetadataSnapshots.force(groups, HOSTS.stream().map(directory::resolve).toList());

        groups.create(List.of("users", DELETED_LATE), REPLICAS);
        putOwnName(client, "users");
        hosts.get(HOSTS.indexOf("c")).close();
        groups.delete(List.of(DELETED_LATE));
        StoredData.reportAndAwaitKill(describe(client));
    }

    private void read() throws IOException, InterruptedException {
        List<String> addresses = Files.readAllLines(addressFile()).subList(0, REPLICAS);
        List<Host> hosts = new ArrayList<>();
        for (int i = 0; i < REPLICAS; i++) {
            hosts.add(start(directory, HOSTS.get(i), addresses.get(i)));
        }
        PandoClient client = PandoClient.connect(addresses, StoredData.TIMEOUT);
        awaitVoters(client.groups(), addresses);
        StoredData.await(
                "the hosts to delete their replicas of " + DELETED_LATE,
                () -> hosts.stream()
                        .flatMap(host -> host.groups().stream())
                        .noneMatch(group -> group.name().equals(DELETED_LATE)));
        describe(client).forEach(System.out::println);

        client.groups().create(DELETED, REPLICAS);
        if (ReplicatedMap.of(client.group(DELETED), MAP).size() != 0) {
            throw new IllegalStateException("A new group has the data of the deleted group of its name.");
        }
        Runtime.getRuntime().halt(0); // closing a fleet host by host takes longer than the rest
    }

    /** Starts a host whose groups each have a map. */
    static Host start(Path directory, String name, String listen) {
        RaftOptions group = ReplicatedMap.register(Raft.options().segmentBytes(StoredData.SEGMENT_BYTES), MAP);
        return StoredData.options(directory.resolve(name))
                .host(listen, unused -> group, HostOptions.defaults().zone("zone-" + name));
    }

    private static void putOwnName(PandoClient hosts, String group) {
        ReplicatedMap.of(hosts.group(group), MAP).put(KEY, group.getBytes(UTF_8));
    }

    /** Waits until the fleet has a controller, and exactly these hosts are healthy voters of its metadata group. */
    static void awaitVoters(Groups groups, List<String> addresses) throws InterruptedException {
        StoredData.await("the voters " + addresses, () -> healthyVoters(groups).equals(Set.copyOf(addresses)));
    }

    private static Set<String> healthyVoters(Groups groups) {
        return groups.list().fleet().stream()
                .filter(fleet -> fleet.problem().isEmpty())
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(host -> host.isVoter() && host.condition().equals("ok"))
                .map(Fleet.HostState::address)
                .collect(Collectors.toSet());
    }

    private static List<String> describe(PandoClient client) {
        List<Fleet.Operation> operations = client.groups().operations();
        GroupListing listing = client.groups().list();
        Fleet fleet = listing.fleet().orElseThrow();
        List<String> lines = new ArrayList<>(List.of("fleet " + fleet.id().orElseThrow()));
        for (Fleet.HostState host : fleet.hosts()) {
            lines.add("host %s in %s, drained %b".formatted(host.address(), host.zone(), host.isDrained()));
        }
        for (Fleet.Operation operation : operations) {
            lines.add(String.format(
                    Locale.ROOT,
                    "operation %d: %s %s, %s after %d steps",
                    operation.id(),
                    operation.kind(),
                    operation.subject(),
                    operation.state(),
                    operation.completed()));
        }
        listing.groups().forEach(group -> lines.add(describe(client, group)));
        return lines;
    }

    private static String describe(PandoClient client, GroupListing.Group group) {
        byte[] value = ReplicatedMap.of(client.group(group.name()), MAP)
                .get(KEY)
                .orElseThrow()
                .bytes();
        List<String> replicas = group.replicas().stream()
                .map(replica -> replica.member().orElseThrow() + " on " + replica.host())
                .sorted()
                .toList();
        return "group %s: cluster %s, replicas %s, value %s"
                .formatted(group.name(), group.cluster().orElseThrow(), replicas, new String(value, UTF_8));
    }

    private Path addressFile() {
        return directory.resolve("addresses");
    }
}
