package dev.pando.campaigns.disaster;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A replica's directory on a simulated host's disk. The checks read the disk directly, because the host may be down or
 * wrong. A host keeps each replica in {@code replicas/NUMBER-GROUP}, and may move a deleted one to {@code trash}.
 *
 * @param number the number in the directory's name; a later replica has a higher one
 * @param identity the content of the replica's identity file
 */
record StoredReplica(long number, String group, Path path, Identity identity) {
    ClusterId cluster() {
        return identity.cluster();
    }

    /** Returns the replicas that have been members of their groups, including those in the trash. */
    static List<StoredReplica> all(MemoryDisk disk) {
        return Stream.of("replicas", "trash")
                .flatMap(folder -> listFolder(disk, folder, group -> true).stream())
                .filter(replica -> !replica.cluster().equals(ClusterId.UNKNOWN))
                .toList();
    }

    /** Returns the group's newest replica outside the trash. */
    static Optional<StoredReplica> current(MemoryDisk disk, String group) {
        return listFolder(disk, "replicas", group::equals).stream()
                .max(Comparator.comparingLong(StoredReplica::number));
    }

    private static List<StoredReplica> listFolder(MemoryDisk disk, String folder, Predicate<String> isWanted) {
        List<StoredReplica> found = new ArrayList<>();
        if (disk.isDead()) {
            return found;
        }
        Path parent = OperatedHost.DATA.resolve(folder);
        try {
            for (String name : disk.list(parent)) {
                int hyphen = name.indexOf('-');
                String group = name.substring(hyphen + 1);
                boolean isReplicaName = hyphen > 0 && !name.contains(".");
                if (isReplicaName && isWanted.test(group)) {
                    long number = Long.parseLong(name.substring(0, hyphen));
                    Path path = parent.resolve(name);
                    identityIn(disk, path)
                            .ifPresent(identity -> found.add(new StoredReplica(number, group, path, identity)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    private static Optional<Identity> identityIn(MemoryDisk disk, Path path) {
        try {
            return DataDirectory.identityIn(disk, path);
        } catch (StorageException partlyDeleted) {
            return Optional.empty();
        }
    }
}
