package dev.pando.testkit.workload;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The log payload of a write: a key, a unique value, and padding that detects corruption. */
public record Payload(int key, long value) {
    public static final int MIN_BYTES = Integer.BYTES + Long.BYTES;

    public byte[] encode(int bytes) {
        byte[] encoded = new byte[Math.max(bytes, MIN_BYTES)];
        Arrays.fill(encoded, (byte) value);
        ByteBuffer.wrap(encoded).putInt(key).putLong(value);
        return encoded;
    }

    public static Payload decode(byte[] encoded) {
        ByteBuffer buffer = ByteBuffer.wrap(encoded);
        Payload payload = new Payload(buffer.getInt(), buffer.getLong());
        while (buffer.hasRemaining()) {
            if (buffer.get() != (byte) payload.value) {
                throw new IllegalArgumentException("The payload of " + payload + " is corrupt.");
            }
        }
        return payload;
    }

    public static String name(int key) {
        return "k" + key;
    }
}
