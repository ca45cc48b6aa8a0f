package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.MemberEvent;
import dev.pando.NoLeaderException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.client.tail.ExportConnection;
import dev.pando.client.tail.ExportConnection.Response;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a member keeps for a backup, when it gives that up, and what a client gets if the snapshot is corrupt. */
@Tag("extended")
final class BackupServingTest {
    private static final int ENTRY_BYTES = 20_000;
    private static final long MINUTE_MS = 60_000;
    private static final RaftOptions OPTIONS =
            Raft.options().segmentBytes(16 << 10).electionTimeout(Duration.ofSeconds(5));

    private final byte[] state = new byte[300_000];
    private SimulatedCluster cluster;
    private SimulatedMachine serving;
    private SimulatedMachine client;
    private ExportConnection export;

    private void start(int members, RaftOptions options) {
        new Random(1).nextBytes(state);
        cluster = SimulatedCluster.of(members, 1, options);
        serving = cluster.leader();
        writeAndCompact();
        startClient();
    }

    private void startClient() {
        client = cluster.machine();
        client.startClient((loop, transport) -> export = new ExportConnection(
                loop,
                transport,
                new SplittableRandom(1),
                new KnownAddresses(List.of(serving.address())),
                serving::address,
                closed -> {}));
    }

    private long writeAndCompact() {
        long last = 0;
        for (int i = 0; i < 5; i++) {
            last = cluster.await(member(serving).log().appendAsync(new byte[ENTRY_BYTES]))
                    .index();
        }
        cluster.await(member(serving).log().compactAsync(last, List.of(state)));
        return last;
    }

    private CompletableFuture<Response> open(boolean forBackup) {
        return export.call(id -> new Packet.ExportOpen(id, forBackup), 0);
    }

    /** Opens a backup and replaces its snapshot twice. Returns the index of the backup's snapshot. */
    private long openAndFallBehind() {
        Packet.ExportOpened opened =
                (Packet.ExportOpened) cluster.await(open(true)).packet();
        writeAndCompact();
        writeAndCompact();
        assertThat(firstIndex()).isLessThanOrEqualTo(opened.point().index() + 1);
        assertThat(snapshotFiles()).hasSize(2);
        return opened.point().index();
    }

    private long firstIndex() {
        cluster.runFor(2_000); // until compaction has run and the status is refreshed
        return member(serving).status().vitals().storage().firstIndex();
    }

    private List<Path> snapshotFiles() {
        return serving.disk().files().keySet().stream()
                .filter(file -> file.toString().endsWith(".snapshot"))
                .toList();
    }

    private void assertNothingIsKept(long backupIndex) {
        assertThat(firstIndex()).isGreaterThan(backupIndex + 5);
        assertThat(snapshotFiles()).hasSize(1);
    }

    @Test
    void compactionResumesWhenTheBackupEnds() {
        start(1, OPTIONS);
        long index = openAndFallBehind();

        export.close();

        assertNothingIsKept(index);
    }

    @Test
    void compactionResumesWhenTheClientDies() {
        start(1, OPTIONS);
        long index = openAndFallBehind();

        client.crash();
        cluster.network().breakConnections(client.host(), serving.host());

        assertNothingIsKept(index);
    }

    @Test
    void compactionFollowsTheBackup() {
        start(1, OPTIONS);
        long index = openAndFallBehind();

        cluster.await(export.call(id -> new Packet.ExportEntries(id, index + 6, index + 6), 0));

        assertThat(firstIndex()).isBetween(index + 2, index + 6);
    }

    @Test
    void aConnectionKeepsOneSnapshotOpenAndAReplayKeepsNoEntries() {
        start(1, OPTIONS);
        long last = 0;
        for (int i = 0; i < 4; i++) {
            cluster.await(open(false));
            last = writeAndCompact();
        }

        assertThat(firstIndex()).isGreaterThan(last - 2);
        assertThat(snapshotFiles()).hasSize(2);
    }

    @Test
    void aStalledBackupLosesItsEntriesOnlyAfterTenMinutesAndBeyondTheLimit() {
        start(1, OPTIONS.catchUpLogBytes(15L * ENTRY_BYTES));
        long index = openAndFallBehind();
        cluster.runFor(11 * MINUTE_MS);
        assertThat(firstIndex()).isLessThanOrEqualTo(index + 1);

        cluster.await(export.call(Packet.ExportRead::new, 1));
        writeAndCompact();
        writeAndCompact();
        cluster.runFor(9 * MINUTE_MS);
        assertThat(firstIndex()).isLessThanOrEqualTo(index + 1);

        cluster.runFor(MINUTE_MS);
        Response response = cluster.await(export.call(id -> new Packet.ExportEntries(id, index + 1, index + 1), 0));
        assertThat(response.packet()).isInstanceOf(Packet.Compacted.class);
    }

    @Test
    void aFullDiskTakesBackTheEntriesAndTheObsoleteSnapshot() {
        start(1, OPTIONS);
        long index = openAndFallBehind();

        serving.disk().setCapacity(serving.disk().used());
        cluster.await(member(serving).log().appendAsync(new byte[3 * ENTRY_BYTES]));

        assertNothingIsKept(index);
    }

    @Test
    void aReplayDoesNotKeepADiskFull() {
        start(1, OPTIONS);
        cluster.await(open(false));
        writeAndCompact();

        serving.disk().setCapacity(serving.disk().used());
        cluster.await(member(serving).log().appendAsync(new byte[5 * ENTRY_BYTES]));

        assertThat(cluster.await(export.call(Packet.ExportRead::new, 1)).packet())
                .as("a chunk of the obsolete snapshot")
                .isNull();
    }

    /** Corrupts the snapshot, and has a download find that out. */
    private void readCorruptSnapshot() throws IOException {
        serving.disk().flip(snapshotFiles().get(0), state.length / 2, 1);
        cluster.await(open(true));
        assertThat(cluster.await(export.call(Packet.ExportRead::new, 1)).packet())
                .as("a corrupt chunk")
                .isNull();
    }

    @Test
    void aCorruptSnapshotThatNoMemberCanReplaceFailsTheBackupAtItsTimeout() throws IOException {
        start(1, OPTIONS);
        readCorruptSnapshot();

        CompletableFuture<Response> again = open(true);
        cluster.runUntil(again::isDone, 52_000, "the backup has timed out");

        assertThat(cluster.failureOf(again))
                .isInstanceOf(NoLeaderException.class)
                .hasMessage("No member sent its snapshot or entries for 50 s. The member at " + serving.address()
                        + " could not serve the request. Its snapshot is corrupt.");
    }

    @Test
    void anotherMemberServesInPlaceOfACorruptSnapshotAndTheLeaderStays() throws IOException {
        start(3, OPTIONS);
        readCorruptSnapshot();
        export.close();
        startClient();

        Response response = cluster.await(open(true));
        cluster.runFor(2_000);

        assertThat(response.packet()).isInstanceOf(Packet.ExportOpened.class);
        assertThat(response.peer().address()).isNotEqualTo(serving.address());
        assertThat(member(serving).status().events()).anyMatch(event -> event.kind() == MemberEvent.Kind.DAMAGED);
        assertThat(cluster.leader()).isEqualTo(serving);
    }
}
