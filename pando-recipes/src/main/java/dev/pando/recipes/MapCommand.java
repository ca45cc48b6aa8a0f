package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The commands and queries of a {@link ReplicatedMap}. */
sealed interface MapCommand {
    CompactCodec<MapCommand> CODEC = new Format();

    /** The expected version that matches any state of the key. */
    long ANY = -1;

    /** The expected version that matches only an absent key. */
    long ABSENT = 0;

    /**
     * Sets a key.
     *
     * @param expected the required current version, {@link #ABSENT} or {@link #ANY}
     * @param ttlMs the time to live, or 0 for no expiry
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Put(String key, byte[] value, long expected, long ttlMs) implements MapCommand {}

    /** @param expected as for {@link Put} */
    record Remove(String key, long expected) implements MapCommand {}

    /**
     * Sets or removes a key if a condition holds. Needs protocol level 2.
     *
     * @param change a {@link Put} or {@link Remove} that expects {@link #ANY} version
     * @param fingerprint identifies the request, and is returned in the result; never 0
     */
    record Guarded(MapCommand change, VersionCondition condition, long fingerprint) implements MapCommand {}

    /** Queries a key. */
    record Lookup(String key) implements MapCommand {}

    /** Queries the number of keys. */
    record Size() implements MapCommand {}

    /**
     * The result of a command or query.
     *
     * @param number the key's version afterwards, or the size of the map
     * @param value the value that a lookup found, otherwise null
     * @param fingerprint that of a {@link Guarded} command, otherwise 0
     */
    record Result(boolean done, long number, @Nullable MapValue value, long fingerprint) {
        private static final int HAS_VALUE = 1;
        private static final int HAS_FINGERPRINT = 2;

        static final CompactCodec<Result> CODEC = new CompactCodec<>() {
            @Override
            void write(Result result, DataOutput out) throws IOException {
                out.writeBoolean(result.done);
                Wire.writeNumber(out, result.number);
                MapValue value = result.value;
                out.writeByte((value != null ? HAS_VALUE : 0) | (result.fingerprint != 0 ? HAS_FINGERPRINT : 0));
                if (value != null) {
                    MapValue.FORMAT.write(value, out);
                }
                if (result.fingerprint != 0) {
                    out.writeLong(result.fingerprint);
                }
            }

            @Override
            Result read(DataInput in) throws IOException {
                boolean done = in.readBoolean();
                long number = Wire.readNumber(in);
                int flags = in.readUnsignedByte();
                MapValue value = (flags & HAS_VALUE) != 0 ? MapValue.FORMAT.read(in) : null;
                return new Result(done, number, value, (flags & HAS_FINGERPRINT) != 0 ? in.readLong() : 0);
            }
        };

        Result(boolean done, long number, @Nullable MapValue value) {
            this(done, number, value, 0);
        }
    }

    /** Encodes a command as a type letter followed by its fields. */
    final class Format extends CompactCodec<MapCommand> {
        private Format() {}

        @Override
        void write(MapCommand command, DataOutput out) throws IOException {
            if (command instanceof Put put) {
                out.writeByte('p');
                Wire.writeText(out, put.key());
                Wire.writeBytes(out, put.value());
                Wire.writeNumber(out, put.expected() + 1);
                Wire.writeNumber(out, put.ttlMs());
            } else if (command instanceof Remove remove) {
                out.writeByte('r');
                Wire.writeText(out, remove.key());
                Wire.writeNumber(out, remove.expected() + 1);
            } else if (command instanceof Guarded guarded) {
                out.writeByte('g');
                write(guarded.change(), out);
                guarded.condition().write(out);
                out.writeLong(guarded.fingerprint());
            } else if (command instanceof Lookup lookup) {
                out.writeByte('l');
                Wire.writeText(out, lookup.key());
            } else {
                out.writeByte('s');
            }
        }

        @Override
        MapCommand read(DataInput in) throws IOException {
            int kind = in.readByte();
            return switch (kind) {
                case 'g' -> new Guarded(readChange(in.readByte(), in), VersionCondition.read(in), in.readLong());
                case 'l' -> new Lookup(Wire.readText(in));
                case 's' -> new Size();
                default -> readChange(kind, in);
            };
        }

        private static MapCommand readChange(int kind, DataInput in) throws IOException {
            return switch (kind) {
                case 'p' ->
                    new Put(Wire.readText(in), Wire.readBytes(in), Wire.readNumber(in) - 1, Wire.readNumber(in));
                case 'r' -> new Remove(Wire.readText(in), Wire.readNumber(in) - 1);
                default -> throw new IOException("Unknown map command type " + kind + ".");
            };
        }
    }
}
