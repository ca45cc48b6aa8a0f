package dev.pando.lab.bench;

import java.util.Arrays;
import java.util.Random;

/** Generates fixed-size payloads that rarely repeat. */
final class Payloads {
    private static final int POOL_BYTES = 4 << 20;
    private static final int RUN_BYTES = 32;

    private final byte[] pool;
    private final int bytes;

    private Payloads(byte[] pool, int bytes) {
        this.pool = pool;
        this.bytes = bytes;
    }

    /** Incompressible payloads. */
    static Payloads random(int bytes) {
        byte[] pool = new byte[POOL_BYTES + bytes];
        new Random(1).nextBytes(pool);
        return new Payloads(pool, bytes);
    }

    /** Payloads in which random runs alternate with zeros. They compress to a little more than half. */
    static Payloads compressible(int bytes) {
        byte[] pool = random(bytes).pool;
        for (int i = 0; i < pool.length; i++) {
            pool[i] = i / RUN_BYTES % 2 == 0 ? pool[i] : 0;
        }
        return new Payloads(pool, bytes);
    }

    /** Returns the payload for a number; the same number always gives the same payload. */
    byte[] of(long number) {
        int from = (int) ((number * 0x9e37_79b9_7f4a_7c15L) >>> 42); // spread over the pool
        return Arrays.copyOfRange(pool, from, from + bytes);
    }
}
