package dev.pando.sqlite.internal.transactional.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/** Hashes SQL values into 64 bits. The log holds the results, so they must never change. Stateless. */
final class Hashes {
    private Hashes() {}

    /** @param value null, a {@code Long}, a {@code Double}, a {@code String} or a {@code byte[]} */
    static long add(long hash, @Nullable Object value) {
        return switch (value) {
            case null -> mix(hash, Codes.SQLITE_NULL);
            case Long integer -> addInteger(hash, integer);
            case Double real -> addReal(hash, real);
            case String text -> addBytes(hash, Codes.SQLITE_TEXT, text.getBytes(UTF_8));
            default -> addBytes(hash, Codes.SQLITE_BLOB, (byte[]) value);
        };
    }

    static long addInteger(long hash, long integer) {
        return mix(mix(hash, Codes.SQLITE_INTEGER), integer);
    }

    static long addReal(long hash, double real) {
        return mix(mix(hash, Codes.SQLITE_FLOAT), Double.doubleToLongBits(real));
    }

    static long addBytes(long hash, int type, byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return mix(mix(hash, type), ((long) bytes.length << Integer.SIZE) | checksum.getValue());
    }

    /** The finalizer of SplitMix64 (Steele, Lea and Flood, 2014), applied to the sum. */
    static long mix(long hash, long value) {
        long mixed = hash + value + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
