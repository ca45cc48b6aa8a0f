package dev.pando.testkit.disaster;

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

/** A replica's directory on a host's disk, found without the host's help. */
record StoredReplica(long number, String group, Path path, Identity identity) {
    ClusterId cluster() {
        return identity.cluster();
    }

    /** Returns the replicas that have been members of their groups, including those in the trash. */
    static List<StoredReplica> all(MemoryDisk disk) {
        return Stream.of("replicas", "trash")
                .flatMap(folder -> in(disk, folder, group -> true).stream())
                .filter(replica -> !replica.cluster().equals(ClusterId.UNKNOWN))
                .toList();
    }

    static Optional<StoredReplica> current(MemoryDisk disk, String group) {
        return in(disk, "replicas", group::equals).stream().max(Comparator.comparingLong(StoredReplica::number));
    }

    private static List<StoredReplica> in(MemoryDisk disk, String folder, Predicate<String> isWanted) {
        List<StoredReplica> found = new ArrayList<>();
        if (disk.isDead()) {
            return found;
        }
        Path parent = OperatedHost.DATA.resolve(folder);
        try {
            for (String name : disk.list(parent)) {
                int hyphen = name.indexOf('-');
                String group = name.substring(hyphen + 1);
                if (hyphen > 0 && !name.contains(".") && isWanted.test(group)) {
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
