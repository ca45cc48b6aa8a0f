package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.transactional.TransactionalMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deadlines that are the rows of a table. The leader's date and its replicated time are equal. */
final class DueRowsTest {
    record Due(Instant time, String job) {}

    private static final Table<Due, String> DUE = Table.of("due", Due.class, String.class);
    private static final Table<String, String> DONE = Table.of("done", String.class, String.class);
    private static final Tables TABLES = Tables.onHeap(DUE, DONE);
    private static final Service SERVICE = Service.named("jobs");

    private final TestLeader leader = new TestLeader();
    private final Set<String> failing = new HashSet<>();

    /** Each run of the handler, with its time. */
    private final List<String> runs = new ArrayList<>();

    private OpenTables tables;
    private TransactionalMachine<?, ?> machine;

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        tables = new OpenTables(dir, TABLES);
        var handlers = SERVICE.transactional(TABLES).onDue(DUE, (tx, row) -> {
            runs.add(row.getKey().job() + "@" + leader.timeMs);
            tx.put(DONE, row.getKey().job(), row.getValue());
            if (failing.contains(row.getKey().job())) {
                throw new IllegalStateException("a bug");
            }
        });
        machine = new TransactionalMachine<>(handlers.set(), tables.store, 0, 1_000_000);
    }

    @AfterEach
    void close() {
        tables.close();
    }

    private void schedule(String job, long timeMs) throws Exception {
        tables.run(tx -> tx.put(DUE, new Due(Instant.ofEpochMilli(timeMs), job), "for " + job));
    }

    /** Runs each batch that is due up to a time, and returns when the next one is. */
    private long runUntil(long endMs) {
        long dueMs = leader.timeMs;
        for (int batches = 0; dueMs <= endMs; batches++) {
            assertThat(batches).isLessThan(100);
            leader.timeMs = dueMs;
            leader.dateMs = dueMs;
            leader.effects.clear();
            machine.begin(leader);
            dueMs = machine.end();
            leader.effects.forEach(effect -> machine.applyEffect(leader, ByteBuffer.wrap(effect)));
            machine.endBatch();
        }
        return dueMs;
    }

    @Test
    void eachRowIsHandledOnceAtItsInstantAndRemoved() throws Exception {
        schedule("c", 900);
        schedule("b", 500);
        schedule("a", 500);

        assertThat(runUntil(10_000)).isEqualTo(StateMachine.NO_DEADLINE);

        assertThat(runs).containsExactly("a@500", "b@500", "c@900");
        assertThat(tables.<List<String>>read(tx -> tx.scan(DONE).values())).containsExactly("for a", "for b", "for c");
        assertThat(tables.<Long>read(tx -> tx.scan(DUE).count())).isZero();
    }

    @Test
    void failingRowsRemainAndAreRetriedWhileLaterOnesAreOnTime() throws Exception {
        failing.addAll(List.of("a", "b"));
        schedule("a", 100);
        schedule("b", 100);
        schedule("c", 100);
        schedule("d", 2_000);

        runUntil(4_000);

        assertThat(runs).containsExactly("a@100", "b@100", "c@100", "a@1100", "b@1100", "d@2000", "a@3100", "b@3100");
        assertThat(tables.<List<String>>read(tx -> tx.scan(DONE).keys())).containsExactly("c", "d");
        assertThat(leader.failures).containsExactly(Failure.Kind.DEADLINE);
        assertThat(leader.logged.get(0)).hasMessageContainingAll("job=a", "table 'due'", "a bug");

        failing.clear();
        assertThat(runUntil(10_000)).isEqualTo(StateMachine.NO_DEADLINE);
        assertThat(runs).endsWith("a@7100", "b@7100");
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void failureEndsOnceACommandHasRemovedItsRow() throws Exception {
        failing.add("a");
        schedule("a", 100);
        runUntil(100);
        tables.run(tx -> tx.remove(DUE, new Due(Instant.ofEpochMilli(100), "a")));

        assertThat(runUntil(10_000)).isEqualTo(StateMachine.NO_DEADLINE);
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void tableMustBeDeclaredAndStartWithAnInstant() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SERVICE.transactional(Tables.onHeap(DONE)).onDue(DUE, (tx, row) -> {}))
                .withMessageContaining("does not have this table 'due'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SERVICE.transactional(TABLES).onDue(DONE, (tx, row) -> {}))
                .withMessageContaining("Its key must be an Instant");
    }
}
