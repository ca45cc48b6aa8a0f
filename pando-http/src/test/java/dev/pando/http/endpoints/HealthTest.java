package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.StateMachine;
import dev.pando.Status;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.testsupport.RealClock;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The probes of real members. */
@Tag("real-clock")
@Tag("extended")
class HealthTest {
    private static final MachineType<byte[], Long> TYPE = new MachineType<>("gated", Codec.bytes(), Codec.longs());

    private final CompletableFuture<Void> mayRestore = new CompletableFuture<>();

    @TempDir
    Path dir;

    /** Restores only when the test allows it. */
    private final class Gated implements StateMachine<byte[], Long> {
        @Override
        public Long apply(CommandContext context, byte[] command) {
            return 0L;
        }

        @Override
        public Long query(byte[] query) {
            return 0L;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {
            mayRestore.join();
        }
    }

    private static void await(Member member, MemberEvent.Kind kind) {
        await(member, event -> event.kind() == kind);
    }

    /** Waits for a loss of the quorum. Ignores a loss that a stall has caused earlier, and that has ended. */
    private static void awaitUnavailable(Member member) {
        long lastRecovery = member.status().events().stream()
                .filter(event -> event.kind() == MemberEvent.Kind.AVAILABLE)
                .mapToLong(MemberEvent::number)
                .max()
                .orElse(0);
        await(member, event -> event.kind() == MemberEvent.Kind.UNAVAILABLE && event.number() > lastRecovery);
    }

    private static void await(Member member, Predicate<MemberEvent> isAwaited) {
        CompletableFuture<Void> seen = new CompletableFuture<>();
        Member.Subscription events = member.onEvent(event -> {
            if (isAwaited.test(event)) {
                seen.complete(null);
            }
        });
        seen.join();
        events.close();
    }

    private static List<String> problem(Client client) {
        Client.Response response = client.get("/health/ready");
        assertThat(response.status()).isEqualTo(503);
        return List.of(
                response.json().get("type").asText(),
                response.json().get("detail").asText());
    }

    @Test
    void aRestoringMemberIsLiveButNotReady() {
        RaftOptions options = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir)
                .machine(TYPE, Gated::new)
                .compaction(CompactionPolicy.bySize(1_000));
        String address;
        try (Member member = options.start(":0")) {
            address = member.self().address();
            member.machine(TYPE).submit(new byte[2_000]);
            await(member, MemberEvent.Kind.SNAPSHOT_TAKEN);
        }
        try (Member member = options.resume(address);
                HttpServer server = HttpServer.start(member, ":0")) {
            Client client = new Client(server);
            try {
                await(member, MemberEvent.Kind.LEADER);
                member.clusterStatus().join(); // the node has published the election by now

                assertThat(client.get("/health/live").status()).isEqualTo(200);
                assertThat(problem(client))
                        .containsExactly(
                                "/problems/not-ready", "This member is restoring its state machines. See /status.");
            } finally {
                mayRestore.complete(null);
            }
            member.machine(TYPE).submit(new byte[1]);

            assertThat(client.get("/health/ready").status()).isEqualTo(200);
        }
    }

    @Test
    void aMemberWithoutAQuorumIsLiveButNotReady() {
        try (Member member = Raft.options()
                        .segmentBytes(256 << 10)
                        .dataDir(dir.resolve("1"))
                        .start(":0");
                HttpServer server = HttpServer.start(member, ":0")) {
            Raft.options()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .join(":0", List.of(member.self().address()))
                    .close();
            awaitUnavailable(member);
            Client client = new Client(server);

            assertThat(client.get("/health/live").status()).isEqualTo(200);
            assertThat(problem(client))
                    .containsExactly(
                            "/problems/no-leader", "This member cannot reach a leader that has a quorum. See /status.");
        }
    }

    @Test
    void aLeaderThatClosesCausesNoOutageAndIsNoLongerReady() {
        RaftOptions options = Raft.options().segmentBytes(256 << 10).electionTimeout(RealClock.ELECTION_TIMEOUT);
        Member leader = options.dataDir(dir.resolve("1")).start(":0");
        List<String> via = List.of(leader.self().address());
        try (leader;
                Member second = options.dataDir(dir.resolve("2")).join(":0", via);
                Member third = options.dataDir(dir.resolve("3")).join(":0", via)) {
            leader.close();
            second.log().append(new byte[1]);

            assertThat(leader.readiness()).isEqualTo(new Readiness(Readiness.State.STOPPED, "The member is closed."));
            assertThat(List.of(leader, second, third))
                    .map(Member::status)
                    .flatMap(Status::events)
                    .noneMatch(event -> event.kind() == MemberEvent.Kind.UNAVAILABLE);
        }
    }

    @Test
    void probesSendNoRequestToTheLeader() {
        AtomicInteger requests = new AtomicInteger();
        try (Member member = Raft.options().ephemeral().start(":0");
                HttpServer server = HttpServer.start(counting(member, requests), ":0")) {
            assertThat(new Client(server).get("/health/ready").status()).isEqualTo(200);
            assertThat(requests).hasValue(0);
        }
    }

    @ParameterizedTest
    @EnumSource(value = Readiness.State.class, names = "READY", mode = EnumSource.Mode.EXCLUDE)
    void aProbeNeverQuotesTheReason(Readiness.State state) {
        Readiness readiness = new Readiness(state, "The card 4000 1234 is invalid.");
        try (Member member = Raft.options().ephemeral().start(":0");
                HttpServer server =
                        HttpServer.options().token("0123456789abcdef").start(reporting(member, readiness), ":0")) {
            Client.Response probe = new Client(server).get("/health/ready");

            assertThat(probe.status()).isEqualTo(503);
            assertThat(probe.text()).contains(readiness.summary()).doesNotContain("4000 1234");
        }
    }

    private static Member reporting(Member member, Readiness readiness) {
        return (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (proxy, method, arguments) ->
                        method.getName().equals("readiness") ? readiness : method.invoke(member, arguments));
    }

    /** Returns a wrapper that counts the requests for the leader's status. */
    private static Member counting(Member member, AtomicInteger requests) {
        return (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(), new Class<?>[] {Member.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("clusterStatus")) {
                        requests.incrementAndGet();
                    }
                    return method.invoke(member, arguments);
                });
    }
}
