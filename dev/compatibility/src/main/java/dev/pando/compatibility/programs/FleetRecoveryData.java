package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Groups;
import dev.pando.Host;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.Recovery;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A program that checks whether one build honours the fences, trash and ledger of a fleet that another build has
 * stored. Arguments: {@code write} or {@code read}, and the scenario's directory.
 *
 * <p>The writer runs the hosts a, b and c. While c is down, the group {@code trashed} is deleted, and c's replicas of
 * {@code orphaned} and {@code adopted} are recovered although their groups work. When c returns, both become orphans,
 * and the second is adopted. A copy of c's directory starts too, and is fenced. Host c then misses the deletion of
 * {@code missed}, whose tombstone is left only in the metadata's snapshot.
 *
 * <p>The reader first starts the copy and c alone, which must keep their fences. In the whole fleet, it then adopts the
 * orphan and the replica in the trash, and reads their data.
 */
public final class FleetRecoveryData {
    public static final List<String> HOSTS = List.of("a", "b", "c");

    private static final String COPY = "copy";
    private static final String ORPHANED = "orphaned";
    private static final String ADOPTED = "adopted";
    private static final String TRASHED = "trashed";
    private static final String MISSED = "missed";
    private static final String MAP = FleetData.MAP;
    private static final String KEY = "key";

    private final Path directory;

    private FleetRecoveryData(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        FleetRecoveryData data = new FleetRecoveryData(Path.of(arguments[1]));
        switch (arguments[0]) {
            case "write" -> data.write();
            case "read" -> data.read();
            default -> throw new IllegalArgumentException("Unknown action: " + arguments[0]);
        }
    }

    private void write() throws IOException, InterruptedException {
        Host a = start("a", StoredData.LISTEN);
        Host b = start("b", StoredData.LISTEN);
        Host c = start("c", StoredData.LISTEN);
        List<String> addresses = List.of(a.address(), b.address(), c.address());
        PandoClient client = PandoClient.connect(addresses, StoredData.TIMEOUT);
        Groups groups = client.groups();
        groups.create(List.of(ORPHANED, ADOPTED, MISSED), HOSTS.size());
        FleetData.awaitVoters(groups, addresses);
        c.start(TRASHED); // only on c, so that the trash has all of its data
        for (String group : List.of(ORPHANED, ADOPTED, TRASHED)) {
            put(c, group, "old");
        }

        c.close();
        copy(directory.resolve("c"), directory.resolve(COPY));
        groups.delete(List.of(TRASHED));
        put(a, ORPHANED, "new");
        put(a, ADOPTED, "new");
        recoverOnC(ORPHANED);
        ClusterId adopted = recoverOnC(ADOPTED);
        Host returned = start("c", c.address());
        StoredData.await("two orphans and the trash", () -> setAside(groups).size() == 3);
        adopt(groups, returned, ADOPTED, adopted);
        StoredData.await(
                "the former owner to become an orphan", () -> setAside(groups).size() == 3);
        try (Host copy = start(COPY, StoredData.LISTEN)) {
            StoredData.await("the copy's fence", () -> copy.status().recovery().isFenced());
            Files.write(
                    addressFile(directory),
                    Stream.concat(addresses.stream(), Stream.of(copy.address())).toList());
        }

        List<String> acknowledged = new ArrayList<>(List.of("the copy is fenced: true", "c runs the orphan: false"));
        acknowledged.addAll(describeSetAside(groups));
        acknowledged.addAll(List.of(ADOPTED + " has old", ORPHANED + " has new"));
        acknowledged.addAll(List.of(ORPHANED + " has old", TRASHED + " has old"));
        returned.close();
        groups.delete(List.of(MISSED));
        MetadataSnapshots.force(groups, List.of(directory.resolve("a"), directory.resolve("b")));
        StoredData.reportAndAwaitKill(acknowledged);
    }

    private void read() throws IOException, InterruptedException {
        List<String> addresses = addresses(directory);
        try (Host copy = start(COPY, addresses.get(3))) {
            System.out.println("the copy is fenced: " + copy.status().recovery().isFenced());
        }
        Host c = start("c", addresses.get(2));
        System.out.println("c runs the orphan: " + c.member(ORPHANED).isPresent());
        start("a", addresses.get(0));
        start("b", addresses.get(1));
        List<String> fleet = addresses.subList(0, HOSTS.size());
        PandoClient client = PandoClient.connect(fleet, StoredData.TIMEOUT);
        Groups groups = client.groups();
        FleetData.awaitVoters(groups, fleet);
        StoredData.await(
                "c to give up its replica of " + MISSED,
                () -> c.groups().stream().noneMatch(group -> group.name().equals(MISSED)));
        describeSetAside(groups).forEach(System.out::println);
        printValue(ADOPTED, ReplicatedMap.of(client.group(ADOPTED), MAP));
        printValue(ORPHANED, ReplicatedMap.of(client.group(ORPHANED), MAP));
        for (String group : List.of(ORPHANED, TRASHED)) {
            adopt(groups, c, group, setAsideCluster(groups, group));
            printValue(group, ReplicatedMap.of(c.member(group).orElseThrow(), MAP));
        }
        Runtime.getRuntime().halt(0); // closing a fleet host by host takes longer than the rest
    }

    private Host start(String name, String listen) {
        return FleetData.start(directory, name, listen);
    }

    private static void put(Host host, String group, String value) throws InterruptedException {
        StoredData.await("the replica of " + group, () -> host.member(group).isPresent());
        ReplicatedMap.of(host.member(group).orElseThrow(), MAP).put(KEY, value.getBytes(UTF_8));
    }

    private static void printValue(String group, ReplicatedMap map) {
        byte[] value =
                map.withTimeout(StoredData.TIMEOUT).get(KEY).orElseThrow().bytes();
        System.out.println(group + " has " + new String(value, UTF_8));
    }

    private ClusterId recoverOnC(String group) throws IOException {
        Path replica;
        try (Stream<Path> replicas = Files.list(directory.resolve("c").resolve("replicas"))) {
            replica = replicas.filter(path -> path.toString().endsWith("-" + group))
                    .findFirst()
                    .orElseThrow();
        }
        try (Recovery recovery = Raft.options().dataDir(replica).recovery()) {
            return recovery.run().cluster();
        }
    }

    private static void adopt(Groups groups, Host host, String group, ClusterId cluster) throws InterruptedException {
        groups.adopt(group, cluster);
        StoredData.await(
                "the adopted replica of " + group, () -> host.member(group).isPresent());
    }

    /** Returns the orphans and the trash, except the group that only the reader moves there. */
    private static List<Trouble> setAside(Groups groups) {
        return groups.list().troubles().stream()
                .filter(trouble -> trouble.kind() == Trouble.Kind.ORPHAN || trouble.kind() == Trouble.Kind.TRASH)
                .filter(trouble -> !trouble.group().equals(MISSED))
                .toList();
    }

    private static ClusterId setAsideCluster(Groups groups, String group) {
        return setAside(groups).stream()
                .filter(trouble -> trouble.group().equals(group))
                .flatMap(trouble -> trouble.cluster().stream())
                .findFirst()
                .orElseThrow();
    }

    private static List<String> describeSetAside(Groups groups) {
        return setAside(groups).stream()
                .map(trouble -> trouble.kind() + " " + trouble.group() + ": "
                        + trouble.cluster().orElseThrow())
                .sorted()
                .toList();
    }

    private static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> paths = Files.walk(source)) {
            for (Path path : paths.toList()) {
                Files.copy(path, target.resolve(source.relativize(path)));
            }
        }
    }

    /** Returns the addresses that the writer gave to a, b, c and the copy. */
    public static List<String> addresses(Path directory) throws IOException {
        return Files.readAllLines(addressFile(directory));
    }

    private static Path addressFile(Path directory) {
        return directory.resolve("addresses");
    }
}
