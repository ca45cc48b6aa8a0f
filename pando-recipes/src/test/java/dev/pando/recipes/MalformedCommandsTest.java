package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.CommandRejectedException;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.recipes.counter.CounterCommand;
import dev.pando.recipes.counter.CounterMachine;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Every command either fails to decode or applies, because the leader admits whatever decodes. */
final class MalformedCommandsTest {
    private static final long[] EXTREMES = {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE};

    private static <C, R> void check(
            MachineType<C, R> type, StateMachine<C, R> machine, Function<Long, List<C>> commands) {
        long index = 0;
        for (long number : EXTREMES) {
            for (C command : commands.apply(number)) {
                byte[] valid = type.commands().encode(command);
                for (int length = 0; length <= valid.length + 1; length++) {
                    byte[] resized = Arrays.copyOf(valid, length);
                    if (length != valid.length) {
                        assertThatIllegalArgumentException()
                                .isThrownBy(() -> type.commands().decode(resized))
                                .withMessageMatching(".*(the data is truncated|unexpected trailing bytes)\\.");
                    }
                }
                for (int at = 0; at < valid.length; at++) {
                    for (int flipped : new int[] {0, 0x01, 0x7f, 0x80, 0xff}) {
                        byte[] changed = valid.clone();
                        changed[at] = (byte) (changed[at] ^ flipped);
                        applyIfDecodable(type, machine, ++index, changed);
                    }
                }
            }
        }
        Twins.restore(machine, Twins.bytes(machine));
    }

    private static <C, R> void applyIfDecodable(
            MachineType<C, R> type, StateMachine<C, R> machine, long index, byte[] bytes) {
        C command;
        try {
            command = type.commands().decode(bytes);
        } catch (IllegalArgumentException rejected) {
            return;
        }
        try {
            assertThat(type.results().encode(machine.apply(new ScriptedContext(index, index), command)))
                    .isNotEmpty();
        } catch (CommandRejectedException e) {
            assertThat(e).hasMessageContaining("overflow");
        }
        machine.onDeadline(new ScriptedContext(index, index));
        assertThat(machine.nextDeadlineMs()).isGreaterThan(index);
    }

    @Test
    void everyDecodableMapCommandApplies() {
        MapWatch ignored = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {}

            @Override
            public void replaced() {}
        };
        check(
                ReplicatedMap.type("m"),
                new MapMachine(ignored),
                n -> List.of(
                        new MapCommand.Put("é", new byte[2], MapCommand.ANY, n),
                        new MapCommand.Remove("é", n),
                        new MapCommand.Lookup("é"),
                        new MapCommand.Transaction(
                                List.of(new KeyCondition("a", new VersionCondition(true, List.of(n)), null)),
                                List.of(new MapCommand.Put("é", new byte[2], MapCommand.ANY, n))),
                        new MapCommand.PersistHistory(),
                        new MapCommand.Page("é", "é", 1, n),
                        new MapCommand.Changes("é", true, n, n, true),
                        new MapCommand.Size()));
    }

    @Test
    void everyDecodableLockCommandApplies() {
        check(
                ReplicatedLock.type("l"),
                new LockMachine(),
                n -> List.of(
                        new LockCommand.TryLock("é", "ann", n),
                        new LockCommand.Renew("é", n, n),
                        new LockCommand.Unlock("é", n),
                        new LockCommand.Acquire("é", "ann", n, n),
                        new LockCommand.Turn("é", n),
                        new LockCommand.Lookup("é")));
    }

    @Test
    void everyDecodableQueueCommandApplies() {
        check(
                ReplicatedQueue.type("q"),
                new QueueMachine(),
                n -> List.of(
                        new QueueCommand.Offer(new byte[2]),
                        new QueueCommand.Take(n),
                        new QueueCommand.Renew(n, n),
                        new QueueCommand.Done(n),
                        new QueueCommand.GiveBack(n),
                        new QueueCommand.GiveBackLater(n, n),
                        new QueueCommand.UndoTake(n),
                        new QueueCommand.LimitDeliveries(n),
                        new QueueCommand.Requeue(n),
                        new QueueCommand.Discard(n),
                        new QueueCommand.DeadLetters(n, n),
                        new QueueCommand.Available(),
                        new QueueCommand.Size()));
    }

    @Test
    void everyDecodableCounterCommandApplies() {
        check(
                ReplicatedCounter.type("c"),
                new CounterMachine(),
                n -> List.of(
                        new CounterCommand.Add(n), new CounterCommand.CompareAndSet(n, n), new CounterCommand.Read()));
    }
}
