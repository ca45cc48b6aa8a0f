package dev.pando.docs;

import dev.pando.internal.limit.HeapLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Generates the configuration reference, by filling the options' ranges and the heap's limits into a template. */
final class LimitsReference {
    static final String PAGE = "docs/reference/configuration.md";

    /** The buffers that writers alone can fill. */
    private static final Set<HeapLimit> WRITE_PATH = Set.of(
            HeapLimit.PENDING_APPENDS,
            HeapLimit.BACKLOG,
            HeapLimit.CACHED_ENTRIES,
            HeapLimit.CACHED_RESULTS,
            HeapLimit.RECEIVED_PACKETS);

    private static final String TEMPLATE = "dev/doc-tests/configuration.template";

    /** A heap at which no limit has reached its maximum. */
    private static final long SMALL_HEAP_BYTES = 64 << 20;

    private LimitsReference() {}

    static String write(Path root) throws IOException {
        String text = Files.readString(root.resolve(TEMPLATE));
        for (HeapLimit limit : HeapLimit.values()) {
            text = fill(text, limit.name(), describe(limit));
        }
        text = fill(text, "RANGES", OptionsReference.ranges());
        text = fill(text, "HEADROOM", HeapLimit.HEADROOM);
        text = fill(text, "BASE", OptionsReference.bytes(HeapLimit.BASE_BYTES));
        text = fill(text, "REPLICA", OptionsReference.bytes(HeapLimit.REPLICA_BYTES));
        long writePathPercent = Math.round(100.0 * writePathBytes(SMALL_HEAP_BYTES) / SMALL_HEAP_BYTES);
        return fill(text, "WRITE_PATH", writePathPercent);
    }

    static long writePathBytes(long heapBytes) {
        return WRITE_PATH.stream().mapToLong(limit -> limit.bytes(heapBytes)).sum();
    }

    /** Returns a limit's share of the heap and its maximum, which it derives from a small and an unlimited heap. */
    private static String describe(HeapLimit limit) {
        long divisor = SMALL_HEAP_BYTES / limit.bytes(SMALL_HEAP_BYTES);
        long maxBytes = limit.bytes(Long.MAX_VALUE);
        String share = "1/" + divisor;
        boolean hasMaximum = maxBytes != Long.MAX_VALUE / divisor;
        return hasMaximum ? share + ", at most " + OptionsReference.bytes(maxBytes) : share;
    }

    private static String fill(String text, String name, Object value) {
        if (!text.contains("{" + name + "}")) {
            throw new IllegalStateException(TEMPLATE + " lacks {" + name + "}. Add a row for it.");
        }
        return text.replace("{" + name + "}", value.toString());
    }
}
