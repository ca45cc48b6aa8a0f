package dev.pando.service.values;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.pando.internal.limit.CallMemory;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Collects encoded JSON, and checks its size while it grows, so that a huge value fails early. Not thread-safe. */
public final class MeteredOutput extends OutputStream {
    /** Accepts any size. */
    public static final LongConsumer UNLIMITED = bytes -> {};

    /** Output up to this size is not checked here. The caller checks it when it is complete, with its exact size. */
    private static final int UNCHECKED_BYTES = 64 << 10;

    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

    private static final String REMEDY = "Its result is too large. Return it in pages, for example with limit().";

    private final ByteArrayBuilder collected = new ByteArrayBuilder();
    private final LongConsumer limit;
    private long sizeBytes;

    /** What the limit has thrown; null until it has. */
    private @Nullable RuntimeException exceeded;

    @FunctionalInterface
    public interface Encoder {
        void writeTo(OutputStream out) throws IOException;
    }

    private MeteredOutput(LongConsumer limit) {
        this.limit = limit;
    }

    /** @param limit receives the size so far. What it throws is thrown unchanged, although Jackson wraps it */
    public static byte[] collect(Encoder encoder, LongConsumer limit) throws IOException {
        MeteredOutput out = new MeteredOutput(limit);
        try {
            encoder.writeTo(out);
        } catch (IOException | RuntimeException e) {
            out.requireWithinLimit();
            throw e;
        }
        out.requireWithinLimit();
        return out.collected.toByteArray();
    }

    /** Collects a query's result within a budget. */
    public static byte[] collect(Encoder encoder, CallMemory memory) throws IOException {
        try (CallMemory.Share share = memory.open(REMEDY)) {
            return collect(encoder, new ShareLimit(share));
        }
    }

    private static final class ShareLimit implements LongConsumer {
        private final CallMemory.Share share;
        private long countedBytes;

        ShareLimit(CallMemory.Share share) {
            this.share = share;
        }

        @Override
        public void accept(long bytes) {
            share.hold(2 * bytes); // the chunks, and the array into which they are joined
            share.allocated(bytes - countedBytes);
            countedBytes = bytes;
        }
    }

    private void requireWithinLimit() {
        if (exceeded != null) {
            throw exceeded;
        }
    }

    @Override
    public void write(int value) throws IOException {
        grow(1);
        collected.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        grow(length);
        collected.write(bytes, offset, length);
    }

    private void grow(int bytes) throws IOException {
        sizeBytes += bytes;
        if (sizeBytes > UNCHECKED_BYTES && exceeded == null) {
            try {
                limit.accept(sizeBytes);
            } catch (RuntimeException e) {
                exceeded = e;
            }
        }
        if (exceeded != null || sizeBytes > MAX_ARRAY_BYTES) {
            throw new IOException("The JSON is too large, at " + sizeBytes + " bytes.");
        }
    }
}
