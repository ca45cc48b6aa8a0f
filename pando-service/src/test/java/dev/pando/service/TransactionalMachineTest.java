package dev.pando.service;

import static dev.pando.service.TestLeader.MAX_EFFECT_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.NotDoneException;
import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.Counters.Declined;
import dev.pando.service.Counters.Run;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.keys.KeyLimits;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.store.EffectStore;
import dev.pando.service.transactional.TransactionalMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Evaluates and applies exact batches, with a leader whose time and term the test sets. */
final class TransactionalMachineTest {
    private final Counters app = new Counters();
    private final TestLeader leader = new TestLeader();
    private final List<EffectStore.Update<Map<String, Long>>> migrations = new ArrayList<>();
    private final MapStore store = new MapStore.Declared(migrations).empty();

    private TransactionalMachine<?, ?> machine = open(app.handlers());
    private long dueMs;

    private TransactionalMachine<?, ?> open(Handlers<Map<String, Long>, Map<String, Long>> handlers) {
        return new TransactionalMachine<>(handlers.set(), store, migrations.size(), 1_000_000);
    }

    private List<byte[]> evaluate(Command<?>... commands) {
        leader.effects.clear();
        boolean acceptsCommands = machine.begin(leader);
        for (int i = 0; acceptsCommands && i < commands.length; i++) {
            byte[] effect = machine.evaluate(
                    Counters.SERVICE.definition().type().commands().encode(commands[i]), 1);
            leader.effects.add(effect);
        }
        dueMs = machine.end();
        assertThat(leader.effects).allMatch(effect -> effect.length <= MAX_EFFECT_BYTES);
        return List.copyOf(leader.effects);
    }

    /** Returns the result or the error as text, or an empty string for a migration or a deadline. */
    private String apply(byte[] effect) {
        try {
            String json = new String(machine.encodeResult(machine.applyEffect(leader, ByteBuffer.wrap(effect))), UTF_8);
            return json.isEmpty()
                    ? ""
                    : Counters.SERVICE
                            .definition()
                            .type()
                            .results()
                            .decode(json.getBytes(UTF_8))
                            .toString();
        } catch (CommandRejectedException e) {
            return e.getMessage();
        } finally {
            machine.endBatch();
        }
    }

    private List<String> run(Command<?>... commands) {
        return evaluate(commands).stream().map(this::apply).toList();
    }

    private static Command<?> keyed(String key, Run run) {
        return new CommandCodec.Keyed(new RequestKey(RequestKey.idOf(key), run.script(), new KeyLimits(1, 2)), run);
    }

    @Test
    void progressIsThatOfTheStore() {
        store.progress = 7;

        assertThat(machine.progress()).isEqualTo(7);
    }

    @Test
    void handlersSeeEarlierOnesButTheStateChangesOnlyWhenEffectsAreApplied() {
        List<byte[]> effects = evaluate(app.increment("a"), app.increment("a"));
        assertThat(store.counters()).isEmpty();

        assertThat(effects).map(this::apply).containsExactly("1", "2");
        assertThat(store.counters()).isEqualTo(Map.of("a", 2L));
    }

    @Test
    void onlyUndeclaredErrorsAreLoggedAndTheirCallersLearnTheRootCause() {
        Exception wrapped = new IllegalStateException("outer", new IOException("inner"));
        Error overflow = new StackOverflowError("\u20ac".repeat(10_000));

        List<String> outcomes = run(
                app.throwing(wrapped),
                app.throwing(overflow),
                app.throwing(new Declined("no")),
                app.throwing(new CommandRejectedException("rejected")));

        assertThat(outcomes.get(0)).contains("command 'run'", "changed nothing", "outer", "IOException: inner");
        assertThat(outcomes.get(1)).contains("StackOverflowError");
        assertThat(outcomes).endsWith("error declined {} (no)", "rejected");
        assertThat(leader.logged).containsExactly(wrapped, overflow);
        assertThat(store.counters()).isEmpty();
    }

    @Test
    void indexSaysThatItIsUnknown() {
        assertThat(run(app.command((counters, context) -> context.index())).get(0))
                .contains("before its command has a log index");
    }

    @Test
    void changesResultsErrorsAndWakesAllCountTowardsTheEntryLimit() {
        String half = "x".repeat(MAX_EFFECT_BYTES / 2);
        List<String> outcomes = run(
                app.command((counters, context) -> counters.put(half, 1L) + half),
                app.throwing(new Declined(half + half)),
                app.command((counters, context) -> {
                    context.wake(half);
                    return "";
                }));

        assertThat(outcomes).hasSize(3).allMatch(outcome -> outcome.contains("maxEntryBytes"));
        assertThat(store.counters()).isEmpty();
    }

    @Test
    void handlerThatReturnsAfterItsTimeoutFailsAndTheNextOneRuns() {
        Run slow = app.command((counters, context) -> {
            leader.isCancelled = true;
            return counters.put("a", 10L);
        });

        List<String> outcomes = run(slow, app.increment("a"));

        assertThat(outcomes.get(0)).contains("timeout of 1 ms");
        assertThat(outcomes.get(1)).isEqualTo("1");
    }

    @Test
    void requestKeysHoldWithinABatchAndUntilTheyExpire() {
        Run add = app.increment("a");
        List<String> outcomes = run(
                keyed("k", app.throwing(new IOException("a bug leaves the key unused"))),
                keyed("k", add),
                keyed("k", add),
                keyed("k", app.increment("b")),
                keyed("second", add),
                keyed("third", add));
        assertThat(outcomes.subList(1, 3)).containsExactly("1", "1");
        assertThat(outcomes.get(3)).contains("different command");
        assertThat(outcomes.get(5)).contains("its limit is 2");
        assertThat(run(keyed("k", add))).containsExactly("1");

        leader.timeMs = machine.nextDeadlineMs();
        machine.onDeadline(leader);
        assertThat(run(keyed("k", add))).containsExactly("3");
    }

    @Test
    void discardedBatchUsesNoRequestKey() {
        Command<?> add = keyed("k", app.increment("a"));
        evaluate(add);
        run(add);
        assertThat(store.counters()).isEqualTo(Map.of("a", 1L));
    }

    @Test
    void effectFromAnotherStateHaltsAlsoAfterARestore() {
        byte[] stale = evaluate(app.increment("stale")).get(0);
        run(app.increment("a"));
        machine = open(app.handlers());

        assertThatIllegalStateException().isThrownBy(() -> apply(stale)).withMessageContaining("follows effect 0");
    }

    @Test
    void skipFailsTheRestOfItsBatchButNoLaterCommand() {
        Run add = app.increment("a");
        List<byte[]> effects = evaluate(add, add, add);

        assertThat(effects.subList(1, 3)).map(this::apply).allMatch(outcome -> outcome.contains("has skipped"));
        assertThat(run(add)).containsExactly("1");
    }

    @Test
    void effectHasAFixedFormatAndRepeatsItsWakes() {
        byte[] effect = evaluate(app.command((counters, context) -> {
                    context.wake("k");
                    return "v";
                }))
                .get(0);
        apply(effect);

        String outcome = HexFormat.of().formatHex("{\"type\":\"run\",\"value\":\"v\"}".getBytes(UTF_8));
        assertThat(HexFormat.of().formatHex(effect))
                .isEqualTo("0401" + "0000000000000000" + "0372756e" + "0000000000000007" + "00" + "00" + "0000001a"
                        + outcome + "00000001" + "0100000001006b");
        assertThat(leader.woken).containsExactly("k");
    }

    private void useDeadlines() {
        machine = open(app.handlers().onDeadline(counters -> counters.get("due"), (counters, context) -> {
            counters.remove("due");
            counters.put("a", 100 / counters.getOrDefault("divisor", 0L));
        }));
    }

    @Test
    void dueDeadlinePrecedesTheNextCommandOfItsBatch() {
        useDeadlines();
        leader.timeMs = 5;
        assertThat(run(app.increment("divisor"), app.increment("due"), app.increment("a")))
                .containsExactly("1", "1", "", "101");
        assertThat(dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void failingDeadlineBacksOffWhileCommandsContinue() {
        useDeadlines();
        run(app.increment("due"));
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            leader.timeMs = dueMs;
            assertThat(run(app.increment("b" + i))).containsExactly("1");
            delays.add((dueMs - leader.timeMs) / 1_000);
        }
        assertThat(delays).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);
        assertThat(leader.failures).containsExactly(Failure.Kind.DEADLINE);

        run(app.increment("divisor"));
        leader.timeMs = dueMs;
        run();
        assertThat(store.counters()).containsEntry("a", 100L);
        assertThat(leader.failures).isEmpty();
    }

    /** Each counter is a deadline in nanoseconds since the epoch. The handler removes the first, and lists its time. */
    private List<Instant> useInstants(long... deadlinesNanos) {
        List<Instant> times = new ArrayList<>();
        run(app.command((counters, context) -> {
            Arrays.stream(deadlinesNanos).forEach(nanos -> counters.put("job" + counters.size(), nanos));
            return "";
        }));
        machine = open(app.handlers()
                .onDue(
                        counters -> counters.values().stream().findFirst().map(Instant.EPOCH::plusNanos),
                        (counters, now) -> {
                            counters.remove(counters.keySet().iterator().next());
                            times.add(now);
                        }));
        return times;
    }

    @Test
    void instantIsDueByTheLeadersClockAndNeverEarly() {
        List<Instant> times = useInstants(5_000_000_001L);
        leader.timeMs = 900_000;
        leader.dateMs = 1_000;
        run();
        assertThat(dueMs).isEqualTo(904_001);

        leader.timeMs = dueMs;
        leader.dateMs = 5_000;
        assertThat(run()).isEmpty();

        leader.dateMs = 5_001;
        run();
        assertThat(times).containsExactly(Instant.ofEpochMilli(5_001));
        assertThat(dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void instantThatPassedWhileReplicatedTimeStoodStillIsDueAtOnce() {
        List<Instant> times = useInstants(3_600_000_000_000L);
        run();
        assertThat(dueMs).as("the next look at the clock").isEqualTo(60_000);

        leader.term++;
        leader.dateMs = 7_200_000;
        run();
        assertThat(times).containsExactly(Instant.ofEpochMilli(7_200_000));
    }

    @Test
    void overdueInstantsShareABatchEvenIfTheyAreEqual() {
        List<Instant> times = useInstants(-1, 1_000_000, 1_000_000, 2_000_000);
        run();
        assertThat(times).hasSize(4);
        assertThat(dueMs).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void instantsNeedATransactionalService() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Bank.Place.HEAP.handlers().onDue(state -> Optional.empty(), (state, now) -> {}))
                .withMessageContaining("Service.transactional");
    }

    @Test
    void migrationRunsAloneOnceAllMembersHaveItAndIsRetriedOnlyInANewTerm() {
        migrations.add(counters -> counters.put("a", 100 / counters.getOrDefault("divisor", 0L)));
        machine = open(app.handlers());
        Run version = app.command((counters, context) -> context.version());
        assertThat(run(version)).containsExactly("0");

        leader.agreedVersion = 1;
        assertThat(run(version)).containsExactly("");
        assertThat(run(app.increment("divisor"), version)).containsExactly("1", "0");
        assertThat(run()).isEmpty();
        assertThat(leader.failures).containsExactly(Failure.Kind.MIGRATION);

        leader.term++;
        assertThat(run(version)).containsExactly("");
        assertThat(run(version)).containsExactly("1");
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void commandOfALaterVersionIsNotRun() {
        machine = open(app.handlers(Counters.SERVICE.since(1, Run.class), new MapStore.Declared(migrations)));
        assertThatThrownBy(() -> run(app.increment("a")))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("needs version 1");
    }

    @Test
    void timeoutMustBePositiveAndNeedsATransactionalService() {
        assertThatIllegalArgumentException().isThrownBy(() -> app.handlers().handlerTimeout(Duration.ZERO));
        assertThatIllegalStateException()
                .isThrownBy(() -> Bank.Place.HEAP.handlers().handlerTimeout(Duration.ofSeconds(1)))
                .withMessageContaining("Service.transactional");
    }
}
