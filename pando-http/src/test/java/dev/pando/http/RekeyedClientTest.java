package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.recipes.LockHandle;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client's locks, waits and watches while its key changes. This module has both recipes and test certificates. */
@Tag("slow")
@Tag("real-clock")
final class RekeyedClientTest {
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final String GRANT = "grant cert:ann write *\n";
    private static final Duration LEASE = Duration.ofSeconds(9);
    private static final Duration LONG = Duration.ofHours(1);

    @TempDir
    private Path dir;

    @Test
    void clientOfAMemberKeepsItsLockWaitAndWatch() {
        try (Member member = withRecipes(serverOptions()).start("127.0.0.1:0");
                PandoClient client = connect(member.self().address())) {
            assertWorkOutlastsAChangeOfKey(client, (AccessControlled) member);
        }
    }

    @Test
    void clientOfAHostKeepsItsLockWaitAndWatch() {
        try (Host host = serverOptions().host("127.0.0.1:0", group -> withRecipes(Raft.options()));
                PandoClient client = connect(host.address())) {
            host.start("g");
            assertWorkOutlastsAChangeOfKey(client.group("g"), (AccessControlled) host);
        }
    }

    private void assertWorkOutlastsAChangeOfKey(PandoClient client, AccessControlled server) {
        ReplicatedMap map = ReplicatedMap.of(client, "map");
        ReplicatedLock locks = ReplicatedLock.of(client, "locks");
        CompletableFuture<?> watch = map.watch("k", 0).nextAsync();
        try (LockHandle held = locks.acquire("held", "me", LEASE, LONG).orElseThrow()) {
            // This lease is not renewed, so the wait for it outlasts the first lease of the held lock.
            locks.tryLock("taken", "other", LEASE.plusSeconds(1));
            CompletableFuture<Optional<LockHandle>> wait = locks.acquireAsync("taken", "me", LONG, LONG);

            changeKey(server.accessControl());

            wait.join().orElseThrow().close();
            assertThat(held.lost()).isNotDone();
        }
        map.put("k", new byte[1]);
        assertThat(watch).succeedsWithin(RealClock.TIMEOUT);
    }

    private void changeKey(AccessControl access) {
        String oldSerial =
                TestAuthority.read(dir.resolve("ann.crt")).getSerialNumber().toString(16);
        issueClient();
        TestAuthority.write(dir.resolve("access"), GRANT + "deny serial:" + oldSerial + " of cert:ann");
        access.refresh();
        access.refresh(); // new content counts once two reads agree
        assertThat(access.status().denials()).as("closed connections").isPositive();
    }

    private RaftOptions serverOptions() {
        return Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("data"))
                .accessFile(TestAuthority.write(dir.resolve("access"), GRANT))
                .tls(CA.member().in(dir, "server", CA));
    }

    private static RaftOptions withRecipes(RaftOptions options) {
        return ReplicatedLock.register(ReplicatedMap.register(options, "map"), "locks");
    }

    private TlsOptions issueClient() {
        return CA.clientNamed("CN=ann").in(dir, "ann", CA);
    }

    private PandoClient connect(String address) {
        return PandoClient.connect(List.of(address), RealClock.TIMEOUT, issueClient());
    }
}
