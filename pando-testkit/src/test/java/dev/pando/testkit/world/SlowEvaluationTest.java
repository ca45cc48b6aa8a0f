package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.client.ThreadlessClient;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.NetworkTap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow handlers cost neither a lock, nor the leadership, nor unbounded memory. */
@Tag("extended")
final class SlowEvaluationTest extends EvaluationScenario {
    private static final long SESSION_TTL_MS = 900_000;
    private static final int MAX_SESSIONS = 4_096;

    @Test
    void renewalOnAMemberOvertakesABacklog() {
        assertRenewalOvertakes(
                () -> submit(second, "slow"),
                () -> member(second).machine(URGENT_SUM).submitAsync(1L));
    }

    @Test
    void renewalOfAClientOvertakesABacklog() {
        ThreadlessClient client = startClient(cluster.machine(), SESSION_TTL_MS);

        assertRenewalOvertakes(() -> client.submit(EvaluatedList.TYPE, "slow"), () -> client.submit(URGENT_SUM, 1L));
    }

    @Test
    void renewalOnTheLeaderDoesNotWaitForAnotherSessionsBacklog() {
        ThreadlessClient client = startClient(cluster.machine(), SESSION_TTL_MS);

        assertRenewalOvertakes(
                () -> client.submit(EvaluatedList.TYPE, "slow"),
                () -> member(leader).machine(URGENT_SUM).submitAsync(1L));
    }

    /** After a second, the holder has also retried its command. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_500})
    void renewalBehindItsSessionsCommandDoesNotWaitForOtherSessions(int delayMs) {
        ThreadlessClient holder = startClient(cluster.machine(), SESSION_TTL_MS);
        cluster.await(holder.submit(URGENT_SUM, 1L));
        list.duringEachRun(() -> cluster.runFor(200));
        for (int i = 0; i < 30; i++) {
            CompletableFuture<String> unused =
                    startClient(cluster.machine(), SESSION_TTL_MS).submit(EvaluatedList.TYPE, "other");
        }
        cluster.runFor(100);
        CompletableFuture<String> own = holder.submit(EvaluatedList.TYPE, "own");

        List<CompletableFuture<Long>> renewals = new ArrayList<>();
        cluster.schedule(delayMs, () -> renewals.add(holder.submit(URGENT_SUM, 1L)));
        cluster.await(own);

        assertThat(cluster.millisUntil(renewals.get(0))).isLessThan(500);
        assertThat(list.runs.indexOf("own")).isLessThan(4 + delayMs / 200);
    }

    private void assertRenewalOvertakes(
            Supplier<CompletableFuture<String>> command, Supplier<CompletableFuture<Long>> renewal) {
        cluster.await(renewal.get());
        list.duringEachRun(() -> cluster.runFor(100));
        // An urgent command overtakes only those of other threads.
        List<CompletableFuture<String>> backlog = CompletableFuture.supplyAsync(
                        () -> Stream.generate(command).limit(200).toList(), task -> new Thread(task).start())
                .join();

        while (!backlog.get(199).isDone()) {
            assertThat(cluster.millisUntil(renewal.get())).isLessThan(2_000);
        }

        assertThat(backlog.get(199)).isCompletedWithValue("200");
    }

    @Test
    void handlerWithinItsTimeoutKeepsTheLeadership() {
        long term = member(leader).status().term();
        list.duringFirstRun("a", () -> cluster.runFor(EvaluatedList.TIMEOUT_MS - 5_000));

        cluster.await(submit(second, "a"));

        assertFinalState("a");
        assertThat(member(leader).status().term()).isEqualTo(term);
    }

    @Test
    void runThatCannotBeAbandonedLosesTheLeadership() {
        list.duringFirstRun("a", () -> cluster.runFor(EvaluatedList.TIMEOUT_MS + 20_000));

        cluster.await(submit(second, "a"));

        assertFinalState("a");
        assertThat(cluster.leader()).isNotSameAs(leader);
    }

    @Test
    void longMigrationKeepsTheLeadership() {
        cluster.await(submit(second, "a"));
        list.duringFirstRun(EvaluatedList.MIGRATION, () -> cluster.runFor(90_000));

        cluster.machines().forEach(host -> deploy(host, list.register(withSum(), 1, () -> {})));
        cluster.runFor(10_000);

        assertFinalState("a migration");
        assertThat(list.runs).containsExactly("a", "migration");
    }

    @Test
    void newSessionsDoNotEvictOneWhoseCommandWaits() {
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine().startClient((loop, transport) -> {
            for (int i = 0; i < MAX_SESSIONS; i++) {
                clients.add(
                        new ThreadlessClient(loop, transport, cluster.random().split(), List.of(leader.address())));
            }
        });
        list.duringFirstRun("a", () -> {
            for (ThreadlessClient client : clients) {
                CompletableFuture<Long> unused = client.submit(URGENT_SUM, 1L);
            }
            cluster.runFor(900);
        });

        cluster.await(startClient(cluster.machine(), SESSION_TTL_MS).submit(EvaluatedList.TYPE, "a"));

        assertThat(list.runs).containsExactly("a");
    }

    @Test
    void interruptOfATimeoutDoesNotReachTheLogger() {
        List<Boolean> interrupts = new ArrayList<>();
        Exception slowToPrint = new Exception() {
            @Override
            public String getMessage() {
                while (interrupts.size() < 1_000) {
                    cluster.runFor(1);
                    interrupts.add(Thread.interrupted());
                }
                return "an error";
            }
        };
        list.duringFirstRun("a", () -> {
            cluster.runFor(EvaluatedList.TIMEOUT_MS - 500);
            list.logError(slowToPrint);
        });

        cluster.await(submit(second, "a"));

        assertThat(interrupts).hasSize(1_000).doesNotContain(true);
    }

    @Test
    void fullQueueMakesCallersRetry() {
        Set<Long> rejectedSessions = new HashSet<>();
        cluster.network().tap(new NetworkTap() {
            @Override
            public long sent(String fromHost, String toHost, Packet packet) {
                if (packet instanceof Packet.AppendRefused refused
                        && refused.refusal().detail().contains("too many")) {
                    rejectedSessions.add(refused.session());
                }
                return 0;
            }

            @Override
            public void arrived(long number) {}
        });
        List<ThreadlessClient> clients = Stream.generate(() -> startClient(cluster.machine(), SESSION_TTL_MS))
                .limit(20)
                .toList();
        clients.forEach(client -> cluster.await(client.submit(URGENT_SUM, 1L)));
        List<CompletableFuture<String>> calls = new ArrayList<>();
        list.duringFirstRun("a", () -> {
            clients.forEach(client -> calls.add(client.submit(EvaluatedList.TYPE, "b" + " ".repeat(1_000_000))));
            cluster.runFor(500);
        });

        cluster.await(submit(second, "a"));
        calls.forEach(cluster::await);

        assertThat(rejectedSessions).as("those beyond 16 MiB").hasSize(4);
        assertFinalState("a" + " b".repeat(20));
    }
}
