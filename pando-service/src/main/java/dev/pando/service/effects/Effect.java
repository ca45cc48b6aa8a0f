package dev.pando.service.effects;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandRejectedException;
import dev.pando.HandlerFailedException;
import dev.pando.service.keys.RequestKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a handler or a migration has done. {@code docs/reference/storage-format.md} has the encoding.
 *
 * @param name the command's declared name, or one of the names here
 * @param key the request key that the effect uses up
 * @param outcome JSON if the handler has {@link Ending#RETURNED}, and otherwise a message in UTF-8
 * @param changes in the store's format; empty if there are none
 */
@SuppressWarnings("ArrayRecordComponent") // effects are never compared
public record Effect(
        String name,
        long dateMs,
        @Nullable RequestKey key,
        Ending ending,
        byte[] outcome,
        List<Wake> wakes,
        byte[] changes) {
    public static final String MIGRATION = "@migration";
    public static final String DEADLINE = "@deadline";

    /** A change of the write lock for a handler, or the outcome of a command that must wait for that lock. */
    public static final String LOCK = "@lock";

    /** The changes of {@link dev.pando.service.store.EffectStore#upkeep}. */
    public static final String UPKEEP = "@upkeep";

    static final byte[] NOTHING = {};

    /** An effect's size is at most this, plus that of its outcome, wakes and changes. */
    public static final int MAX_OVERHEAD_BYTES = 192;

    /** How a handler has ended. The log holds the ordinals. */
    public enum Ending {
        /** With a result or a declared error. */
        RETURNED,
        /** With a {@link CommandRejectedException}. */
        REJECTED,
        /** With an undeclared error, or at a limit. */
        FAILED
    }

    /** Returns an effect for which no handler has run. */
    public static Effect ofStore(String name, long dateMs, byte[] changes) {
        return new Effect(name, dateMs, null, Ending.RETURNED, NOTHING, List.of(), changes);
    }

    public boolean changesNothing() {
        return changes.length == 0 && wakes.isEmpty();
    }

    /** Returns the exception for the caller of a handler that has not {@link Ending#RETURNED}. */
    public CommandRejectedException toRejection() {
        String message = new String(outcome, UTF_8);
        return ending == Ending.FAILED ? new HandlerFailedException(message) : new CommandRejectedException(message);
    }

    int encodedBytes() {
        int bytes = 1 + name.length() + Long.BYTES + 2 + 2 * Integer.BYTES + outcome.length + changes.length;
        for (Wake wake : wakes) {
            bytes += wake.encodedBytes();
        }
        return key == null ? bytes : bytes + RequestKey.BYTES;
    }

    @SuppressWarnings("EnumOrdinal") // part of the format
    void encode(ByteBuffer out) {
        out.put((byte) name.length()).put(name.getBytes(US_ASCII));
        out.putLong(dateMs);
        out.put((byte) (key == null ? 0 : 1));
        if (key != null) {
            out.put(key.encode());
        }
        out.put((byte) ending.ordinal());
        out.putInt(outcome.length).put(outcome);
        out.putInt(wakes.size());
        wakes.forEach(wake -> wake.encode(out));
        out.put(changes);
    }

    static Effect decode(ByteBuffer in) {
        String name = new String(read(in, in.get()), US_ASCII);
        long dateMs = in.getLong();
        boolean hasKey = in.get() != 0;
        RequestKey key = hasKey ? RequestKey.decode(in) : null;
        Ending ending = Ending.values()[in.get()];
        byte[] outcome = read(in, in.getInt());
        List<Wake> wakes = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            wakes.add(Wake.decode(in));
        }
        return new Effect(name, dateMs, key, ending, outcome, wakes, read(in, in.remaining()));
    }

    private static byte[] read(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
