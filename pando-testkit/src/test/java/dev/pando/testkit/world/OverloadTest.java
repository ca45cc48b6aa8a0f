package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.client.ThreadlessClient;
import dev.pando.internal.service.TimedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Overloads a service that completes 20 commands a second, and checks which calls are rejected. */
@Tag("extended")
final class OverloadTest extends EvaluationScenario {
    private static final long SESSION_TTL_MS = 900_000;
    private static final long HANDLER_MS = 50;
    private static final long TIMEOUT_MS = 2_000;

    private final List<Call> calls = new ArrayList<>();
    private final List<ThreadlessClient> clients = new ArrayList<>();

    /** Where the calls are submitted: on a member, or through one or many clients. */
    enum Route {
        LEADER,
        FOLLOWER,
        CLIENT,
        CLIENT_OF_FOLLOWER,
        CLIENT_WITHOUT_LOCKS,
        MANY_CLIENTS
    }

    private final class Call {
        final long startMs = cluster.nowMillis();
        final CompletableFuture<String> future;
        final TimedCall timed;
        long tookMs = -1;
        Throwable failure;

        Call(CompletableFuture<String> future) {
            this.future = future;
            timed = (TimedCall) ((TimedCall.Source) future).newResult();
            CompletableFuture<String> unused = future.whenComplete((result, thrown) -> {
                tookMs = cluster.nowMillis() - startMs;
                failure = thrown;
            });
        }

        @Override
        public String toString() {
            return "at " + startMs + " after " + tookMs + " ms: " + (failure == null ? "done" : failure.getMessage());
        }

        boolean hasSucceededWithin(long ms) {
            return failure == null && tookMs >= 0 && tookMs <= ms;
        }
    }

    private Function<String, CompletableFuture<String>> open(Route route) {
        if (route == Route.LEADER || route == Route.FOLLOWER) {
            return command -> submit(route == Route.LEADER ? leader : second, command);
        }
        for (int i = 0; i < (route == Route.MANY_CLIENTS ? 100 : 1); i++) {
            clients.add(startClient(cluster.machine(), route == Route.CLIENT ? leader : second, SESSION_TTL_MS));
            ThreadlessClient client = clients.get(i);
            CompletableFuture<?> opening = route == Route.CLIENT_WITHOUT_LOCKS
                    ? client.submit(EvaluatedList.TYPE, "opening")
                    : client.submit(URGENT_SUM, 1L);
            cluster.await(opening);
        }
        list.runs.clear();
        return command -> clients.get(calls.size() % clients.size()).submit(EvaluatedList.TYPE, command);
    }

    private Call call(Function<String, CompletableFuture<String>> route, String command, long timeoutMs) {
        Call call = new Call(route.apply(command));
        call.timed.limitTo(TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        calls.add(call);
        return call;
    }

    /** Starts calls for ten seconds, and returns those of the last five. */
    private List<Call> offer(int perSecond, Runnable call) {
        list.duringEachRun(() -> cluster.block(HANDLER_MS));
        long startMs = cluster.nowMillis();
        for (int i = 0; i < 10 * perSecond; i++) {
            cluster.schedule(i * 1_000L / perSecond, call);
        }
        cluster.runFor(15_000);
        return calls.stream().filter(each -> each.startMs - startMs >= 5_000).toList();
    }

    @ParameterizedTest
    @EnumSource
    void excessFailsQuicklyAndTheRestSucceeds(Route kind) {
        var route = open(kind);

        List<Call> steadyState = offer(/* perSecond= */ 200, () -> call(route, "work", TIMEOUT_MS));

        assertThat(steadyState.stream().filter(call -> call.hasSucceededWithin(TIMEOUT_MS)))
                .hasSizeGreaterThan(80); // of the 100 that fit into five seconds
        assertThat(steadyState).allSatisfy(call -> assertThat(call.tookMs).isBetween(0L, TIMEOUT_MS));
        List<Call> failed =
                steadyState.stream().filter(call -> call.failure != null).toList();
        assertThat(failed).allSatisfy(call -> assertThat(call.failure).isInstanceOf(NotDoneException.class));
        assertThat(failed.stream().mapToLong(call -> call.tookMs).average().orElseThrow())
                .isLessThan(TIMEOUT_MS / 5.0);
        assertThat(list.runs)
                .hasSameSizeAs(
                        calls.stream().filter(call -> call.failure == null).toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "CLIENT", "MANY_CLIENTS"})
    void callerWithALongTimeoutLosesNothingInAnOverload(Route kind) {
        var route = open(kind);
        List<Call> waiting = new ArrayList<>();
        for (int second = 0; second < 10; second++) {
            cluster.schedule(second * 1_000L, () -> waiting.add(call(route, "important", 30_000)));
        }

        offer(/* perSecond= */ 200, () -> call(route, "work", TIMEOUT_MS));

        assertThat(waiting).hasSize(10).allMatch(call -> call.hasSucceededWithin(30_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "CLIENT"})
    void quickCommandsBehindSlowOnesAllSucceed(Route kind) {
        var route = open(kind);
        for (int i = 0; i < 10; i++) {
            list.duringFirstRun("slow-" + i, () -> cluster.block(2_000));
            call(route, "slow-" + i, 30_000);
        }
        Stream.generate(() -> "quick").limit(500).forEach(command -> call(route, command, 30_000));

        cluster.runFor(30_000);

        assertThat(calls).allMatch(call -> call.hasSucceededWithin(30_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "CLIENT", "CLIENT_WITHOUT_LOCKS"})
    void quickCommandsBesideAnotherSessionsSlowOnesAreNotRejected(Route kind) {
        var route = open(kind);
        list.duringEachRun(
                () -> cluster.block(list.runs.get(list.runs.size() - 1).equals("slow") ? 1_100 : 0));
        Stream.generate(() -> "slow").limit(8).forEach(command -> submit(third, command));
        Stream.generate(() -> "quick").limit(50).forEach(command -> call(route, command, 10_000));

        cluster.runFor(12_000);

        assertThat(calls).allMatch(call -> call.hasSucceededWithin(10_000));
    }

    @Test
    void rejectionsEndAfterAStallIfTheCallersFitTheirTimeout() {
        var route = open(Route.FOLLOWER);
        list.duringEachRun(() -> cluster.block(HANDLER_MS));
        long endMs = cluster.nowMillis() + 25_000;
        Stream.generate(() -> route).limit(20).forEach(same -> callUntil(same, endMs));
        list.duringFirstRun("stall", () -> cluster.block(1_000));
        cluster.schedule(3_000, () -> submit(third, "stall"));

        cluster.runFor(30_000);

        assertThat(calls).anyMatch(call -> call.failure != null);
        assertThat(calls.stream().filter(call -> call.startMs > endMs - 5_000))
                .isNotEmpty()
                .allMatch(call -> call.hasSucceededWithin(TIMEOUT_MS));
    }

    private void callUntil(Function<String, CompletableFuture<String>> route, long endMs) {
        if (cluster.nowMillis() < endMs) {
            CompletableFuture<String> unused = call(route, "work", TIMEOUT_MS)
                    .future
                    .whenComplete((result, failure) -> cluster.schedule(1, () -> callUntil(route, endMs)));
        }
    }

    @Test
    void burstThatJustFitsItsTimeoutLosesNothing() {
        var route = open(Route.CLIENT);
        list.duringEachRun(() -> cluster.block(HANDLER_MS));
        Stream.generate(() -> "work").limit(170).forEach(command -> call(route, command, 10_000));

        cluster.runFor(10_000);

        assertThat(calls).allMatch(call -> call.hasSucceededWithin(10_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT_OF_FOLLOWER"})
    void leaderDoesNotRunASentCommandWhoseCallerHasGivenUp(Route kind) {
        assertNotRun(kind, TIMEOUT_MS * 100, call -> call.timed.giveUp());
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT_OF_FOLLOWER"})
    void leaderDoesNotRunASentCommandAfterItsTimeout(Route kind) {
        assertNotRun(kind, 500, call -> {});
    }

    private void assertNotRun(Route kind, long timeoutMs, Consumer<Call> afterSending) {
        var route = open(kind);
        list.duringFirstRun("slow", () -> {
            Call second = call(route, "unwanted", timeoutMs);
            call(route, "wanted", 30_000);
            cluster.runFor(100);
            afterSending.accept(second);
            cluster.runFor(700);
        });
        call(route, "slow", 30_000);

        assertFinalState("slow wanted");
        assertThat(list.runs).containsExactly("slow", "wanted");
        assertThat(calls.get(1).failure).isInstanceOf(NotDoneException.class).hasMessageContaining("stopped waiting");
    }

    @Test
    void callersThatLeaveEarlyAreServedNewestFirstAndOneThatStaysIsServedToo() {
        var route = open(Route.FOLLOWER);
        List<Call> staying = new ArrayList<>();
        cluster.schedule(4_000, () -> {
            staying.add(call(route, "stays", 30_000));
            staying.get(0).timed.allowReordering();
        });

        List<Call> steadyState = offer(
                /* perSecond= */ 100, () -> {
                    Call call = call(route, "work", 30_000);
                    call.timed.allowReordering();
                    cluster.schedule(TIMEOUT_MS, call.timed::giveUp);
                });

        assertThat(steadyState.stream().filter(call -> call.hasSucceededWithin(TIMEOUT_MS)))
                .hasSizeGreaterThan(80); // of the 100 that fit into five seconds
        assertThat(staying.get(0).hasSucceededWithin(3 * TIMEOUT_MS)).isTrue();
    }
}
