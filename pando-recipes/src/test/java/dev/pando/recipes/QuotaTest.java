package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.QuotaExceededException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Usage;
import dev.pando.recipes.quota.QuotaChange;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What counts against the {@link Quota} of a map, queue or lock table, and which calls a full one rejects. */
@Tag("real-clock")
@Tag("extended")
final class QuotaTest {
    private static final byte[] VALUE = new byte[38];

    /** The size of {@link #VALUE} under a key of one character. */
    private static final int KEY_BYTES = 200;

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final DirectMap direct = new DirectMap();
    private final ReplicatedMap map = direct.map;

    private void limit(long bytes) {
        direct.submit(new MapCommand.SetQuota(new QuotaChange(/* isDefault= */ false, bytes)));
    }

    /** Returns the usage under a quota that is not the default. */
    private static Usage explicitUsage(long bytes, long quotaBytes) {
        return new Usage(bytes, quotaBytes, /* isDefaultQuota= */ false);
    }

    private static void assertRejected(Runnable write) {
        assertThatThrownBy(write::run).isInstanceOf(QuotaExceededException.class);
    }

    @Test
    void mapRejectsOnlyTheWriteThatExceedsItsQuota() {
        limit(2 * KEY_BYTES);
        map.put("a", VALUE);
        map.put("b", VALUE);

        assertThatThrownBy(() -> map.put("a", new byte[VALUE.length + 1]))
                .hasMessage(
                        "Quota exceeded. The map takes 400 bytes, and this write needs 1 more, but its quota is 400 bytes."
                                + " Nothing has changed. Remove data, or raise the quota.");
        assertThat(map.putIfAbsent("a", new byte[99]).done()).isFalse();
        assertThat(direct.usage()).isEqualTo(explicitUsage(2 * KEY_BYTES, 2 * KEY_BYTES));
    }

    @Test
    void mapAboveItsQuotaAllowsOverwritesRemovalsAndExpiry() {
        List.of("a", "b", "c").forEach(key -> map.put(key, VALUE));
        limit(0);

        long ttlMs = 10;
        map.put("a", VALUE, ttlMs);
        map.put("b", new byte[0]);
        map.remove("c");
        direct.advanceTo(ttlMs);

        // Only "b" is left, with an empty value.
        assertThat(direct.usage().bytes()).isEqualTo(KEY_BYTES - VALUE.length);
    }

    @Test
    void transactionCountsItsNetGrowthAndIsRejectedAsAWhole() {
        map.put("a", VALUE);
        limit(KEY_BYTES);

        assertThat(map.transaction().put("b", VALUE).remove("a").commit().done())
                .isTrue();
        assertRejected(() ->
                map.transaction().remove("b").put("c", VALUE).put("d", VALUE).commit());
        assertThat(map.list("", 9).entries()).containsOnlyKeys("b");
    }

    @Test
    void snapshotHasFormatThreeOnlyWhileAQuotaIsSet() {
        limit(7);
        byte[] golden = HexFormat.of()
                .parseHex(
                        "03" // format
                                + "0000000000000007" // explicit quota
                                + "ffffffffffffffff" // no default quota
                                + "0100"); // the content: format 1, no keys
        assertThat(direct.snapshot()).isEqualTo(golden);
        direct.restore(golden);
        assertThat(direct.usage()).isEqualTo(explicitUsage(0, 7));

        limit(QuotaChange.UNSET);
        assertThat(direct.snapshot()).containsExactly(1, 0);
    }

    private static RaftOptions options() {
        RaftOptions options =
                Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).ephemeral();
        options = ReplicatedQueue.register(options, "q");
        return ReplicatedLock.register(options, "l");
    }

    @Test
    void queueCountsItemsUntilTheyAreDoneOrDiscarded() {
        byte[] item = new byte[40];
        long twoItemsBytes = 400; // each item counts 160 bytes more than its length
        try (Member member = options().start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            ReplicatedQueue queue = ReplicatedQueue.of(client, "q").withTimeout(MINUTE);
            queue.limitDeliveries(1);
            assertThat(queue.quota().set(twoItemsBytes)).isEqualTo(explicitUsage(0, twoItemsBytes));
            long dead = queue.offer(item);
            queue.offer(item);
            QueueItem first = queue.take(MINUTE).orElseThrow();
            queue.giveBack(first.token()); // it has reached the delivery limit, and becomes a dead letter
            QueueItem taken = queue.take(MINUTE).orElseThrow();

            assertRejected(() -> queue.offer(new byte[0]));
            queue.done(taken.token());
            queue.discard(dead);
            assertThat(member.usage()).containsEntry("q", explicitUsage(0, twoItemsBytes));
        }
    }

    @Test
    void fullLockTableRenewsAndReleasesAndAnExplicitQuotaOverridesTheDefault() {
        try (Member member = options().start("127.0.0.1:0")) {
            ReplicatedLock locks = ReplicatedLock.of(member, "l");
            locks.quota().set(Usage.UNLIMITED);
            locks.quota().setDefaultAsync(1).join();
            long token = locks.tryLock("a", "o", MINUTE).holder().token();
            long holderBytes = 324; // see LockWaiters.sizeOf
            assertThat(locks.quota().reset()).isEqualTo(new Usage(holderBytes, 1, /* isDefaultQuota= */ true));

            assertRejected(() -> locks.tryLock("b", "o", MINUTE));
            assertRejected(() -> locks.acquire("a", "o", MINUTE, MINUTE));
            assertThat(locks.renew("a", token, MINUTE)).isTrue();
            assertThat(locks.unlock("a", token)).isTrue();
        }
    }

    @Test
    void firstQuotaCanBeSetWhileTheFormerLeaderIsDown() {
        ThreeMembers<MapCommand, MapCommand.Result> members =
                new ThreeMembers<>(/* seed= */ 1, ReplicatedMap.type("m"), number -> DirectMap.newMachine());
        members.runFor(1_000);
        members.crash(0); // the leader

        Quota quota = ReplicatedMap.of(members.member(1), "m").quota();
        Usage usage = members.await(quota.setAsync(5));

        assertThat(usage).isEqualTo(explicitUsage(0, 5));
    }
}
