package dev.pando.service.effects;

import dev.pando.CommandContext;
import java.nio.ByteBuffer;

/** A handler's request to run waiting queries again, which each member repeats when it applies the effect. */
public record Wake(byte kind, String key) {
    static final byte KEY = 1;
    static final byte ONE = 2;
    static final byte ALL = 3;

    public void repeatOn(CommandContext context) {
        switch (kind) {
            case KEY -> context.wake(key);
            case ONE -> context.wakeOne(key);
            default -> context.wakeAll();
        }
    }

    int encodedBytes() {
        return 1 + Integer.BYTES + key.length() * Character.BYTES;
    }

    void encode(ByteBuffer out) {
        out.put(kind).putInt(key.length());
        key.chars().forEach(unit -> out.putChar((char) unit));
    }

    static Wake decode(ByteBuffer in) {
        byte kind = in.get();
        int length = in.getInt();
        String key = in.asCharBuffer().limit(length).toString();
        in.position(in.position() + length * Character.BYTES);
        return new Wake(kind, key);
    }
}
