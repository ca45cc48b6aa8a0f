package dev.pando.storage.offline;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.host.Fences;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.host.Standing;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.SurveyedFile;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.MessageFormatter;

/** Opens and verifies the data directory of a stopped host. Runs on the calling thread. */
public final class OfflineHost {
    private OfflineHost() {}

    /** Receives the replicas of a host. */
    public interface Visitor {
        /** @param isFenced tells from the replica's cluster id whether the host has recorded a fence for it */
        void visit(String group, ReplayedDirectory replica, Predicate<ClusterId> isFenced);
    }

    /** Returns whether a directory is a host's; false if it cannot be read. */
    public static boolean isHost(Path path) {
        return HostDirectory.isHost(FileDisk.readOnly(), path);
    }

    /** Returns the data directories of a group on a host: none, one, or more while a replica is being replaced. */
    public static List<Path> replicasOf(Path path, String group) throws IOException {
        return HostDirectory.replicasOf(FileDisk.readOnly(), path, Objects.requireNonNull(group, "group"));
    }

    /** Returns the data directories of a group in a host's trash. */
    public static List<Path> trashedReplicasOf(Path path, String group) throws IOException {
        Disk disk = FileDisk.readOnly();
        List<Path> directories = new ArrayList<>();
        for (Path entry : HostDirectory.replicasIn(disk, path.resolve(HostLayout.TRASH), group)) {
            if (DurableFiles.isDirectory(disk, entry)) { // a note's name could be that of another group's directory
                directories.add(entry);
            }
        }
        return directories;
    }

    /** Returns the cluster of a replica's directory; {@link ClusterId#UNKNOWN} if its identity cannot be read. */
    public static ClusterId clusterOf(Path replica) {
        try {
            return DataDirectory.identityIn(FileDisk.readOnly(), replica)
                    .map(Identity::cluster)
                    .orElse(ClusterId.UNKNOWN);
        } catch (StorageException e) {
            return ClusterId.UNKNOWN;
        }
    }

    /**
     * Locks a host, replays its journal once, and passes each group's name and current replica to the visitor.
     *
     * @param isInMemory whether the replay and the visitor's changes stay off the disk
     * @throws DataDirectoryInUseException if the host is running
     */
    public static void forEachReplica(Disk disk, Path path, boolean isInMemory, Visitor visitor) throws IOException {
        try (StoppedHost host = isInMemory
                ? StoppedHost.inMemory(disk, path, InMemoryNotices.TO_LOGGER)
                : StoppedHost.onDisk(disk, path)) {
            Map<String, ReplicaRecord> current = new LinkedHashMap<>();
            for (ReplicaRecord record : host.directory().records()) {
                if (wouldResume(disk, record, host.directory().pathOf(record))) {
                    current.put(record.group(), record);
                }
            }
            current.forEach((group, record) -> visitor.visit(
                    group,
                    ReplayedDirectory.of(host, record, isInMemory),
                    cluster -> isFenced(host.directory().fences(), record, cluster)));
        }
    }

    private static boolean isFenced(Fences fences, ReplicaRecord record, ClusterId cluster) {
        Standing standing = fences.standingOf(record).orElse(Standing.UNCONTESTED);
        return fences.ofHost().isPresent()
                || (standing.isFenced() && standing.cluster().equals(cluster));
    }

    /**
     * Verifies the catalog, the journal and every replica. This changes nothing, and also works on a read-only disk.
     *
     * @throws DataDirectoryInUseException if the host is running
     * @throws UnknownFormatException if the catalog or the journal has a newer format
     * @throws StorageException if the directory is not a host's
     */
    public static HostVerification verify(Path path) throws IOException {
        return verify(FileDisk.readOnly(), path);
    }

    /** Like {@link #verify(Path)}, on the given disk. */
    public static HostVerification verify(Disk disk, Path path) throws IOException {
        if (!HostDirectory.isHost(disk, path)) {
            throw new StorageException("There is no host's data in " + path
                    + ". Specify the data directory that the host was started with.");
        }
        Path catalog = path.resolve(HostLayout.CATALOG);
        List<Finding> inCatalog = new ArrayList<>();
        StoppedHost host;
        try {
            host = StoppedHost.inMemory(disk, path, new Warnings(catalog, inCatalog));
        } catch (DataDirectoryInUseException | UnknownFormatException e) {
            throw e;
        } catch (StorageException e) {
            return new HostVerification(
                    List.of(new SurveyedFile(path, 0, "host, which would not start", List.of(Finding.of(e, path)))),
                    List.of());
        }
        try (host) {
            List<HostVerification.Replica> replicas = new ArrayList<>();
            for (ReplicaRecord record : host.directory().records()) {
                Path directory = host.directory().pathOf(record);
                if (wouldResume(disk, record, directory)) {
                    replicas.add(new HostVerification.Replica(record.group(), directory, verify(disk, host, record)));
                }
            }
            Path journal = host.directory().journalPath();
            String records = host.directory().records().size() + " replica records";
            String writes = host.replayed().writes() + " writes to replay";
            return new HostVerification(
                    List.of(
                            new SurveyedFile(catalog, bytesIn(disk, catalog), records, inCatalog),
                            new SurveyedFile(
                                    journal,
                                    bytesIn(disk, journal),
                                    writes,
                                    host.replayed().findings())),
                    replicas);
        }
    }

    /** False for a replica that the host's next start would delete. */
    private static boolean wouldResume(Disk disk, ReplicaRecord record, Path directory) throws IOException {
        return record.state() == ReplicaRecord.State.ACTIVE
                || (record.state() == ReplicaRecord.State.CREATING
                        && (record.member() != null || DataDirectory.holdsMember(disk, directory)));
    }

    private static Verification verify(Disk disk, StoppedHost host, ReplicaRecord record) {
        Path directory = host.directory().pathOf(record);
        if (DataDirectory.hasCustomLog(host.directory().replicaDisk(), directory)) {
            Finding skipped = Finding.note(directory, 0, 0, "the log is in a custom log store, and was not checked.");
            return new Verification(
                    List.of(new SurveyedFile(directory, 0, "replica", List.of(skipped))),
                    new TrialStart(null, 0, 0, List.of(), List.of()));
        }
        try (OfflineDirectory replica = OfflineDirectory.open(disk, ReplayedDirectory.of(host, record, true))) {
            return replica.verify();
        } catch (IOException e) {
            return new Verification(List.of(), new TrialStart(Failures.messageOf(e), 0, 0, List.of(), List.of()));
        }
    }

    private static long bytesIn(Disk disk, Path directory) throws IOException {
        long bytes = 0;
        for (String name : disk.list(directory)) {
            if (!DurableFiles.isDirectory(disk, directory.resolve(name))) {
                bytes += DurableFiles.sizeOf(disk, directory.resolve(name));
            }
        }
        return bytes;
    }

    /** Turns the warnings about the catalog into findings. */
    private record Warnings(Path catalog, List<Finding> findings) implements Notices {
        @Override
        public void info(String message, @Nullable Object... arguments) {}

        @Override
        public void warn(String message, @Nullable Object... arguments) {
            String text = MessageFormatter.arrayFormat(message, arguments, null).getMessage();
            findings.add(Finding.damage(catalog, 0, 0, text));
        }
    }
}
