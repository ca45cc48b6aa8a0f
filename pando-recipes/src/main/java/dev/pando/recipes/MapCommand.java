package dev.pando.recipes;

import dev.pando.AccessRole;
import dev.pando.recipes.call.RecipeLevel;
import dev.pando.recipes.quota.QuotaChange;
import dev.pando.recipes.wire.CompactCodec;
import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands and queries of a {@link ReplicatedMap}. */
sealed interface MapCommand {
    CompactCodec<MapCommand> CODEC = new Format();

    record SetQuota(QuotaChange change) implements MapCommand {}

    /** The expected version that matches any state of the key. */
    long ANY = -1;

    /** The expected version that matches only an absent key. */
    long ABSENT = 0;

    /** The version of a {@link Page} that reads the current keys, even if the map's version is unknown. */
    long LATEST = Long.MAX_VALUE - 1;

    /** Returns the key of a {@link Put} or {@link Remove}. */
    static String changedKey(MapCommand change) {
        return change instanceof Put put ? put.key() : ((Remove) change).key();
    }

    /**
     * Returns the fingerprint of a command whose own fingerprint is 0. The result is never 0, and must stay the same in
     * later versions, because a retry may go to an upgraded member.
     */
    static long fingerprintOf(MapCommand command) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(CODEC.encode(command));
            return ByteBuffer.wrap(digest).getLong() | 1;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every Java runtime must provide it.", e);
        }
    }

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

    /**
     * Applies all changes if all conditions hold. Needs protocol level 2. If the result is not done, its number is the
     * position of the first condition that failed.
     *
     * @param changes {@link Put}s and {@link Remove}s that expect {@link #ANY} version
     * @param fingerprint as for {@link Guarded}, or 0 for none
     */
    record Transaction(List<KeyCondition> conditions, List<MapCommand> changes, long fingerprint)
            implements MapCommand {
        Transaction(List<KeyCondition> conditions, List<MapCommand> changes) {
            this(conditions, changes, 0);
        }
    }

    /** Makes all later snapshots include the recent history; see {@link MapHistory}. Needs protocol level 2. */
    record PersistHistory() implements MapCommand {}

    /**
     * Queries a page of keys.
     *
     * @param first the lowest key to return; not lower than the prefix
     * @param version the version of the map to read, or {@link #ANY} or {@link #LATEST} for the current one
     */
    record Page(String prefix, String first, int limit, long version) implements MapCommand {}

    /**
     * Queries the changes of a key or prefix after a version.
     *
     * @param skip how many changes directly after that version, of any key, earlier results have covered
     * @param isWaiting whether the result is null while there is nothing to report
     */
    record Changes(String key, boolean isPrefix, long after, long skip, boolean isWaiting) implements MapCommand {}

    /** Queries a key. */
    record Lookup(String key) implements MapCommand {}

    /** Queries the number of keys. */
    record Size() implements MapCommand {}

    /**
     * The result of a command or query.
     *
     * @param number the key's version afterwards, or the size of the map
     * @param value the value that a lookup found, otherwise null
     * @param fingerprint that of a {@link Guarded} command or a {@link Transaction}, otherwise 0
     * @param batch the response to a {@link Page} or {@link Changes} query, if the member knows the map's version
     */
    record Result(
            boolean done,
            long number,
            @Nullable MapValue value,
            long fingerprint,
            @Nullable MapBatch batch) {
        private static final int HAS_VALUE = 1;
        private static final int HAS_FINGERPRINT = 2;
        private static final int HAS_BATCH = 4;

        static final CompactCodec<Result> CODEC = new CompactCodec<>() {
            @Override
            protected void write(Result result, DataOutput out) throws IOException {
                out.writeBoolean(result.done);
                Wire.writeNumber(out, result.number);
                MapValue value = result.value;
                MapBatch batch = result.batch;
                out.writeByte((value != null ? HAS_VALUE : 0)
                        | (result.fingerprint != 0 ? HAS_FINGERPRINT : 0)
                        | (batch != null ? HAS_BATCH : 0));
                if (value != null) {
                    MapValue.FORMAT.write(value, out);
                }
                if (result.fingerprint != 0) {
                    out.writeLong(result.fingerprint);
                }
                if (batch != null) {
                    batch.write(out);
                }
            }

            @Override
            protected Result read(DataInput in) throws IOException {
                boolean done = in.readBoolean();
                long number = Wire.readNumber(in);
                int flags = in.readUnsignedByte();
                MapValue value = (flags & HAS_VALUE) != 0 ? MapValue.FORMAT.read(in) : null;
                long fingerprint = (flags & HAS_FINGERPRINT) != 0 ? in.readLong() : 0;
                return new Result(
                        done, number, value, fingerprint, (flags & HAS_BATCH) != 0 ? MapBatch.read(in) : null);
            }
        };

        Result(boolean done, long number, @Nullable MapValue value) {
            this(done, number, value, 0, null);
        }

        Result(boolean done, long number, @Nullable MapValue value, long fingerprint) {
            this(done, number, value, fingerprint, null);
        }

        Result(MapBatch batch) {
            this(true, 0, null, 0, batch);
        }
    }

    /** Encodes a command as a type letter followed by its fields. */
    final class Format extends CompactCodec<MapCommand> {
        private Format() {}

        @Override
        public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
            return switch (typeOf(encoded)) {
                case QuotaChange.TYPE -> AccessRole.ADMIN;
                case 'h' -> AccessRole.READ; // a watch submits PersistHistory
                default -> usual;
            };
        }

        @Override
        public boolean requiresAdminOfEverything(byte[] encoded) {
            return typeOf(encoded) == QuotaChange.TYPE;
        }

        @Override
        public String auditAction(byte[] encoded) {
            return decode(encoded) instanceof SetQuota set ? set.change().describe() : super.auditAction(encoded);
        }

        @Override
        public boolean isUrgent(MapCommand command) {
            return command instanceof SetQuota;
        }

        @Override
        public int requiredProtocolLevel(MapCommand command) {
            if (command instanceof SetQuota) {
                return RecipeLevel.QUOTAS;
            }
            return command instanceof Put
                            || command instanceof Remove
                            || command instanceof Lookup
                            || command instanceof Size
                    ? 1
                    : RecipeLevel.MAP_EXTENSIONS;
        }

        @Override
        protected void write(MapCommand command, DataOutput out) throws IOException {
            if (command instanceof SetQuota quota) {
                quota.change().write(out);
            } else if (command instanceof Put put) {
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
            } else if (command instanceof Transaction transaction) {
                out.writeByte(transaction.fingerprint() == 0 ? 't' : 'T');
                Wire.writeList(out, transaction.conditions(), KeyCondition::write);
                Wire.writeList(out, transaction.changes(), this::write);
                if (transaction.fingerprint() != 0) {
                    out.writeLong(transaction.fingerprint());
                }
            } else if (command instanceof PersistHistory) {
                out.writeByte('h');
            } else if (command instanceof Page page) {
                out.writeByte('k');
                Wire.writeText(out, page.prefix());
                Wire.writeText(out, page.first());
                out.writeInt(page.limit());
                Wire.writeNumber(out, page.version() + 1);
            } else if (command instanceof Changes changes) {
                out.writeByte('w');
                Wire.writeText(out, changes.key());
                out.writeBoolean(changes.isPrefix());
                Wire.writeNumber(out, changes.after());
                Wire.writeNumber(out, changes.skip());
                out.writeBoolean(changes.isWaiting());
            } else if (command instanceof Lookup lookup) {
                out.writeByte('l');
                Wire.writeText(out, lookup.key());
            } else {
                out.writeByte('s');
            }
        }

        @Override
        protected MapCommand read(DataInput in) throws IOException {
            int kind = in.readByte();
            return switch (kind) {
                case QuotaChange.TYPE -> new SetQuota(QuotaChange.read(in));
                case 'g' -> new Guarded(readChange(in.readByte(), in), VersionCondition.read(in), in.readLong());
                case 't', 'T' ->
                    new Transaction(
                            Wire.readList(in, KeyCondition::read),
                            Wire.readList(in, each -> readChange(each.readByte(), each)),
                            kind == 'T' ? in.readLong() : 0);
                case 'h' -> new PersistHistory();
                case 'k' -> new Page(Wire.readText(in), Wire.readText(in), in.readInt(), Wire.readNumber(in) - 1);
                case 'w' ->
                    new Changes(
                            Wire.readText(in),
                            in.readBoolean(),
                            Wire.readNumber(in),
                            Wire.readNumber(in),
                            in.readBoolean());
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
