package dev.pando.storage.host;

import static dev.pando.storage.testing.LogStoreContract.GROUP;

import dev.pando.core.Ready;
import dev.pando.core.membership.ClusterId;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.host.ReplicaRecord.State;
import dev.pando.storage.journal.JournaledDisk;
import dev.pando.storage.journal.TestHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A replica of a {@link TestHost}, which is created and written as the runtime does it. */
final class RunningReplica implements AutoCloseable {
    static final FleetMembership FLEET = new FleetMembership(new ClusterId(4, 5), "host:1", List.of(), "");

    final ReplicaRecord record;
    final Path path;
    final DataDirectory directory;
    final LogStore store;

    private final TestHost host;
    private final JournaledDisk disk;

    RunningReplica(TestHost host, ReplicaRecord record) throws IOException {
        this.host = host;
        this.record = record;
        this.path = host.directory.pathOf(record);
        this.disk = host.journal.disk(record);
        this.directory = DataDirectory.open(disk, path, Replicas.options().withFirstSegmentBytes(64 << 10));
        if (directory.identity().isEmpty()) {
            directory.save(Replicas.identityFor(record));
        }
        this.store = directory.openGroup(GROUP);
    }

    static RunningReplica createPacked(TestHost host, String group) throws IOException {
        host.directory.saveFleet(FLEET);
        return new RunningReplica(host, host.directory.createPacked(group));
    }

    ReplicaRecord activate() throws IOException {
        ReplicaRecord active = record.withState(State.ACTIVE).withMember(Replicas.identityFor(record).member());
        host.directory.save(active);
        return active;
    }

    /** Returns when the write is durable in the journal. */
    void write(Ready.Persist persist) throws IOException {
        List<Optional<IOException>> outcome = new ArrayList<>();
        disk.defer(
                () -> store.write(List.of(persist)),
                host.loop::add,
                () -> outcome.add(Optional.empty()),
                failure -> outcome.add(Optional.of(failure)));
        host.commit();
        if (outcome.get(0).isPresent()) {
            throw outcome.get(0).get();
        }
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
