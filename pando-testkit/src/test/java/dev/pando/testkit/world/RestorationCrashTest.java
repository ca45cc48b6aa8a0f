package dev.pando.testkit.world;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.InvalidDataException;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.Snapshot;
import dev.pando.backup.BackupReader;
import dev.pando.backup.BackupWriter;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.bootstrap.BackupRestorer;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.store.LogOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a backup with a crash at each disk operation. A member starts only from a complete restore. */
@Tag("slow")
final class RestorationCrashTest {
    private static final long SNAPSHOT_INDEX = 40;

    /** Content format 2, no sessions, and the event "kept". */
    private static final byte[] SNAPSHOT_CONTENT = HexFormat.of().parseHex("020000000000000000046b657074ffffffff");

    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);
    private final SimulatedMachine machine = cluster.machine();

    /** Returns a backup with the entry "kept", either in its log or as the one event of its snapshot. */
    private BackupReader.Source backup(boolean withSnapshot) throws IOException {
        SimulatedMachine first = cluster.leader();
        cluster.await(SimulatedCluster.append(first, "kept"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ClusterId id = SimulatedCluster.member(first).status().cluster();
        BackupWriter writer;
        if (withSnapshot) {
            Configuration old = Configuration.of(new Server(new MemberId(1, 2), "old:1"));
            SnapshotPoint point = new SnapshotPoint(SNAPSHOT_INDEX, 3, 0, new ConfigurationAt(1, old), List.of());
            writer = new BackupWriter(out, id, point, new ByteArrayInputStream(SNAPSHOT_CONTENT));
            writer.write(
                    LogEntry.encode(0, SNAPSHOT_INDEX + 1, 3, 0, new Proposal(EntryKind.NOOP, 0, 0, 0, new byte[0])));
        } else {
            writer = new BackupWriter(out, id);
            for (Entry entry : cluster.readAll(first)) {
                writer.write(entry.encoded());
            }
        }
        writer.finish();
        return new BackupReader.Source() {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(out.toByteArray());
            }

            @Override
            public String name() {
                return "backup";
            }
        };
    }

    /** Returns whether the restore finished without a crash. */
    private boolean restore(BackupReader.Source backup, long advanceBy) {
        Path path = Path.of("/" + machine.host());
        LogOptions options = LogOptions.defaults().withSegmentBytes(64 << 10);
        try (DataDirectory directory = DataDirectory.open(machine.disk(), path, options)) {
            new BackupRestorer(directory, backup, ProtocolLevel.HIGHEST)
                    .advancing(
                            new Advance(advanceBy, 0),
                            toNodeOptions(Raft.options()),
                            new MachineDirectories(machine.disk(), null, path))
                    .run(new MemberId(7, 8), new ClusterId(9, 10), machine.address());
        } catch (IOException | RaftException e) {
            assertThat(machine.disk().isDead()).as(e.getMessage()).isTrue();
        }
        return !machine.disk().isDead();
    }

    /** Leaves the member running after a complete restore. */
    private void crashAtEveryStep(BackupReader.Source backup, long advanceBy) {
        int crashes = 0;
        int partialRestores = 0;
        while (true) {
            machine.disk().dieAtOperation(crashes + 1L);
            boolean isDone = restore(backup, advanceBy);
            machine.disk().crash(crashes);
            crashes++;
            RaftException rejection = machine.start(MemberBootstrap.Intent.RESUME, List.of());
            if (isDone) {
                assertThat(rejection).isNull();
                break;
            }
            if (rejection == null) { // the final disk operation took effect
                machine.kill();
            } else {
                assertThat(rejection).isInstanceOf(InvalidDataException.class);
                partialRestores += String.valueOf(rejection.getMessage()).contains("Restoring a backup into") ? 1 : 0;
            }
            machine.disk().wipe();
        }
        assertThat(crashes).isGreaterThan(15);
        assertThat(partialRestores).isGreaterThan(5);

        cluster.runUntil(machine::isReady, 10_000, "the member has resumed");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000_000})
    void aSnapshotIsRestoredCompletelyOrNotAtAll(long advanceBy) throws IOException {
        crashAtEveryStep(backup(true), advanceBy);

        assertThat(cluster.await(SimulatedCluster.append(machine, "after that")).index() - advanceBy)
                .isBetween(SNAPSHOT_INDEX + 2, SNAPSHOT_INDEX + 10);
        try (Snapshot snapshot =
                SimulatedCluster.member(machine).log().snapshot().orElseThrow()) {
            assertThat(snapshot.index()).isEqualTo(advanceBy == 0 ? SNAPSHOT_INDEX : SNAPSHOT_INDEX + 1 + advanceBy);
            List<String> events = new ArrayList<>();
            snapshot.forEach(event -> events.add(new String(event, UTF_8)));
            assertThat(events).containsExactly("kept");
        }
    }

    @Test
    void aLogIsRestoredCompletelyOrNotAtAll() throws IOException {
        crashAtEveryStep(backup(false), 0);

        cluster.await(SimulatedCluster.append(machine, "after that"));
        assertThat(cluster.readAll(machine).stream()
                        .filter(entry -> entry.kind() == Entry.Kind.DATA)
                        .map(entry -> new String(entry.payload(), UTF_8)))
                .containsExactly("kept", "after that");
        assertThat(SimulatedCluster.member(machine).roster().voters())
                .containsExactly(SimulatedCluster.member(machine).self());
    }
}
