package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.AccessDeniedException;
import dev.pando.AccessRole;
import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import dev.pando.HandlerFailedException;
import dev.pando.Machine;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.QuotaExceededException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.Status.Failure;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.Counters.All;
import dev.pando.service.Counters.Declined;
import dev.pando.service.Counters.Run;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.EffectChain;
import dev.pando.service.store.EffectStore;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a transactional service on real members and threads. */
@Tag("extended")
@Tag("real-clock")
final class TransactionalClusterTest {
    private static final Service WITH_CLEAR =
            Counters.SERVICE.command("clear", Clear.class).requireRole(AccessRole.ADMIN, Clear.class);

    private final Counters app = new Counters();

    record Clear() implements Command<Long> {}

    private static RaftOptions options(Handlers<?, ?> handlers) {
        return handlers.register(Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT));
    }

    private static ServiceClient on(Member member) {
        return Counters.SERVICE.of(member);
    }

    @Test
    void handlerRunsOnceAndAllMembersHaveItsRandomValueAlsoAfterAReplay() {
        AtomicInteger runs = new AtomicInteger();
        Run random = app.command((counters, context) -> {
            runs.incrementAndGet();
            return counters.compute("id", (name, old) -> UUID.randomUUID().getMostSignificantBits());
        });
        try (TestCluster cluster = TestCluster.start(options(app.handlers()))) {
            on(cluster.member(2)).submit(random);
            cluster.member(2).compactAsync().join();
            long id = Long.parseLong(Counters.SERVICE.of(cluster.newClient()).submit(random));
            cluster.restart(cluster.member(2));

            assertThat(cluster.members())
                    .map(member -> on(member).read(new All()))
                    .containsOnly(Map.of("id", id));
            assertThat(runs).hasValue(2);
        }
    }

    @Test
    void errorFailsOnlyItsCallAmongPipelinedCommands() {
        try (TestCluster cluster = TestCluster.start(2, options(app.handlers()))) {
            for (ServiceClient service : List.of(on(cluster.member(1)), Counters.SERVICE.of(cluster.newClient()))) {
                Run increment = app.increment(UUID.randomUUID().toString());
                List<CompletableFuture<String>> calls = Stream.of(
                                increment,
                                app.throwing(new OutOfMemoryError("too much")),
                                app.throwing(new Declined("no")),
                                app.throwing(new QuotaExceededException("full")),
                                increment)
                        .map(service::submitAsync)
                        .toList();

                assertThat(calls.get(0).join()).isEqualTo("1");
                assertThatThrownBy(calls.get(1)::join)
                        .hasCauseExactlyInstanceOf(HandlerFailedException.class)
                        .hasMessageContaining("OutOfMemoryError: too much");
                assertThatThrownBy(calls.get(2)::join).hasCause(new Declined("no"));
                assertThatThrownBy(calls.get(3)::join).hasCause(new QuotaExceededException("full"));
                assertThat(calls.get(4).join()).isEqualTo("2");
                assertThat(service.read(new All())).doesNotContainKey("undone");
            }
        }
    }

    @Test
    void classOfARejectionDoesNotDependOnItsMessage() {
        try (TestCluster cluster = TestCluster.start(1, options(app.handlers()))) {
            for (ServiceClient service : List.of(on(cluster.member(0)), Counters.SERVICE.of(cluster.newClient()))) {
                Throwable bug = catchThrowable(() -> service.submit(app.throwing(new ArithmeticException("bug"))));
                assertThat(bug).isExactlyInstanceOf(HandlerFailedException.class);
                assertThat(bug.getMessage()).doesNotContain(RejectionMarks.HANDLER_FAILED);

                for (String message : List.of(bug.getMessage(), "No." + RejectionMarks.HANDLER_FAILED)) {
                    assertThatThrownBy(() -> service.submit(app.throwing(new CommandRejectedException(message))))
                            .isExactlyInstanceOf(CommandRejectedException.class)
                            .hasMessageStartingWith(message);
                }
                assertThatThrownBy(() -> service.submit(app.throwing(new HandlerFailedException("of another service"))))
                        .isExactlyInstanceOf(HandlerFailedException.class);
            }
        }
    }

    @Test
    void blockedHandlerIsInterruptedAtItsTimeout() {
        Run blocked = app.command((counters, context) -> {
            counters.put("undone", 1L);
            return new LinkedBlockingQueue<>().take();
        });
        try (TestCluster cluster =
                TestCluster.start(1, options(app.handlers().handlerTimeout(Duration.ofMillis(20))))) {
            assertThatThrownBy(() -> on(cluster.member(0)).submit(blocked))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContainingAll("timeout of 20 ms", "handlerTimeout");
            assertThat(on(cluster.member(0)).read(new All())).isEmpty();
        }
    }

    @Test
    void raisingTheEntryLimitAdmitsALargerEffect() {
        Run large = app.increment("x".repeat(5_000));
        RaftOptions options = options(app.handlers());
        try (TestCluster cluster = TestCluster.start(1, options.maxEntryBytes(4_096))) {
            assertThatThrownBy(() -> on(cluster.member(0)).submit(large))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContainingAll("4096", "maxEntryBytes");
            assertThat(on(cluster.restart(cluster.member(0), options)).submit(large))
                    .isEqualTo("1");
        }
    }

    @Test
    void commandWithoutItsRoleIsNotRunAndItsNeighboursAre(@TempDir Path dir) {
        Handlers<?, ?> handlers = app.handlers(WITH_CLEAR, new MapStore.Declared(List.of()))
                .onCommand(Clear.class, (counters, clear) -> counters.remove("a"));
        RaftOptions options = options(handlers)
                .dataDir(dir)
                .segmentBytes(1 << 20)
                .authorizer((principal, role, group, machine) -> role != AccessRole.ADMIN);
        try (Member member = options.start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            ServiceClient service = WITH_CLEAR.of(client);
            CompletableFuture<String> before = service.submitAsync(app.increment("a"));
            CompletableFuture<Long> denied = service.submitAsync(new Clear());
            CompletableFuture<String> after = service.submitAsync(app.increment("a"));

            assertThatThrownBy(denied::join).hasCauseInstanceOf(AccessDeniedException.class);
            assertThat(List.of(before.join(), after.join())).containsExactly("1", "2");
        }
    }

    record Unknown() implements Command<Void> {}

    @Test
    void unknownCommandOrForgedEffectFailsOnlyItsCall() {
        byte[] changes = "{\"counters\":{\"forged\":1},\"records\":{}}".getBytes(UTF_8);
        byte[] forged = new EffectChain(0)
                .extend(new Effect("run", 0, null, Effect.Ending.RETURNED, new byte[0], List.of(), changes));
        try (TestCluster cluster = TestCluster.start(1, options(app.handlers()))) {
            PandoClient client = cluster.newClient();
            ServiceClient newer = Counters.SERVICE.command("new", Unknown.class).of(client);
            for (String kind : List.of("", "service", Evaluator.KIND)) {
                Machine<byte[], byte[]> raw =
                        client.machine(new MachineType<>("counters", Codec.bytes(), Codec.bytes(), kind));
                assertThatThrownBy(() -> raw.submit(forged)).isInstanceOf(NotDoneException.class);
            }
            assertThatThrownBy(() -> newer.submit(new Unknown()))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("no command 'new'");

            newer.submit(app.increment("a"));
            assertThat(newer.read(new All())).isEqualTo(Map.of("a", 1L));
        }
    }

    @Test
    void deadlineWakesAWaitingQueryOnAFollower() {
        Handlers<?, ?> handlers = app.handlers().onDeadline(counters -> counters.get("due"), (counters, context) -> {
            counters.remove("due");
            counters.put("fired", 1L);
            context.wake("all");
        });
        try (TestCluster cluster = TestCluster.start(2, options(handlers))) {
            ServiceClient follower = on(cluster.member(1));
            var fired = follower.awaitAsync(new All(), counters -> counters.containsKey("fired"));
            follower.submit(app.command((counters, context) -> counters.put("due", context.timeMs() + 100)));

            assertThat(fired).succeedsWithin(RealClock.TIMEOUT).isEqualTo(Map.of("fired", 1L));
        }
    }

    @Test
    void effectThatDoesNotApplyHaltsUntilItIsSkipped() {
        try (TestCluster cluster = TestCluster.start(1, options(app.handlers()))) {
            Member member = cluster.member(0);
            assertThatThrownBy(() -> on(member).submit(app.increment(MapStore.FAILS_TO_APPLY)))
                    .isInstanceOf(MachineHaltedException.class);
            assertThatThrownBy(() -> on(member).submit(app.increment("a")))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("halted on the leader");

            member.skip(member.status().machines().orElseThrow().haltedIndex());

            on(member).submit(app.increment("a"));
            assertThat(on(member).read(new All())).isEqualTo(Map.of("a", 1L));
        }
    }

    @Test
    void storeThatFailsDuringAnEvaluationAppendsNothing() {
        try (TestCluster cluster = TestCluster.start(1, options(app.handlers()))) {
            assertThatThrownBy(() -> on(cluster.member(0)).submit(app.increment(MapStore.FAILS_TO_ROLL_BACK)))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining(MapStore.FAILS_TO_ROLL_BACK);

            assertThat(on(cluster.restart(cluster.member(0))).read(new All())).isEmpty();
        }
    }

    @Test
    void oldAndCorrectedReleasesStartAfterAFailedMigration() {
        Run version = app.command((counters, context) -> context.version());
        RaftOptions old = options(app.handlers());
        try (TestCluster cluster = TestCluster.start(1, old)) {
            on(cluster.member(0)).submit(app.increment("a"));

            Member faulty = cluster.restart(cluster.member(0), migrating(counters -> {
                throw new IOException("duplicate row");
            }));
            assertThat(on(faulty).submit(version)).isEqualTo("1");
            assertThat(faulty.status().failures())
                    .singleElement()
                    .satisfies(failure -> assertThat(failure.message()).contains("Migration 2", "duplicate row"))
                    .extracting(Failure::kind)
                    .isEqualTo(Failure.Kind.MIGRATION);

            assertThat(on(cluster.restart(faulty, old)).submit(version)).isEqualTo("0");
            Member corrected = cluster.restart(cluster.member(0), migrating(counters -> {}));
            assertThat(on(corrected).submit(version)).isEqualTo("2");
        }
    }

    private RaftOptions migrating(EffectStore.Update<Map<String, Long>> second) {
        return options(app.handlers(Counters.SERVICE, new MapStore.Declared(List.of(counters -> {}, second))));
    }

    @Test
    void restoreAndRecoveryKeepTheStateAndTheRequestKeys(@TempDir Path dir) throws IOException {
        Run increment = app.increment("a");
        Path backup = dir.resolve("backup");
        RaftOptions options = options(app.handlers()).segmentBytes(1 << 20);
        try (TestCluster cluster = TestCluster.start(1, options);
                OutputStream out = Files.newOutputStream(backup)) {
            on(cluster.member(0)).submit(increment);
            cluster.member(0).compactAsync().join();
            on(cluster.member(0)).withKey("k").submit(increment);
            cluster.newClient().backup(out);
        }
        for (long advance : List.of(0L, 100L)) {
            try (Member restored =
                    options.dataDir(dir.resolve("at" + advance)).restore("127.0.0.1:0", backup, advance)) {
                assertThat(on(restored).submit(increment)).isEqualTo("3");
                assertThat(on(restored).withKey("k").submit(increment)).isEqualTo("2");
            }
        }

        RaftOptions survivor = options.dataDir(dir.resolve("at0"));
        try (Recovery recovery = survivor.recovery()) {
            recovery.advanceIndexBy(100);
            recovery.run();
        }
        try (Member recovered = survivor.resume("127.0.0.1:0")) {
            assertThat(on(recovered).submit(increment)).isEqualTo("4");
            assertThat(on(recovered).withKey("k").submit(increment)).isEqualTo("2");
        }
    }
}
