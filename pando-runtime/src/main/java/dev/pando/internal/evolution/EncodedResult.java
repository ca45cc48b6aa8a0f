package dev.pando.internal.evolution;

import java.util.BitSet;

/**
 * A command's encoded result. JSON text does not show whether an object is a map or whether a number is a
 * {@code float}, so Pando's JSON codecs mark those as they write them. Immutable.
 */
public final class EncodedResult {
    private static final BitSet NONE = new BitSet();

    private final byte[] bytes;
    private final BitSet maps;
    private final BitSet floats;

    /** Creates a result without marks. */
    public EncodedResult(byte[] bytes) {
        this(bytes, NONE, NONE);
    }

    /**
     * @param maps the offset after the opening brace of each map
     * @param floats the offset after each float, and after the opening brace of each map whose keys are
     *     floating-point numbers
     */
    public EncodedResult(byte[] bytes, BitSet maps, BitSet floats) {
        this.bytes = bytes;
        this.maps = maps;
        this.floats = floats;
    }

    /** Returns the bytes, which must not be modified. */
    public byte[] bytes() {
        return bytes;
    }

    boolean isMap(int offset) {
        return maps.get(offset);
    }

    boolean isFloat(int offset) {
        return floats.get(offset);
    }
}
