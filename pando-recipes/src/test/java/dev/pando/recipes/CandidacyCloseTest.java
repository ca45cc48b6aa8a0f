package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.Member;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.RealClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closes candidacies on real threads, against a real member. */
@Tag("real-clock")
@Tag("extended")
final class CandidacyCloseTest {
    private final Member member = LeaderElection.register(
                    Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).ephemeral(), "elections")
            .start("127.0.0.1:0");
    private final PandoClient client = PandoClient.connect(List.of(member.self().address()));
    private final LeaderElection elections = LeaderElection.of(client, "elections");
    private final ExecutorService oneThread = Executors.newSingleThreadExecutor();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        oneThread.shutdown();
        client.close();
        member.close();
    }

    private String leader() {
        return LeaderElection.of(member, "elections")
                .leader("e")
                .map(LockHolder::owner)
                .orElse("vacant");
    }

    private Candidacy run(Executor executor, Runnable whenElected) {
        return elections.run("e", "ann", Long.MAX_VALUE, listener(whenElected), executor);
    }

    private ElectionListener listener(Runnable whenElected) {
        return new ElectionListener() {
            @Override
            public void elected(long token) {
                whenElected.run();
                events.add("elected");
            }

            @Override
            public void deposed() {
                events.add("deposed while " + leader());
            }
        };
    }

    private Candidacy elected() throws InterruptedException {
        Candidacy candidacy = run(oneThread, () -> {});
        assertThat(events.take()).isEqualTo("elected");
        return candidacy;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closeNotifiesAndThenReleasesBeforeReturning(boolean isInterrupted) throws InterruptedException {
        Candidacy candidacy = elected();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        candidacy.close();
        assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
        assertThat(events).containsExactly("deposed while ann");
        client.close();
        assertThat(leader()).isEqualTo("vacant");
        assertThat(candidacy.trouble()).isEmpty();
    }

    @Test
    void leaderIsDeposedBeforeTheReleaseAlthoughItsExecutorIsShutDown() throws InterruptedException {
        Candidacy candidacy = elected();
        oneThread.shutdown();
        assertThat(oneThread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();

        candidacy.close();

        assertThat(events).containsExactly("deposed while ann");
        assertThat(leader()).isEqualTo("vacant");
    }

    @Test
    void closeReleasesAnAttemptInFlight() {
        run(oneThread, () -> {}).close();
        client.close();
        assertThat(leader()).isEqualTo("vacant");
    }

    @Test
    void closeOnTheExecutorsOnlyThreadDoesNotWaitForItself() throws Exception {
        Candidacy candidacy = elected();
        oneThread
                .submit(() -> {
                    candidacy.close();
                    events.add("closed while " + leader());
                })
                .get();
        assertThat(events).containsExactly("deposed while ann", "closed while vacant");
    }

    @Test
    void closeAheadOfTheFirstCallOnTheExecutorsOnlyThreadDropsThatCall() throws Exception {
        CompletableFuture<Void> queued = new CompletableFuture<>();
        Executor announcing = task -> {
            oneThread.execute(task);
            queued.complete(null);
        };
        oneThread
                .submit(() -> {
                    Candidacy candidacy = run(announcing, () -> {});
                    queued.join();
                    candidacy.close();
                    events.add("closed while " + leader());
                })
                .get();
        oneThread.submit(() -> {}).get();
        assertThat(events).containsExactly("closed while vacant");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theListenerCanClose(boolean isInline) throws InterruptedException {
        CompletableFuture<Candidacy> candidacy = new CompletableFuture<>();
        candidacy.complete(run(isInline ? Runnable::run : oneThread, () -> {
            candidacy.join().close();
            events.add("closed while " + leader());
        }));
        assertThat(List.of(events.take(), events.take(), events.take()))
                .containsExactly("closed while vacant", "elected", "deposed while vacant");
    }

    @Test
    void closeOnTheStateMachineThreadFailsAtOnceAndStillReleases() throws InterruptedException {
        CompletableFuture<Candidacy> candidacy = new CompletableFuture<>();
        CompletableFuture<Optional<Throwable>> thrown = new CompletableFuture<>();
        MapWatch closing = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                thrown.complete(Optional.ofNullable(catchThrowable(candidacy.join()::close)));
            }

            @Override
            public void replaced() {}
        };
        RaftOptions options = LeaderElection.register(
                Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).ephemeral(), "elections");
        try (Member own =
                ReplicatedMap.register(options, "map", closing, Runnable::run).start("127.0.0.1:0")) {
            LeaderElection local = LeaderElection.of(own, "elections");
            candidacy.complete(local.run("e", "ann", 60_000, listener(() -> {}), oneThread));
            assertThat(events.take()).isEqualTo("elected");
            ReplicatedMap.of(own, "map").put("stop", new byte[0]);
            assertThat(thrown.join()).containsInstanceOf(IllegalStateException.class);
            candidacy.join().closeAsync().join();
            assertThat(local.leader("e")).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void closeWithoutAClusterReturnsAndReportsTheTimeout() throws InterruptedException {
        Candidacy candidacy = elected();
        member.close();
        candidacy.close();
        assertThat(candidacy.isElected()).isFalse();
        assertThat(candidacy.trouble()).containsInstanceOf(OutcomeUnknownException.class);
    }
}
