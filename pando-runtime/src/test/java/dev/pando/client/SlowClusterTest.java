package dev.pando.client;

import static dev.pando.client.ClientWorld.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.Entry;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.admin.AdminOperation;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.request.ClientQuery;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.call.BufferedListener;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.status.PeerReport;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client of members that are slow to join, behind a slow link, or have a long election timeout, on virtual time. */
final class SlowClusterTest {
    private final ClientWorld world = new ClientWorld();

    /** Returns a client whose member responds only to pings. */
    private ClientEngine clientOfStalledMember(int electionTimeoutMs) {
        world.cluster.members().forEach(member -> member.stateElectionTimeout(electionTimeoutMs));
        ClientEngine client = world.connected(world.a);
        world.await(world.append(client, "first"));
        // The script swallows each packet for which it returns true.
        world.a.script((connection, packet) -> !(packet instanceof Packet.Status));
        return client;
    }

    /** Checks that the client stays with member a for this long, and completes the call soon afterwards. */
    private void assertFailsOverAfter(int seconds, ClientEngine client, CompletableFuture<?> call) {
        world.pass(seconds(seconds) - 1);
        assertThat(client.member()).isEqualTo(world.a.id());
        world.pass(seconds(9));
        assertThat(call).isCompleted();
    }

    @Test
    void connectWaitsForAMemberThatIsStillJoining() {
        world.a.reportCluster(ClusterId.UNKNOWN);
        CompletableFuture<FailoverConnection.Peer> connected =
                world.engine("a:1").connect(seconds(10));
        world.pass(seconds(5));

        world.a.reportCluster(world.cluster.id());

        assertThat(world.await(connected).id()).isEqualTo(world.a.id());
    }

    /** An election timeout that is unknown (0) or shorter than a second counts as one second. */
    @ParameterizedTest
    @CsvSource({"0, 5", "100, 5", "20000, 100"})
    void stalledAppendFailsOverAfterFiveElectionTimeouts(int electionTimeoutMs, int seconds) {
        ClientEngine client = clientOfStalledMember(electionTimeoutMs);

        assertFailsOverAfter(seconds, client, world.append(client, "second"));
    }

    @ParameterizedTest
    @CsvSource({"0, 3", "100, 3", "20000, 60"})
    void stalledQueryFailsOverAfterThreeElectionTimeouts(int electionTimeoutMs, int seconds) {
        ClientEngine client = clientOfStalledMember(electionTimeoutMs);

        assertFailsOverAfter(seconds, client, query(client, Long.MAX_VALUE));
    }

    /** Makes member a respond only to pings, with this report. */
    private void report(boolean isOwnRunning, boolean isThreadHeld) {
        PeerReport.Builder slow = new PeerReport.Builder()
                .set(PeerReport.QUERY_RUNNING, isOwnRunning)
                .set(PeerReport.QUERY_HOLDS_THREAD, isThreadHeld);
        world.a.script((connection, packet) -> !(packet instanceof Packet.Status ping)
                || connection.send(0, slow.addTo(world.a.status(ping.requestId()))));
    }

    private static CompletableFuture<QueryOutcome> query(ClientEngine client, long timeoutNanos) {
        MachineType<String, String> echo = new MachineType<>("echo", Codec.strings(), Codec.strings());
        return client.query(new ClientQuery(echo, new byte[1], false, Consistency.LINEARIZABLE, false, timeoutNanos));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientStaysWithTheMemberThatRunsItsQuery(boolean isThreadHeld) {
        ClientEngine client = clientOfStalledMember(0);
        report(/* isOwnRunning= */ true, isThreadHeld);
        CompletableFuture<?> read = query(client, Long.MAX_VALUE);
        CompletableFuture<?> append = world.append(client, "second");

        world.pass(seconds(100));

        assertThat(client.member()).isEqualTo(world.a.id());
        assertThat(world.a.receivedPackets(Packet.Query.class)).hasSize(1);

        report(/* isOwnRunning= */ false, /* isThreadHeld= */ false);
        world.pass(seconds(10));
        assertThat(read).isCompleted();
        assertThat(append).isCompleted();
    }

    @Test
    void clientLeavesAMemberThatAnotherCallersQueryHolds() {
        ClientEngine client = clientOfStalledMember(0);
        report(/* isOwnRunning= */ false, /* isThreadHeld= */ true);

        assertFailsOverAfter(3, client, query(client, Long.MAX_VALUE));
    }

    /** The timeout of 100 ms ends before the next regular ping. */
    @ParameterizedTest
    @CsvSource({
        "true, false, 30000, the caller's query was slow",
        "true, true, 100, the caller's query was slow",
        "false, true, 100, another query was slow"
    })
    void timeoutNamesASlowQuery(boolean isOwnRunning, boolean isThreadHeld, long timeoutMs, String reason) {
        ClientEngine client = clientOfStalledMember(0);
        report(isOwnRunning, isThreadHeld);

        assertThat(world.failure(query(client, timeoutMs * 1_000_000)))
                .isExactlyInstanceOf(NotDoneException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void timeoutNamesABacklog() {
        ClientEngine client = clientOfStalledMember(0);
        Packet.MachinesStatus behind = new Packet.MachinesStatus(1, 0, "");
        world.a.script((connection, packet) -> !(packet instanceof Packet.Status ping)
                || connection.send(0, world.a.status(ping.requestId()).withMachines(behind)));

        assertThat(world.failure(query(client, seconds(2))))
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("only up to entry 1 of " + world.cluster.lastIndex());
    }

    @Test
    void timeoutIgnoresAReportFromBeforeTheQuery() {
        ClientEngine client = clientOfStalledMember(0);
        report(/* isOwnRunning= */ true, /* isThreadHeld= */ true);
        world.pass(seconds(1) + 1_000_000);
        world.a.script((connection, packet) -> true);

        assertThat(world.failure(query(client, 100_000_000))).isInstanceOf(NoLeaderException.class);
    }

    @Test
    void adminOperationsAndDownloadsWaitForTenElectionTimeouts() {
        ClientEngine client = clientOfStalledMember(20_000);
        CompletableFuture<?> transfer = client.runAdmin(AdminOperation.transfer(null));
        CompletableFuture<?> leave = client.leave();
        CompletableFuture<?> download = client.export().call(id -> new Packet.ExportOpen(id, true), 0);

        // Ten election timeouts are 200 s.
        world.pass(seconds(199));

        assertThat(List.of(transfer, leave, download)).noneMatch(CompletableFuture::isDone);
        assertThat(world.failure(transfer))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("200 s");
        assertThat(world.failure(leave))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("200 s");
        assertThat(world.failure(download))
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("200 s");
    }

    /** Returns a client of member a, whose link needs ten election timeouts for the largest entry. */
    private ClientEngine clientBehindASlowLink() {
        world.a.stateElectionTimeout(400);
        ClientEngine client = world.connected(world.a);
        long bytesPerSecond = FakeMember.MAX_ENTRY_BYTES / 4; // 4 s for the largest entry
        world.network.bandwidth("client", "a", bytesPerSecond);
        world.network.bandwidth("a", "client", bytesPerSecond);
        return client;
    }

    @Test
    void aSlowUploadStaysOnItsConnection() {
        ClientEngine client = clientBehindASlowLink();

        long index = world.index(world.append(client, new byte[FakeMember.MAX_ENTRY_BYTES]));

        assertThat(index).isEqualTo(2);
        assertThat(world.cluster.members()).extracting(FakeMember::handshakes).containsExactly(1L, 0L, 0L);
    }

    @Test
    void aSlowDownloadStaysOnItsConnection() {
        world.cluster.addData(1, FakeMember.MAX_ENTRY_BYTES);
        BufferedListener tail = clientBehindASlowLink().tail(1, /* follow= */ true);

        world.pass(seconds(5));

        assertThat(tail.poll(Duration.ZERO).map(Entry::index)).contains(1L);
        // One handshake is the client's, and one is for the tail's own connection.
        assertThat(world.cluster.members()).extracting(FakeMember::handshakes).containsExactly(2L, 0L, 0L);
    }
}
