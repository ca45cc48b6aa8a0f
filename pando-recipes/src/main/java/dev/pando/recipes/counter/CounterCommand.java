package dev.pando.recipes.counter;

import dev.pando.recipes.wire.CompactCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** The commands and queries of a {@code ReplicatedCounter}. */
public sealed interface CounterCommand {
    CompactCodec<CounterCommand> CODEC = new Format();

    record Add(long delta) implements CounterCommand {}

    record CompareAndSet(long expected, long value) implements CounterCommand {}

    /** Queries the value. */
    record Read() implements CounterCommand {}

    /** The result of a command or query. */
    record Result(boolean done, long value) {
        public static final CompactCodec<Result> CODEC = new CompactCodec<>() {
            @Override
            protected void write(Result result, DataOutput out) throws IOException {
                out.writeBoolean(result.done);
                out.writeLong(result.value);
            }

            @Override
            protected Result read(DataInput in) throws IOException {
                return new Result(in.readBoolean(), in.readLong());
            }
        };
    }

    /** Encodes a command as a type letter followed by its fields. */
    final class Format extends CompactCodec<CounterCommand> {
        private Format() {}

        @Override
        protected void write(CounterCommand command, DataOutput out) throws IOException {
            if (command instanceof Add add) {
                out.writeByte('a');
                out.writeLong(add.delta());
            } else if (command instanceof CompareAndSet set) {
                out.writeByte('c');
                out.writeLong(set.expected());
                out.writeLong(set.value());
            } else {
                out.writeByte('r');
            }
        }

        @Override
        protected CounterCommand read(DataInput in) throws IOException {
            int kind = in.readByte();
            return switch (kind) {
                case 'a' -> new Add(in.readLong());
                case 'c' -> new CompareAndSet(in.readLong(), in.readLong());
                case 'r' -> new Read();
                default -> throw new IOException("Unknown counter command type " + kind + ".");
            };
        }
    }
}
