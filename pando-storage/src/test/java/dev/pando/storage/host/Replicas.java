package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Creates hosts' directories and replicas for tests. */
final class Replicas {
    static final Path HOST = Path.of("/host").toAbsolutePath(); // on Windows, with a drive
    static final MemberId HOST_ID = new MemberId(10, 11);

    private Replicas() {}

    static HostDirectory openHost(Disk disk, Path path) throws IOException {
        return HostDirectory.open(disk, path, () -> HOST_ID);
    }

    static LogOptions options() {
        return LogOptions.defaults().withFirstSegmentBytes(8 << 10).withRandom(new SplittableRandom(1));
    }

    static Identity identityFor(ReplicaRecord record) {
        return new Identity(
                new MemberId(1, record.number()),
                new ClusterId(2, 3),
                Identity.State.FOUNDING,
                "host:1",
                new Admission(List.of(), false, null));
    }

    /** Creates an active replica whose log has three entries. */
    static ReplicaRecord add(HostDirectory host, String group) throws IOException {
        ReplicaRecord created = host.create(group);
        Identity identity = identityFor(created);
        try (DataDirectory directory = DataDirectory.open(host.replicaDisk(), host.pathOf(created), options())) {
            directory.save(identity);
            directory
                    .openGroup(LogStoreContract.GROUP)
                    .write(List.of(
                            LogStoreContract.term(1, null),
                            LogStoreContract.append(LogStoreContract.entries(1, 3, 1, 10))));
        }
        ReplicaRecord active = created.withState(ReplicaRecord.State.ACTIVE).withMember(identity.member());
        host.save(active);
        return active;
    }

    /** Creates or replaces a file. */
    static void put(Disk disk, Path path, byte[] content) throws IOException {
        disk.createDirectories(path.getParent());
        disk.delete(path);
        try (Disk.File file = disk.create(path)) {
            file.write(ByteBuffer.wrap(content), 0);
        }
    }

    /** Returns all files in a form that can be compared. */
    static Map<Path, String> contents(MemoryDisk disk) {
        Map<Path, String> contents = new TreeMap<>();
        disk.files().forEach((path, bytes) -> contents.put(path, new String(bytes, StandardCharsets.ISO_8859_1)));
        return contents;
    }
}
