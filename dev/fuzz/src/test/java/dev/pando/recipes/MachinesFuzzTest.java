package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.CompactedException;
import dev.pando.StateMachine;
import dev.pando.fuzz.Allocation;
import dev.pando.recipes.counter.CounterCommand;
import dev.pando.recipes.counter.CounterMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Fuzzes the recipes' commands. Every decodable command must be applied or rejected, because any other exception would
 * halt the state machine on all members. The resulting state must survive a snapshot.
 */
final class MachinesFuzzTest {
    private static final MapWatch NO_OP_WATCH = new MapWatch() {
        @Override
        public void changed(String key, Optional<MapValue> value) {
            // ignored
        }

        @Override
        public void replaced() {
            // ignored
        }
    };

    private record Context(long index, long timeMs) implements CommandContext {
        @Override
        public RandomGenerator random() {
            return new SplittableRandom(index);
        }
    }

    @FuzzTest
    void applyMapCommands(byte[] bytes) throws Exception {
        run(bytes, MapCommand.CODEC, MapCommand.Result.CODEC, () -> new MapMachine(NO_OP_WATCH));
    }

    @FuzzTest
    void applyCounterCommands(byte[] bytes) throws Exception {
        run(bytes, CounterCommand.CODEC, CounterCommand.Result.CODEC, CounterMachine::new);
    }

    @FuzzTest
    void applyLockCommands(byte[] bytes) throws Exception {
        run(bytes, LockCommand.CODEC, LockCommand.Result.CODEC, LockMachine::new);
    }

    @FuzzTest
    void applyQueueCommands(byte[] bytes) throws Exception {
        run(bytes, QueueCommand.CODEC, QueueCommand.Result.CODEC, QueueMachine::new);
    }

    /** Reads the input as commands, each preceded by a length byte and a time-step byte. */
    private static <C, R> void run(
            byte[] bytes, Codec<C> commands, Codec<R> results, Supplier<StateMachine<C, R>> factory) throws Exception {
        Allocation.bounded(bytes.length, () -> {
            StateMachine<C, R> machine = factory.get();
            long index = 0;
            long timeMs = 0;
            int at = 0;
            while (at + 2 < bytes.length) {
                int to = Math.min(bytes.length, at + 2 + Byte.toUnsignedInt(bytes[at]));
                timeMs += 1L << (bytes[at + 1] & 0x1f);
                applyCommand(
                        machine,
                        new Context(++index, timeMs),
                        Arrays.copyOfRange(bytes, at + 2, to),
                        commands,
                        results);
                at = to;
            }
            byte[] state = snapshot(machine);
            StateMachine<C, R> restored = factory.get();
            restored.restore(new ByteArrayInputStream(state));
            assertThat(snapshot(restored)).isEqualTo(state);
            restoreAnything(factory.get(), bytes);
        });
    }

    private static <C, R> void applyCommand(
            StateMachine<C, R> machine, Context context, byte[] encoded, Codec<C> commands, Codec<R> results) {
        C command;
        try {
            command = commands.decode(encoded);
        } catch (IllegalArgumentException expected) {
            return;
        }
        byte[] again = commands.encode(command);
        assertThat(commands.encode(commands.decode(again))).isEqualTo(again);
        try {
            byte[] result = results.encode(machine.apply(context, command));
            assertThat(results.encode(results.decode(result))).isEqualTo(result);
        } catch (CommandRejectedException expected) {
            return; // a rejection is a valid result
        }
        try {
            machine.query(command);
        } catch (CommandRejectedException | CompactedException expected) {
            // fails only that query
        } catch (IllegalArgumentException expected) {
            assertThat(expected).hasMessageStartingWith("The cursor is for version");
        }
    }

    private static byte[] snapshot(StateMachine<?, ?> machine) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot(out);
        return out.toByteArray();
    }

    private static void restoreAnything(StateMachine<?, ?> machine, byte[] bytes) {
        try {
            machine.restore(new ByteArrayInputStream(bytes));
        } catch (IOException expected) {
            // any other exception is a bug
        }
    }
}
