package dev.pando.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.client.VirtualLoop;
import dev.pando.host.mux.ClientShares;
import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.limit.SharedBudget;
import dev.pando.runtime.env.BudgetShare;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.runtime.read.QueryResponder.Slot;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.ManualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits for unsent query results: that of a process, and that of a host for all of a client's channels. */
final class QueryResponderTest {
    private static final Packet.Query QUERY = new Packet.Query(1, 0, Packet.Query.Freshness.LOCAL, new byte[0]);
    private static final Packet LARGE_RESULT = new Packet.QueryReply(1, new byte[Packet.QueryReply.MAX_BYTES]);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicLong memberQueries = new AtomicLong();
    private final ClientShare share = ClientShares.limited();
    private final SharedBudget waitBudget = new SharedBudget(64 << 10);

    private BudgetShare resultBudget = BudgetShare.UNLIMITED;

    private ReplicaBudgets budgets() {
        BudgetShare none = BudgetShare.UNLIMITED;
        return new ReplicaBudgets(null, none, none, none, none, resultBudget, new BudgetShare(waitBudget));
    }

    /** A channel that takes nothing until it is unblocked. */
    private final class BlockedChannel implements Connection {
        final QueryResponder responder =
                new QueryResponder(new VirtualLoop(scheduler), this, share, budgets(), 0, memberQueries);
        boolean isBlocked = true;
        int flushes;
        final List<Packet> sent = new ArrayList<>();

        @Override
        public void flush() {
            flushes++;
        }

        @Override
        public boolean send(long group, Packet packet) {
            if (!isBlocked) {
                sent.add(packet);
            }
            return !isBlocked;
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return "client";
        }

        @Override
        public void close() {
            responder.close();
        }
    }

    private void runASecond() {
        scheduler.runFor(TimeUnit.SECONDS.toNanos(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQueryWaitsUntilAnotherChannelSendsItsResultOrCloses(boolean closes) {
        List<BlockedChannel> channels = new ArrayList<>();
        for (int i = 0; i < 4; i++) { // 16 MiB, which is one group's half of the link's limit
            BlockedChannel channel = new BlockedChannel();
            Slot slot = channel.responder.admit(QUERY);
            assertThat(slot.hasCapacity()).isTrue();
            slot.respond(List.of(LARGE_RESULT));
            channels.add(channel);
        }

        Slot waiting = new BlockedChannel().responder.admit(QUERY);
        assertThat(waiting.hasCapacity()).isFalse();
        AtomicInteger runs = new AtomicInteger();
        waiting.defer(runs::incrementAndGet);
        runASecond();
        assertThat(runs).hasValue(0);

        if (closes) {
            channels.get(0).close();
        } else {
            channels.get(0).isBlocked = false;
        }
        runASecond();
        assertThat(runs).hasValue(1);
    }

    @Test
    void whilePausedClientsHoldTheProcessBudgetOnlyLargeResultsAreRefused() {
        SharedBudget process = new SharedBudget(Packet.QueryReply.MAX_BYTES);
        resultBudget = new BudgetShare(process);
        Packet smallResult = new Packet.QueryReply(1, new byte[1_000]);
        BlockedChannel paused = new BlockedChannel();
        paused.responder.admit(QUERY).respond(List.of(LARGE_RESULT));
        BlockedChannel healthy = new BlockedChannel();
        healthy.isBlocked = false;
        runASecond();

        for (Packet result : List.of(LARGE_RESULT, smallResult)) {
            Slot slot = healthy.responder.admit(QUERY);
            assertThat(slot.hasCapacity()).isTrue();
            slot.respond(List.of(result));
            runASecond();
        }
        paused.close();
        healthy.responder.admit(QUERY).respond(List.of(LARGE_RESULT));
        runASecond();

        assertThat(healthy.sent.get(0))
                .isInstanceOfSatisfying(
                        Packet.Refused.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(Packet.Refusal.Code.BUSY));
        assertThat(healthy.sent).hasSize(3).endsWith(smallResult, LARGE_RESULT);
        assertThat(process.freeBytes()).isEqualTo(Packet.QueryReply.MAX_BYTES);
    }

    @Test
    void queriesBeyondTheWaitBudgetRunOnceAndClosingReturnsTheBudget() {
        BlockedChannel channel = new BlockedChannel();
        List<Slot> slots = LongStream.range(0, 40)
                .mapToObj(id -> channel.responder.admit(
                        new Packet.Query(id, 1, Packet.Query.Freshness.LOCAL, new byte[256], null, false, 9)))
                .toList();
        slots.forEach(slot -> slot.newResult().whenComplete((outcome, cancelled) -> slot.defer(() -> {})));
        assertThat(slots).filteredOn(Slot::mayWait).hasSize(32);

        channel.close();
        runASecond();

        assertThat(waitBudget.freeBytes()).isEqualTo(64 << 10);
    }

    @Test
    void responseIsWrittenAtOnceOnlyIfTheMemberHasNoOtherQuery() {
        List<BlockedChannel> channels = List.of(new BlockedChannel(), new BlockedChannel());
        channels.forEach(channel -> channel.isBlocked = false);
        List<Slot> slots =
                channels.stream().map(channel -> channel.responder.admit(QUERY)).toList();

        for (Slot slot : slots) {
            slot.respond(List.of(new Packet.QueryReply(1, new byte[1])));
            runASecond();
        }

        assertThat(channels).extracting(channel -> channel.flushes).containsExactly(0, 1);
        assertThat(memberQueries).hasValue(0);
    }
}
