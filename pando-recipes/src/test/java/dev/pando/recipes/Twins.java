package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandRejectedException;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Two state machines that receive the same commands through the codec, as two members would. One is occasionally
 * restored from a snapshot, and views of the other must be unaffected by later commands.
 */
final class Twins<C, R> {
    private final MachineType<C, R> type;
    private final Supplier<? extends StateMachine<C, R>> factory;
    private final StateMachine<C, R> steady;
    private StateMachine<C, R> restored;
    private int index;
    private long timeMs;

    Twins(MachineType<C, R> type, Supplier<? extends StateMachine<C, R>> factory) {
        this.type = type;
        this.factory = factory;
        steady = factory.get();
        restored = factory.get();
    }

    /** @param commands generates a random command for a log index; the command may refer to recent indexes */
    void run(long seed, int steps, BiFunction<Random, Integer, C> commands) {
        Random random = new Random(seed);
        Optional<StateMachine.View> view = Optional.empty();
        byte[] viewed = {};
        for (int step = 0; step < steps; step++) {
            index += 1 + random.nextInt(3);
            timeMs += random.nextBoolean() ? 0 : random.nextInt(20);
            // Only one twin gets timer calls, as in a cluster of two versions. Both must still agree.
            assertThat(restored.nextDeadlineMs()).isEqualTo(steady.nextDeadlineMs());
            if (restored.nextDeadlineMs() <= timeMs) {
                restored.onDeadline(new ScriptedContext(index, timeMs));
                assertThat(restored.nextDeadlineMs()).isGreaterThan(timeMs);
            }
            byte[] command = type.commands().encode(commands.apply(random, index));
            assertThat(apply(steady, command))
                    .as("seed %d, step %d", seed, step)
                    .isEqualTo(apply(restored, command));
            byte[] state = bytes(steady);
            assertThat(bytes(restored)).as("seed %d, step %d", seed, step).isEqualTo(state);
            if (random.nextInt(10) == 0) {
                restored = random.nextBoolean() ? factory.get() : restored;
                restore(restored, state);
                assertThat(bytes(restored)).isEqualTo(state);
            }
            if (random.nextInt(10) == 0) {
                assertThat(view.map(Twins::bytes).orElse(viewed)).isEqualTo(viewed); // a view is written only once
                view = steady.view();
                viewed = state;
            }
        }
        assertThat(view.map(Twins::bytes).orElse(viewed)).isEqualTo(viewed);
    }

    private byte[] apply(StateMachine<C, R> machine, byte[] command) {
        try {
            R result = machine.apply(
                    new ScriptedContext(index, timeMs), type.commands().decode(command));
            byte[] encoded = type.results().encode(result);
            assertThat(type.results().encode(type.results().decode(encoded))).isEqualTo(encoded);
            return encoded;
        } catch (CommandRejectedException e) {
            return new byte[] {-1};
        }
    }

    static void restore(StateMachine<?, ?> machine, byte[] state) {
        try {
            machine.restore(new ByteArrayInputStream(state));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] bytes(StateMachine<?, ?> machine) {
        return bytes(machine::snapshot);
    }

    static byte[] bytes(StateMachine.View view) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            view.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
