package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever a call into the application throws, it has the documented effect and no other. The table has a row for each
 * hook of {@link HookedApplication}, and each row is tried with each {@link Fault}.
 */
@Tag("real-clock")
final class ApplicationCallsTest {
    private static final String LISTEN = "127.0.0.1:0";

    private static final List<Row> TABLE = List.of(
            new Row("factory", Effect.FAILS_START, ApplicationCallsTest::start),
            new Row("FileStateMachine.hasInitialState", Effect.FAILS_START, ApplicationCallsTest::start),
            new Row("StateMachine.migrationChecksum", Effect.FAILS_START, ApplicationCallsTest::start),
            new Row("StateMachine.onIndexAdvanced", Effect.FAILS_CALL, ApplicationCallsTest::restoreBackup),
            new Row("StateMachine.apply", Effect.HALTS, ApplicationCallsTest::submit),
            new Row("StateMachine.endBatch", Effect.HALTS, ApplicationCallsTest::submit),
            new Row("StateMachine.nextDeadlineMs", Effect.HALTS, ApplicationCallsTest::submit),
            new Row("StateMachine.nextMigration", Effect.HALTS, ApplicationCallsTest::submit),
            new Row("Codec.decode command", Effect.HALTS, ApplicationCallsTest::submit),
            new Row("Codec.encode result", Effect.HALTS, ApplicationCallsTest::submit),
            new Row("Codec.resultChecksum", Effect.HALTS, ApplicationCallsTest::submit),
            new Row("StateMachine.onDeadline", Effect.HALTS, ApplicationCallsTest::passDeadline),
            new Row("StateMachine.restore", Effect.HALTS, ApplicationCallsTest::restart),
            new Row("Codec.encode command", Effect.FAILS_CALL, ApplicationCallsTest::submit),
            new Row("Codec.isUrgent", Effect.FAILS_CALL, ApplicationCallsTest::submit),
            new Row("Codec.decode proposal", Effect.FAILS_CALL, ApplicationCallsTest::submit),
            new Row("Codec.requiredProtocolLevel", Effect.FAILS_CALL, ApplicationCallsTest::submit),
            new Row("Codec.requiredVersion", Effect.FAILS_CALL, ApplicationCallsTest::submit),
            new Row("Codec.requiredRole", Effect.FAILS_CALL, ApplicationCallsTest::submitThroughClient),
            new Row("Codec.requiresAdminOfEverything", Effect.FAILS_CALL, ApplicationCallsTest::submitThroughClient),
            new Row("Codec.auditAction", Effect.FAILS_CALL, ApplicationCallsTest::submitThroughClient),
            new Row("Authorizer.allows", Effect.FAILS_CALL, ApplicationCallsTest::submitThroughClient),
            new Row("Codec.decode result", Effect.FAILS_CALL, ApplicationCallsTest::submitThroughClient),
            new Row("StateMachine.query", Effect.FAILS_CALL, ApplicationCallsTest::query),
            new Row("Queryable.read", Effect.FAILS_CALL, ApplicationCallsTest::awaitRead),
            new Row("Queryable.queryType", Effect.FAILS_CALL, ApplicationCallsTest::readThroughClient),
            new Row("ConcurrentQueryable.beginRead", Effect.FAILS_CALL, ApplicationCallsTest::readThroughClient),
            new Row("Read.run", Effect.FAILS_CALL, ApplicationCallsTest::readThroughClient),
            new Row("Codec.encode query", Effect.FAILS_CALL, ApplicationCallsTest::readThroughClient),
            new Row("Codec.decode query", Effect.FAILS_CALL, ApplicationCallsTest::readThroughClient),
            new Row("Codec.encode query result", Effect.FAILS_CALL, ApplicationCallsTest::readThroughClient),
            new Row("Codec.decode query result", Effect.FAILS_CALL, ApplicationCallsTest::readThroughClient),
            new Row("StateMachine.snapshot", Effect.FAILS_CALL, ApplicationCallsTest::compact),
            new Row("StateMachine.view", Effect.FAILS_CALL, ApplicationCallsTest::compact),
            new Row("View.writeTo", Effect.FAILS_CALL, ApplicationCallsTest::compact),
            new Row("FileStateMachine.checkpoint", Effect.FAILS_CALL, ApplicationCallsTest::compact),
            new Row("FileStateMachine.checkpoint task", Effect.FAILS_CALL, ApplicationCallsTest::compact),
            new Row("View.release", Effect.IGNORED, ApplicationCallsTest::compact),
            new Row("Read.close", Effect.IGNORED, ApplicationCallsTest::readThroughClient),
            new Row("StateMachine.usage", Effect.IGNORED, ApplicationCallsTest::submit),
            new Row("StateMachine.writeStall", Effect.IGNORED, ApplicationCallsTest::submit),
            new Row("CompactionPolicy.isDue", Effect.IGNORED, ApplicationCallsTest::submit),
            new Row("StateMachine.waitKey", Effect.IGNORED, ApplicationCallsTest::beginWaits),
            new Row("Queryable.waitKeyOfRead", Effect.IGNORED, ApplicationCallsTest::beginWaits),
            new Row("StateMachine.commandIfAbandoned", Effect.IGNORED, ApplicationCallsTest::abandonWaits),
            new Row("StateMachine.commandsIfSessionsEnded", Effect.IGNORED, ApplicationCallsTest::restart),
            new Row("StateMachine.mayInterruptQueries", Effect.IGNORED, ApplicationCallsTest::restart),
            new Row("AutoCloseable.close", Effect.IGNORED, ApplicationCallsTest::restart),
            new Row("FileStateMachine.storeMetrics", Effect.IGNORED, ApplicationCallsTest::collectMetrics),
            new Row("Member.onTerm", Effect.IGNORED, ApplicationCallsTest::subscribe),
            new Row("Member.onRoster", Effect.IGNORED, ApplicationCallsTest::subscribe),
            new Row("Member.onEvent", Effect.IGNORED, ApplicationCallsTest::subscribe));

    /** Methods that only the application calls, or that override one in the table. */
    private static final Set<String> NOT_HOOKS = Set.of(
            "Codec.withRequiredVersion",
            "Codec.withRequiredRole",
            "CompactionPolicy.orAfter",
            "ConcurrentQueryable.read",
            "FileStateMachine.snapshot",
            "FileStateMachine.restore");

    @TempDir
    Path dir;

    private final HookedApplication application = new HookedApplication();
    private RaftOptions options;
    private Member member;

    /** What an exception from a hook does. */
    enum Effect {
        /** The member does not start. */
        FAILS_START,

        /** The state machine halts. The member's other state machines keep working. */
        HALTS,

        /** Only the call that reached the hook fails. */
        FAILS_CALL,

        /** The call that reached the hook succeeds. */
        IGNORED
    }

    /** An action that makes Pando call a hook. */
    interface Trigger {
        void run(ApplicationCallsTest test) throws Exception;
    }

    record Row(String hook, Effect effect, Trigger trigger) {
        /** Returns the hook without its qualifier: "Codec.decode" for "Codec.decode command". */
        String method() {
            return hook.replaceFirst(" .*", "");
        }

        @Override
        public String toString() {
            return hook;
        }
    }

    enum Fault {
        UNCHECKED,
        CHECKED,
        ERROR,
        THROWABLE,

        /** Throws an exception whose {@code getMessage()} also throws. */
        UNPRINTABLE,

        /** Returns normally, but leaves Pando's thread interrupted. */
        INTERRUPT_STATUS;

        void inject() {
            switch (this) {
                case UNCHECKED -> throw new IllegalStateException("a bug");
                case CHECKED -> sneak(new IOException("a bug"));
                case ERROR -> throw new NoClassDefFoundError("a bug");
                case THROWABLE -> sneak(new Throwable("a bug"));
                case UNPRINTABLE -> throw new Unprintable();
                case INTERRUPT_STATUS -> {
                    if (Thread.currentThread().getName().startsWith("pando-")) {
                        Thread.currentThread().interrupt();
                    }
                }
            }
        }
    }

    private static final class Unprintable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new Unprintable();
        }
    }

    @SuppressWarnings("unchecked") // as in a language without checked exceptions
    private static <E extends Throwable> void sneak(Throwable failure) throws E {
        throw (E) failure;
    }

    static Stream<Arguments> cases() {
        return TABLE.stream().flatMap(row -> Arrays.stream(Fault.values()).map(fault -> Arguments.of(row, fault)));
    }

    @AfterEach
    void close() {
        if (member != null) {
            member.close();
            assertThat(member.closed()).isCompleted();
        }
    }

    @Test
    void tableAndGuideListEveryMethodThatApplicationsImplement() throws IOException {
        List<String> hooks = Stream.of(
                        StateMachine.class,
                        StateMachine.View.class,
                        FileStateMachine.class,
                        Queryable.class,
                        ConcurrentQueryable.class,
                        ConcurrentQueryable.Read.class,
                        Codec.class,
                        Authorizer.class,
                        CompactionPolicy.class)
                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName())
                .filter(hook -> !NOT_HOOKS.contains(hook))
                .toList();

        assertThat(TABLE).map(Row::method).containsAll(hooks);
        String guide = Files.readString(Path.of("../docs/reference/state-machines.md"));
        for (String hook : hooks) {
            String methodName = hook.substring(hook.indexOf('.') + 1);
            assertThat(guide).contains(methodName + "`");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("cases")
    void faultHasOnlyItsDocumentedEffect(Row row, Fault fault) {
        Effect effect = fault == Fault.INTERRUPT_STATUS ? Effect.IGNORED : row.effect();
        options = application.optionsFor(row.hook()).dataDir(dir.resolve("member"));
        if (row.effect() != Effect.FAILS_START) {
            start();
            submit();
            query(); // waits for the end of the batch
        }
        arm(row, fault);

        Throwable thrown = catchThrowable(() -> row.trigger().run(this));

        assertThat(application.reached).succeedsWithin(RealClock.TIMEOUT);
        application.disarm();
        if (effect == Effect.IGNORED) {
            assertThat(thrown).isNull();
        } else if (effect != Effect.HALTS) {
            assertThat(thrown).isNotNull();
        }
        if (effect == Effect.FAILS_START) {
            return;
        }
        // The member's other state machine is never affected.
        assertThat(member.machine(WordCount.TYPE).submit("word")).isOne();
        if (effect == Effect.HALTS) {
            assertThat(member.readiness().state()).isEqualTo(Readiness.State.HALTED);
        } else {
            submit();
            compact();
        }
    }

    private void arm(Row row, Fault fault) {
        application.arm(row.hook(), () -> {
            if (row.effect() == Effect.FAILS_CALL) {
                arm(row, fault); // a leader checks a failing command twice
            }
            fault.inject();
        });
    }

    private Machine<Long, Long> machine() {
        return member.machine(application.type);
    }

    private PandoClient connect() {
        return PandoClient.connect(member.self().address());
    }

    private void start() {
        member = options.start(LISTEN);
    }

    private void restart() {
        compact();
        member.close();
        member = options.resume(LISTEN);
    }

    private void restoreBackup() throws IOException {
        Path backup = dir.resolve("backup");
        try (PandoClient client = connect();
                OutputStream out = Files.newOutputStream(backup)) {
            client.backup(out);
        }
        options.dataDir(dir.resolve("restored")).restore(LISTEN, backup, 100).close();
    }

    private void submit() {
        machine().submit(1L);
    }

    private void submitThroughClient() {
        try (PandoClient client = connect()) {
            client.machine(application.type).submitAsync(1L).join();
        }
    }

    private void passDeadline() {
        machine().submit(HookedApplication.WAIT);
        submit();
    }

    private void query() {
        machine().read(1L);
    }

    private void awaitRead() {
        machine().queries(application.queries).await(1L, RealClock.TIMEOUT);
    }

    private void readThroughClient() {
        try (PandoClient client = connect()) {
            client.machine(application.type)
                    .queries(application.queries)
                    .readAsync(1L, Consistency.LINEARIZABLE)
                    .join();
        }
    }

    private void beginWaits() {
        CompletableFuture<?> unused = machine().awaitAsync(HookedApplication.WAIT, RealClock.TIMEOUT);
        unused = machine().queries(application.queries).awaitAsync(HookedApplication.WAIT, RealClock.TIMEOUT);
        query();
    }

    private void abandonWaits() {
        beginWaits();
        restart();
    }

    private void compact() {
        member.compactAsync().join();
    }

    private void collectMetrics() {
        assertThat(member.storeMetrics()).isEmpty();
    }

    private void subscribe() {
        member.onTerm(term -> application.hit("Member.onTerm"));
        member.onRoster(roster -> application.hit("Member.onRoster"));
        member.onEvent(event -> application.hit("Member.onEvent"));
        CompletableFuture<Term> later = new CompletableFuture<>();
        member.onTerm(later::complete);
        later.join();
    }
}
