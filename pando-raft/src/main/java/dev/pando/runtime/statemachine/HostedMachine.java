package dev.pando.runtime.statemachine;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.CommandOutcome;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A user's machine, with what is needed to talk to it. Owned by the machines' loop. */
final class HostedMachine<C, R> {
    private final MachineType<C, R> type;
    private final StateMachine<C, R> machine;
    private final Context context = new Context();

    /** Of the last command. Many results are the same object: they need one between them. */
    private @Nullable CommandOutcome<R> last;

    HostedMachine(MachineType<C, R> type, StateMachine<C, R> machine) {
        this.type = type;
        this.machine = machine;
    }

    MachineType<C, R> type() {
        return type;
    }

    StateMachine<C, R> machine() {
        return machine;
    }

    /**
     * Carries out the command in an entry; an exception is one of the machine, or of its codec.
     *
     * @param alike an entry of the same term and time
     * @param payload of the entry at {@code index}
     */
    CommandOutcome<R> apply(long index, LogEntry alike, ByteBuffer payload) {
        C command = type.commands().decode(payload);
        try {
            return outcome(machine.apply(context.of(index, alike), command));
        } catch (CommandRejectedException e) {
            return new CommandOutcome<>(null, String.valueOf(e.getMessage()));
        }
    }

    private CommandOutcome<R> outcome(R result) {
        CommandOutcome<R> before = last;
        if (before != null && before.value() == result) {
            return before;
        }
        CommandOutcome<R> outcome =
                new CommandOutcome<>(Objects.requireNonNull(result, "The machine gave null for a result."), null);
        last = outcome;
        return outcome;
    }

    /** Answers a query, both as the codecs write them. */
    byte[] query(byte[] encoded) {
        R result = machine.query(type.commands().decode(encoded));
        return type.results().encode(Objects.requireNonNull(result, "The machine gave null for a result."));
    }

    /** What comes with a command: one after the other. */
    private static final class Context implements CommandContext {
        private long index;
        private long term;
        private long timeMs;
        private @Nullable RandomGenerator random;

        Context of(long next, LogEntry alike) {
            index = next;
            term = alike.term();
            timeMs = alike.timeMs();
            random = null;
            return this;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long timeMs() {
            return timeMs;
        }

        @Override
        public RandomGenerator random() {
            RandomGenerator drawn = random;
            if (drawn == null) {
                drawn = new SplittableRandom(index * 0x9E3779B97F4A7C15L ^ term);
                random = drawn;
            }
            return drawn;
        }
    }
}
