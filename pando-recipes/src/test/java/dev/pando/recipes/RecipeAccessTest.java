package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.AccessDeniedException;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Usage;
import dev.pando.recipes.quota.QuotaChange;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The roles that the recipes need, and the withdrawal of those roles by a change of the access file.
 *
 * <p>A grant is a role and a resource. The resource is {@code *} for everything, or a group and a state machine with a
 * slash between them. The client is anonymous, and calls through the member itself are not checked. A test named
 * "unlike" another system guards against the bug with that number in that system.
 */
@Tag("real-clock")
@Tag("slow")
final class RecipeAccessTest {
    private static final byte[] VALUE = {1};
    private static final Duration LONG = Duration.ofHours(1);

    @TempDir
    private Path dir;

    private Member member;
    private PandoClient client;

    /** Replaces the access file with one grant. A running member reloads the file by itself. */
    private Path grant(String roleAndResource) throws IOException {
        return Files.writeString(dir.resolve("access"), "grant anonymous " + roleAndResource);
    }

    private void start(String roleAndResource) throws IOException {
        RaftOptions options = Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve("data"))
                .accessFile(grant(roleAndResource));
        member = withRecipes(options).start("127.0.0.1:0");
        client = PandoClient.connect(member.self().address());
    }

    private static RaftOptions withRecipes(RaftOptions options) {
        RaftOptions withMaps = ReplicatedMap.register(ReplicatedMap.register(options, "a"), "b");
        return ReplicatedQueue.register(ReplicatedLock.register(withMaps, "locks"), "queue");
    }

    @AfterEach
    void close() {
        client.close();
        member.close();
    }

    private static void assertNeeds(String role, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(AccessDeniedException.class).hasMessageContaining("'" + role + "'");
    }

    private static void assertEndsWithDenial(CompletableFuture<?> call) {
        assertThatThrownBy(() -> call.get(RealClock.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasCauseInstanceOf(AccessDeniedException.class);
    }

    @Test
    void limitsNeedAdmin() throws IOException {
        start("write *");

        assertNeeds("admin", () -> ReplicatedMap.of(client, "a").quota().set(1));
        assertNeeds("admin", () -> ReplicatedLock.of(client, "locks").quota().reset());
        assertNeeds("admin", () -> ReplicatedQueue.of(client, "queue").quota().set(1));
        assertNeeds("admin", () -> ReplicatedQueue.of(client, "queue").limitDeliveries(1));
    }

    @Test
    void administratorOfARecipeLimitsDeliveriesButChangesNoQuota() throws IOException {
        start("admin */locks\ngrant anonymous admin */a\ngrant anonymous admin */queue");
        ReplicatedQueue queue = ReplicatedQueue.of(client, "queue");
        Quota ofMap = ReplicatedMap.of(client, "a").quota();
        Quota ofLocks = ReplicatedLock.of(client, "locks").quota();

        for (Quota quota : List.of(ofMap, ofLocks, queue.quota())) {
            assertNeeds("admin", () -> quota.set(Usage.UNLIMITED));
            assertNeeds("admin", quota::reset);
            assertEndsWithDenial(quota.setDefaultAsync(1L << 40));
        }
        queue.limitDeliveries(1);
    }

    @Test
    void quotaChangeInATransactionQueryOrRawEntryHasNoEffect() throws IOException {
        start("write *\ngrant anonymous admin */a");
        MapCommand change = new MapCommand.SetQuota(new QuotaChange(/* isDefault= */ true, /* bytes= */ 1));
        MapCommand transaction = new MapCommand.Transaction(List.of(), List.of(change), /* fingerprint= */ 0);
        var machine = client.machine(ReplicatedMap.type("a"));

        assertThatThrownBy(() -> machine.submit(transaction)).isInstanceOf(RuntimeException.class);
        machine.read(change);
        assertThatThrownBy(() -> client.append(MapCommand.CODEC.encode(change)))
                .hasMessageContaining("Submit a command");

        ReplicatedMap.of(client, "a").put("k", new byte[100]);
    }

    @Test
    void quotaChangeThroughAWitnessIsDenied() throws IOException {
        start("admin */a");
        RaftOptions options = Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(64 << 10)
                .accessFile(dir.resolve("access"));
        List<String> via = List.of(member.self().address());
        try (Member second = withRecipes(options).dataDir(dir.resolve("second")).join("127.0.0.1:0", via);
                Member witness =
                        options.witness().dataDir(dir.resolve("witness")).join("127.0.0.1:0", via);
                PandoClient indirect = PandoClient.connect(witness.self().address())) {
            assertEndsWithDenial(ReplicatedMap.of(indirect, "a").quota().setDefaultAsync(1));

            ReplicatedMap.of(second, "a").put("k", new byte[100]);
        }
    }

    @Test
    void quotaChangesAmongPipelinedWritesFailAlone() throws IOException {
        start("admin */a");
        ReplicatedMap map = ReplicatedMap.of(client, "a");
        List<CompletableFuture<?>> writes = new ArrayList<>();
        List<CompletableFuture<?>> changes = new ArrayList<>();

        for (int i = 0; i < 20; i++) {
            writes.add(map.putAsync("k" + i, VALUE));
            changes.add(map.quota().setAsync(i));
        }

        changes.forEach(RecipeAccessTest::assertEndsWithDenial);
        writes.forEach(write -> assertThat(write).succeedsWithin(RealClock.TIMEOUT));
    }

    @Test
    void readerCanPersistAHistoryButCannotWriteOrWaitForALock() throws IOException {
        start("read *");

        assertThat(ReplicatedMap.of(client, "a").reader().persistHistory()).succeedsWithin(RealClock.TIMEOUT);
        assertThat(ReplicatedLock.of(client, "locks").holder("x")).isEmpty();
        assertNeeds("write", () -> ReplicatedMap.of(client, "a").put("k", VALUE));
        assertNeeds("write", () -> ReplicatedLock.of(client, "locks").acquire("x", "me", LONG, LONG));
        assertNeeds("write", () -> client.machine(ReplicatedLock.type("locks")).read(new LockCommand.Turn("x", 1)));
    }

    @Test
    void watchesAreCheckedUnlikeEtcd7809() throws IOException {
        start("read */a");
        long version = ReplicatedMap.of(member, "a").put("k", VALUE);

        assertThat(ReplicatedMap.of(client, "a").watch("k", version - 1).next(RealClock.TIMEOUT))
                .isPresent();
        assertNeeds(
                "read", () -> ReplicatedMap.of(client, "b").watchPrefix("", 0).next(RealClock.TIMEOUT));
    }

    @Test
    void openWatchesEndOnWithdrawalUnlikeZooKeeperCve202423944() throws IOException {
        start("read *");
        ReplicatedMap map = ReplicatedMap.of(client, "b");
        CompletableFuture<?>[] watches = IntStream.range(0, 200)
                .mapToObj(i -> map.watch("k" + i, 0).nextAsync())
                .toArray(CompletableFuture<?>[]::new);

        grant("read */a");

        assertEndsWithDenial(CompletableFuture.allOf(watches));
    }

    @Test
    void permittedWatchOutlivesAPolicyChangeUnlikeEtcd12385() throws IOException {
        start("read *");
        CompletableFuture<?> kept = ReplicatedMap.of(client, "a").watch("k", 0).nextAsync();
        CompletableFuture<?> ended = ReplicatedMap.of(client, "b").watch("k", 0).nextAsync();

        grant("read */a");
        assertEndsWithDenial(ended);
        ReplicatedMap.of(member, "a").put("k", VALUE);

        assertThat(kept).succeedsWithin(RealClock.TIMEOUT);
    }

    @Test
    void withdrawalEndsWaitsAndReportsAHeldLockAsLost() throws IOException {
        start("write *");
        ReplicatedLock locks = ReplicatedLock.of(client, "locks");
        locks.tryLock("taken", "other", LONG);
        CompletableFuture<?> wait = locks.acquireAsync("taken", "me", LONG, LONG);
        CompletableFuture<?> take = ReplicatedQueue.of(client, "queue").takeAsync(LONG, LONG);
        try (LockHandle held =
                locks.acquire("x", "me", Duration.ofSeconds(9), LONG).orElseThrow()) {
            grant("read *");

            assertEndsWithDenial(wait);
            assertEndsWithDenial(take);
            assertThat(held.lost()).succeedsWithin(RealClock.TIMEOUT);
            assertThat(held.renewalFailure()).containsInstanceOf(AccessDeniedException.class);
        }
    }
}
