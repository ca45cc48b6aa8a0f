package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.client.hosts.HostRequests;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two teams on one fleet of real hosts, each with grants on its own groups only. */
@Tag("real-clock")
@Tag("slow")
final class FleetAccessTest {
    private static final long CREATION_OF_B1 = 1;
    private static final long CREATION_OF_A1 = 2;

    /** A policy in which team A has no role on its groups. */
    private static final String WITHOUT_A = """
            grant cert:ops admin *
            grant cert:b admin b-*/*
            grant cert:a monitor unused/*
            """;

    private static final String POLICY = WITHOUT_A + "grant cert:a admin a-*/*\n";

    @TempDir
    private Path folder;

    private GuardedServers servers;
    private List<Host> hosts;
    private String firstHost;
    private Groups ops;
    private PandoClient teamA;

    /** Creates one group for each team. The fleet numbers these operations from 1. */
    @BeforeEach
    void start() {
        servers = new GuardedServers(folder);
        hosts = List.of(servers.host(POLICY), servers.host(POLICY));
        firstHost = hosts.get(0).address();
        ops = servers.connect("ops", hosts).groups();
        ops.create(List.of("b-1"), 2);
        teamA = servers.connect("a", hosts);
        teamA.groups().create(List.of("a-1"), 2);
    }

    @AfterEach
    void close() {
        servers.close();
    }

    private static void assertDenied(ThrowingCallable call, String text) {
        assertThatThrownBy(call).isInstanceOf(AccessDeniedException.class).hasMessageContaining(text);
    }

    private static void assertDenied(CompletableFuture<?> call) {
        assertThatThrownBy(call::join).hasCauseInstanceOf(AccessDeniedException.class);
    }

    private Path backUp() throws IOException {
        Path file = folder.resolve("a.backup");
        try (PandoClient group = teamA.group("a-1");
                OutputStream out = Files.newOutputStream(file)) {
            assertThat(group.machine(WordCount.TYPE).submit("word")).isEqualTo(1);
            group.backup(out);
        }
        return file;
    }

    @Test
    void aTeamManagesItsOwnGroupsWithoutAnyDenial() throws IOException {
        Groups groups = teamA.groups();
        ops.restore(Map.of("a-2", backUp()), 1, 0);

        assertThat(groups.ensure(List.of("a-1", "a-2"), 2)).containsExactly("a-2");
        assertThat(teamA.group("a-2").machine(WordCount.TYPE).submit("word")).isEqualTo(2);
        groups.resume("a-2", firstHost);
        assertThat(groups.cancel(CREATION_OF_A1)).isFalse();
        assertThat(groups.delete(List.of("a-1", "a-2"))).containsExactly("a-1", "a-2");
        assertThat(hosts)
                .allSatisfy(host -> assertThat(host.status().access().denials()).isZero());
    }

    @Test
    void listingsShowOnlyTheCallersGroupsAndSaySo() {
        GroupListing listing = teamA.groups().list();
        HostRequests teamB = servers.requests("b");

        assertThat(listing.groups()).extracting(GroupListing.Group::name).containsExactly("a-1");
        assertThat(teamA.groups().operations())
                .extracting(Fleet.Operation::subject)
                .containsExactly("a-1");
        assertThat(teamB.call(firstHost, new Request.Read("", 1)).join().groups())
                .extracting(GroupRecord::name)
                .containsExactly("b-1");
        assertThat(teamB.call(firstHost, new Request.Inspect(List.of(), ""))
                        .join()
                        .page()
                        .replicas())
                .extracting(HostPacket.Replica::group)
                .containsExactly("b-1");
        assertDenied(listing::requireComplete, "'monitor' on */*");
        assertThat(ops.list().isFiltered()).isFalse();
    }

    @Test
    void callsOnAnotherTeamsGroupFailWithTheMissingRole() {
        assertDenied(() -> teamA.group("b-1"), "'monitor' on b-1/");
        assertDenied(() -> teamA.group("b-absent"), "'monitor' on b-absent/");
        assertDenied(() -> teamA.groups().delete(List.of("a-1", "b-1")), "'admin' on b-1/*");
        assertDenied(() -> teamA.groups().replace("b-1", firstHost), "on b-1/");
        assertDenied(() -> teamA.groups().follow(CREATION_OF_B1), "'monitor' on */");
        assertDenied(() -> teamA.groups().cancel(CREATION_OF_B1), "'admin' on */*");
        assertDenied(() -> servers.connect("none", hosts).groups().list(), "cert:none lacks the role 'monitor'");
        assertThat(ops.list().groups()).hasSize(2);
    }

    @Test
    void aReplicaThatOneHostsPolicyHidesDoesNotCountAsMissing() {
        for (Host strict : hosts) {
            servers.setPolicy(strict, WITHOUT_A);

            assertThat(teamA.groups().list().groups())
                    .flatExtracting(GroupListing.Group::replicas)
                    .noneMatch(replica -> replica.state().equals("missing"));
            servers.setPolicy(strict, POLICY);
        }
    }

    @Test
    void aHostThatDeniesTheCallerIsNotGivenUp() {
        servers.setPolicy(hosts.get(1), "grant cert:b admin b-*/*");

        assertDenied(() -> ops.removeHost(hosts.get(1).address()), "cert:ops");
        assertDenied(ops::rebuildFleet, "cert:ops");
    }

    @Test
    void aGroupsClientFailsWhileItsGrantIsWithdrawnAndThenWorksAgain() {
        Machine<String, Long> open = teamA.group("a-1").machine(WordCount.TYPE);
        assertThat(open.read("word")).isZero();

        hosts.forEach(host -> servers.setPolicy(host, WITHOUT_A));
        Machine<String, Long> lazy = teamA.lazyGroup("a-1").machine(WordCount.TYPE);
        assertDenied(() -> open.read("word"), "cert:a");
        assertDenied(() -> lazy.submit("word"), "cert:a");
        assertDenied(() -> teamA.groups().follow(CREATION_OF_A1), "cert:a");

        hosts.forEach(host -> servers.setPolicy(host, POLICY));
        assertThat(open.submit("word")).isEqualTo(1);
        assertThat(lazy.submit("word")).isEqualTo(2);
    }

    @Test
    void aTeamCanRestoreNeitherItsBackupNorAnOperatorsUpload() throws IOException {
        long uploadId = 5;
        Path backup = backUp();
        HostPacket.Upload upload = new HostPacket.Upload(uploadId, 0, ByteBuffer.wrap(Files.readAllBytes(backup)));
        HostRequests teamB = servers.requests("b");
        servers.requests("ops").upload(firstHost, upload).join();

        assertDenied(() -> teamA.groups().restore(Map.of("a-2", backup), 1, 0), "lacks the role 'admin' on */*");
        assertDenied(teamB.operate(
                firstHost, new Operate(uploadId, Operation.RESTORE, "b-2", ClusterId.UNKNOWN, null, List.of())));
        Goal restore = Goal.restore(Map.of("b-2", new Goal.Upload(uploadId, List.of(firstHost), 0)), 1);
        assertDenied(teamB.call(firstHost, new Request.Commit(new Command.Submit(-5, restore))));
    }

    @Test
    void aTeamCannotUseAnotherTeamsIdsOrMakeAHostDialOutsideItsFleet() {
        ClusterId ofA = teamA.group("a-1").status().cluster();
        List<String> outside = List.of(servers.host(POLICY).address());
        HostRequests teamB = servers.requests("b");
        servers.requests("a")
                .operate(firstHost, new Operate(1, Operation.RESUME, "a-1", ofA, null, List.of()))
                .join();

        // Team B reuses the id of team A's request, and must not receive that request's result.
        Operate sameId = new Operate(1, Operation.LEAD, "b-2", ClusterId.UNKNOWN, null, List.of());
        assertThatThrownBy(teamB.operate(firstHost, sameId)::join).hasCauseInstanceOf(UnknownGroupException.class);
        assertDenied(teamB.call(firstHost, new Request.Commit(new Command.Assign("b-2", ofA, Set.of()))));
        assertDenied(teamB.operate(firstHost, new Operate(2, Operation.JOIN, "b-2", ClusterId.UNKNOWN, null, outside)));
    }

    @Test
    void aClientCannotPassAsAHost() {
        Hello marked = Hello.client(HostRequests.FROM_HOST);
        Transport admin = servers.channels("a", Multiplexer.ADMIN);
        HostPacket request = new HostPacket.FleetMessage(new Request.Find("b-1").encode());

        Object response = GuardedServers.exchange(admin, firstHost, marked, any -> true, request);

        assertThat(((HostPacket.Operated) response).exception()).isEqualTo(AccessDeniedException.class.getName());
    }

    @Test
    void aMonitorsListingOmitsTheCauseOfAHalt() {
        teamA.groups().create(List.of("a-2"), 1);
        Machine<String, Long> words = teamA.group("a-2").machine(WordCount.TYPE);
        assertThatThrownBy(() -> words.submit("?secret")).isInstanceOf(MachineHaltedException.class);
        hosts.forEach(host -> servers.setPolicy(host, WITHOUT_A + "grant cert:a monitor *"));

        assertThat(ops.list().toString()).contains("secret");
        assertThat(teamA.groups().list().toString()).contains("halted").doesNotContain("secret");
    }

    @Test
    void aDeniedRetryOfAnOperationHasAnUnknownOutcome() {
        Host host = hosts.get(0);
        HostRequests requests = servers.requestsLosingAResponse("a", () -> servers.setPolicy(host, WITHOUT_A));
        ClusterId cluster = teamA.group("a-1").status().cluster();
        Operate resume = new Operate(1, Operation.RESUME, "a-1", cluster, null, List.of());

        assertThatThrownBy(requests.operate(firstHost, resume)::join)
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasRootCauseInstanceOf(AccessDeniedException.class);
        assertDenied(requests.operate(firstHost, resume));
    }
}
