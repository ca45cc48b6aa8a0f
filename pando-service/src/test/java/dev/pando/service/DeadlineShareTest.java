package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.NotDoneException;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.EffectChain;
import dev.pando.service.timers.DeadlineShare;
import dev.pando.service.transactional.TransactionalMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that overdue deadlines run together in batches, and that {@link DeadlineShare} divides the leader's time
 * between them and commands. Handlers take virtual time.
 */
final class DeadlineShareTest {
    private static final int ROWS = 3_000;
    private static final int RUNS_PER_BATCH = 1_024;
    private static final Table<Due, Boolean> DUE = Table.of("due", Due.class, Boolean.class);
    private static final Table<String, Long> COUNTS = Table.of("counts", String.class, Long.class);
    private static final Tables TABLES = Tables.onHeap(DUE, COUNTS);
    private static final Service SERVICE = Service.named("jobs").command("work", Work.class);

    private final TestLeader leader = new TestLeader();
    private OpenTables tables;
    private long deadlineNanos;
    private long commandNanos;
    private int handled;

    record Due(Instant time, int number) {}

    record Work(long micros) implements Command<Void> {}

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        tables = new OpenTables(dir, TABLES);
        for (int row = 0; row < ROWS; row++) {
            Due due = new Due(Instant.EPOCH, row);
            tables.run(tx -> tx.put(DUE, due, true));
        }
    }

    @AfterEach
    void close() {
        tables.close();
    }

    private Handlers<Transaction, ReadTransaction> handlers() {
        return SERVICE.transactional(TABLES).onVoidCommand(Work.class, (tx, work) -> {
            leader.nanos += TimeUnit.MICROSECONDS.toNanos(work.micros());
            commandNanos += TimeUnit.MICROSECONDS.toNanos(work.micros());
        });
    }

    private TransactionalMachine<?, ?> withDeadlinesTakingMicros(long micros) {
        return machineOf(handlers().onDue(DUE, (tx, row) -> {
            leader.nanos += TimeUnit.MICROSECONDS.toNanos(micros);
            deadlineNanos += TimeUnit.MICROSECONDS.toNanos(micros);
            handled++;
        }));
    }

    private TransactionalMachine<?, ?> machineOf(Handlers<Transaction, ReadTransaction> handlers) {
        return new TransactionalMachine<>(
                handlers.set(), tables.store, /* declaredVersion= */ 0, /* timeoutNanos= */ Long.MAX_VALUE);
    }

    /** Evaluates and applies a batch, and returns when the next one is due. */
    private long runBatch(TransactionalMachine<?, ?> machine, int commands, long micros) {
        leader.effects.clear();
        leader.hasCommands = commands > 0;
        machine.begin(leader);
        for (int i = 0; i < commands; i++) {
            leader.effects.add(
                    machine.evaluate(SERVICE.definition().type().commands().encode(new Work(micros)), 1));
        }
        long dueMs = machine.end();
        leader.effects.forEach(effect -> machine.applyEffect(leader, ByteBuffer.wrap(effect)));
        machine.endBatch();
        return dueMs;
    }

    private List<Integer> sizesOfBatchesDueNow(TransactionalMachine<?, ?> machine) {
        List<Integer> sizes = new ArrayList<>();
        for (long dueMs = 0; dueMs == 0 && sizes.size() < 100; ) {
            dueMs = runBatch(machine, /* commands= */ 0, /* micros= */ 0);
            sizes.add((int) leader.effects.stream()
                    .filter(effect ->
                            EffectChain.decode(ByteBuffer.wrap(effect)).name().equals(Effect.DEADLINE))
                    .count());
        }
        return sizes;
    }

    @Test
    void backgroundWorkYieldsToWaitingCommandsHoweverLongTheLastBatchTook() {
        DeadlineShare share = new DeadlineShare(/* isBackground= */ true);
        share.commandStarts(0);
        share.commandEnds(1);
        long startNanos = 10 * DeadlineShare.TURN_NANOS;

        share.beginTurn(startNanos, /* areCommandsWaiting= */ true);
        share.charge(startNanos + DeadlineShare.TURN_NANOS / 4);

        assertThat(share.mayRun()).isFalse();
    }

    @Test
    void rowsThatAreDueTogetherShareBatches() {
        assertThat(sizesOfBatchesDueNow(withDeadlinesTakingMicros(1)))
                .containsExactly(RUNS_PER_BATCH, RUNS_PER_BATCH, ROWS - 2 * RUNS_PER_BATCH);
        assertThat(handled).isEqualTo(ROWS);
    }

    @Test
    void computedDeadlinesWithOneTimeShareBatches() {
        var machine = machineOf(handlers()
                .onDeadline(
                        tx -> tx.scan(DUE).first().isPresent() ? Long.valueOf(0) : null,
                        (tx, context) -> tx.remove(
                                DUE, tx.scan(DUE).first().orElseThrow().getKey())));

        assertThat(sizesOfBatchesDueNow(machine))
                .containsExactly(RUNS_PER_BATCH, RUNS_PER_BATCH, ROWS - 2 * RUNS_PER_BATCH);
    }

    @Test
    void handlerThatChangesRowsButLeavesItsDeadlineDueIsSlowedDown() {
        var machine = machineOf(handlers()
                .onDeadline(tx -> 0L, (tx, context) -> tx.update(COUNTS, "runs", 0L, runs -> runs + 1)));

        int runsBeforeSlowdown = 50_000;
        long slowIntervalMs = 20;

        assertThat(sizesOfBatchesDueNow(machine)).hasSize(Math.ceilDiv(runsBeforeSlowdown, RUNS_PER_BATCH));
        assertThat(runBatch(machine, /* commands= */ 0, /* micros= */ 0)).isEqualTo(slowIntervalMs);
        assertThat(leader.effects).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"100000, 100, 500", "1000, 200000, 1", "5000, 5000, 10"})
    void deadlinesAndCommandsEachGetHalfOfTheTime(long deadlineMicros, long commandMicros, int commandsPerBatch) {
        var machine = withDeadlinesTakingMicros(deadlineMicros);

        for (int batch = 0; batch < 12; batch++) {
            runBatch(machine, commandsPerBatch, commandMicros);
        }

        assertThat((double) deadlineNanos / (deadlineNanos + commandNanos)).isBetween(0.4, 0.6);
    }

    @Test
    void commandIsNotRunIfItsCallerLeavesDuringTheDeadlinesTurn() {
        var machine = withDeadlinesTakingMicros(100_000);
        leader.callerLeavesAtNanos = TimeUnit.MILLISECONDS.toNanos(350);

        assertThatThrownBy(() -> runBatch(machine, /* commands= */ 2, /* micros= */ 200_000))
                .isInstanceOf(NotDoneException.class);

        assertThat(commandNanos).isEqualTo(TimeUnit.MILLISECONDS.toNanos(200));
    }

    @Test
    void slowDeadlinesWaitForALoneCallerOnlyWhileItKeepsCalling() {
        var machine = withDeadlinesTakingMicros(100_000);
        runBatch(machine, /* commands= */ 0, /* micros= */ 0);

        for (int call = 0; call < 50; call++) {
            assertThat(runBatch(machine, /* commands= */ 1, /* micros= */ 100))
                    .as("the next batch without a command")
                    .isPositive();
        }

        assertThat(handled).isEqualTo(1);
        runBatch(machine, /* commands= */ 0, /* micros= */ 0);
        assertThat(handled).isEqualTo(2);
    }

    /** Callers that wait for their commits leave some batches without commands. */
    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void batchWithoutCommandsGivesBackgroundWorkNoTurnUntilTheCallersHaveLeft(boolean isBackground, boolean mayRun) {
        long millisecond = 1_000_000;
        DeadlineShare share = new DeadlineShare(isBackground);
        share.commandStarts(0);
        share.beginTurn(millisecond, /* areCommandsWaiting= */ true);
        share.charge(10 * millisecond);

        share.beginTurn(11 * millisecond, /* areCommandsWaiting= */ false);
        assertThat(share.mayRun()).isEqualTo(mayRun);

        share.beginTurn(DeadlineShare.TURN_NANOS, /* areCommandsWaiting= */ false);
        assertThat(share.mayRun()).isTrue();
    }
}
