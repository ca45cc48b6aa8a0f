package dev.pando.compatibility.programs;

import dev.pando.Groups;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes a fleet's metadata group take a snapshot, so that a reader has to restore the metadata from one. */
final class MetadataSnapshots {
    /** Two commands with this many long names exceed the 4 MiB after which the metadata group takes a snapshot. */
    private static final int PADDING_NAMES = 35_000;

    private MetadataSnapshots() {}

    /**
     * No method compacts the metadata group, so this fills its log by deleting names that do not exist.
     *
     * @param hosts the data directories in which to wait for the snapshot
     */
    static void force(Groups groups, List<Path> hosts) throws InterruptedException {
        List<String> names = IntStream.range(0, PADDING_NAMES)
                .mapToObj(number -> "x".repeat(58) + number)
                .toList();
        groups.delete(names);
        groups.delete(names);
        StoredData.await(
                "a snapshot of the metadata group on each host",
                () -> hosts.stream().allMatch(MetadataSnapshots::hasSnapshot));
    }

    private static boolean hasSnapshot(Path host) {
        File[] replicas = host.resolve("replicas").toFile().listFiles();
        return Stream.ofNullable(replicas)
                .flatMap(Stream::of)
                .filter(replica -> replica.getName().endsWith("-_fleet"))
                .flatMap(replica -> Stream.ofNullable(new File(replica, "groups/0000000000000000/snapshots").list()))
                .flatMap(Stream::of)
                .anyMatch(name -> name.endsWith(".snapshot"));
    }
}
