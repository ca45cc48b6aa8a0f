package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Data that was written under a higher maximum entry size stays usable under a lower one, over real sockets. */
@Tag("real-clock")
@Tag("slow")
final class EntryLimitTest {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final int LOW = 1_000;

    /** More than a frame holds under the default limit. */
    private static final int LARGE = 12 << 20;

    private static final MachineType<byte[], byte[]> CELL = new MachineType<>("cell", Codec.bytes(), Codec.bytes());

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path folder;

    /** Holds one value. A command replaces it, and returns the previous one. */
    private static final class Cell implements StateMachine<byte[], byte[]> {
        private byte[] value = {};

        @Override
        public byte[] apply(CommandContext context, byte[] command) {
            byte[] previous = value;
            value = command;
            return previous;
        }

        @Override
        public byte[] query(byte[] query) {
            return value;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(value);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = in.readAllBytes();
        }
    }

    private RaftOptions options(String directory, int maxEntryBytes) {
        return TestOptions.realClock()
                .dataDir(folder.resolve(directory))
                .segmentBytes(64 << 10)
                .maxEntryBytes(maxEntryBytes);
    }

    private long appendLargeEntry(String directory, int bytes) {
        try (Member member = options(directory, bytes).start(ANY_PORT)) {
            return member.log().append(new byte[bytes]).index();
        }
    }

    private Path backUp(String directory) throws IOException {
        Path backup = folder.resolve("backup");
        try (Member member = options(directory, LOW).resume(ANY_PORT);
                PandoClient client = PandoClient.connect(member.self().address());
                OutputStream file = Files.newOutputStream(backup)) {
            client.backup(file);
        }
        return backup;
    }

    private static void assertServesEntryButKeepsItsLimit(PandoClient client, long index, int bytes) {
        try (Listener tail = client.tail(index, true)) {
            assertThat(tail.next().payload().length).isEqualTo(bytes);
        }
        assertThatThrownBy(() -> client.append(new byte[LOW + 1])).isInstanceOf(EntryTooLargeException.class);
        assertThat(client.append(new byte[LOW]).index()).isGreaterThan(index);
        assertThat(client.maxEntryBytes()).isEqualTo(LOW);
    }

    @Test
    void memberWithALowerLimitReplicatesTheLargestPossibleEntryAndServesIt() {
        int bytes = 64 << 20;
        long index = appendLargeEntry("first", bytes);

        try (Member first = options("first", LOW).resume(ANY_PORT);
                Member second =
                        options("second", LOW).join(ANY_PORT, first.self().address());
                PandoClient client = PandoClient.connect(second.self().address())) {
            assertServesEntryButKeepsItsLimit(client, index, bytes);
        }
    }

    @Test
    void witnessAndReadReplicaWithALowerLimitReceiveALargeEntry() {
        try (Member first = options("first", LARGE).start(ANY_PORT);
                Member witness = options("witness", LOW)
                        .witness()
                        .join(ANY_PORT, first.self().address());
                Member replica = options("replica", LOW)
                        .readReplica()
                        .join(ANY_PORT, first.self().address())) {
            long index = first.log().append(new byte[LARGE]).index(); // commits only once the witness has it

            assertThat(witness.readiness().isReady()).isTrue();
            try (Listener listener = replica.log().listen(index)) {
                assertThat(listener.next().payload().length).isEqualTo(LARGE);
            }
        }
    }

    @Test
    void backupIsRestoredUnderALowerLimit() throws IOException {
        long index = appendLargeEntry("old", LARGE);
        Path backup = backUp("old");

        try (Member restored = options("new", LOW).restore(ANY_PORT, backup);
                PandoClient client = PandoClient.connect(restored.self().address())) {
            assertServesEntryButKeepsItsLimit(client, index, LARGE);
        }
    }

    @Test
    void hostRestoresABackupAboveTheGroupsLimit() throws IOException {
        long index = appendLargeEntry("old", LARGE);
        Path backup = backUp("old");

        try (Host host = host("host", ANY_PORT, LOW);
                PandoClient client = PandoClient.connect(host.address())) {
            client.groups().restore(Map.of("g", backup), 1, 0);

            assertServesEntryButKeepsItsLimit(client.group("g"), index, LARGE);
        }
    }

    private Host host(String directory, String address, int maxEntryBytes) {
        RaftOptions group = Raft.options().segmentBytes(64 << 10).maxEntryBytes(maxEntryBytes);
        return TestOptions.realClock().dataDir(folder.resolve(directory)).host(address, name -> group);
    }

    @Test
    void replicasOfOneGroupHaveDifferentLimitsOnTheirHosts() {
        try (Host low = host("low", ANY_PORT, LOW);
                Host high = host("high", ANY_PORT, LARGE);
                PandoClient client = PandoClient.connect(low.address())) {
            Member leader = low.start("g");
            Member follower = high.join("g", low.address());

            long index = follower.log().append(new byte[LARGE]).index();

            assertThat(leader.log().maxEntryBytes()).isEqualTo(LOW);
            try (Listener tail = client.group("g").tail(index, true)) {
                assertThat(tail.next().payload().length).isEqualTo(LARGE);
            }
        }
    }

    @Test
    void clientOfAGroupFollowsItsHostsRestart() {
        String address = ports.address();
        Host first = host("host", address, LOW);
        first.start("g");
        try (PandoClient client = PandoClient.connect(address)) {
            PandoClient group = client.group("g");
            try (first) {
                assertThatThrownBy(() -> group.append(new byte[LOW + 1])).isInstanceOf(EntryTooLargeException.class);
            }

            try (Host restarted = host("host", address, LARGE)) {
                assertThat(restarted.address()).isEqualTo(address);
                group.append(new byte[1]);
                assertThat(group.append(new byte[LARGE]).index()).isPositive();
                assertThat(group.maxEntryBytes()).isEqualTo(LARGE);
            }
        }
    }

    @Test
    void clientFollowsARaisedAndALoweredLimitAndStillGetsTheLargeValue() {
        String address = ports.address();
        Member first = options("only", LOW).machine(CELL, Cell::new).start(address);
        try (PandoClient client = PandoClient.connect(address)) {
            Machine<byte[], byte[]> cell = client.machine(CELL);
            try (first) {
                assertThatThrownBy(() -> cell.submit(new byte[LARGE])).isInstanceOf(EntryTooLargeException.class);
            }

            try (Member raised = options("only", LARGE).machine(CELL, Cell::new).resume(address)) {
                assertThat(cell.submit(new byte[LARGE])).isEmpty();
                assertThat(client.maxEntryBytes()).isEqualTo(raised.log().maxEntryBytes());
            }

            try (Member lowered = options("only", LOW).machine(CELL, Cell::new).resume(address)) {
                assertThat(cell.read(new byte[0]).length).isEqualTo(LARGE);
                assertThatThrownBy(() -> cell.submit(new byte[LOW + 1])).isInstanceOf(EntryTooLargeException.class);
                assertThat(cell.submit(new byte[1]).length).isEqualTo(LARGE);
                assertThat(client.maxEntryBytes()).isEqualTo(lowered.log().maxEntryBytes());
            }
        }
    }
}
