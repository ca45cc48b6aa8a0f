package dev.pando.json;

import dev.pando.internal.evolution.EncodedResult;
import java.io.ByteArrayOutputStream;
import java.util.BitSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects a result's JSON, and the offsets of its maps and floats. Members need those to compare results. Each method
 * takes the number of bytes that the generator has not yet passed to {@link #out}. Not thread-safe.
 */
final class JsonMarks {
    final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private final BitSet maps = new BitSet();
    private final BitSet floats = new BitSet();

    /** @param value what the object represents; null if its serializer does not say */
    void startedObject(@Nullable Object value, int bufferedBytes) {
        if (!(value instanceof Map<?, ?> map) || bufferedBytes < 0) {
            return;
        }
        maps.set(out.size() + bufferedBytes);
        if (map.keySet().stream().anyMatch(key -> key instanceof Float || key instanceof Double)) {
            wroteFloat(bufferedBytes);
        }
    }

    void wroteFloat(int bufferedBytes) {
        if (bufferedBytes >= 0) {
            floats.set(out.size() + bufferedBytes);
        }
    }

    EncodedResult toResult() {
        return new EncodedResult(out.toByteArray(), maps, floats);
    }
}
