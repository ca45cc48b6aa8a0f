package dev.pando.transport.tcp;

import dev.pando.transport.codec.BufferedOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The buffers for encoding and encrypting frames, which a thread borrows from a {@link Pool} for one write to a
 * {@link NonBlockingSocket}. Not thread-safe.
 */
final class WriteBuffer extends OutputStream {
    static final int BYTES = 128 << 10;

    private final BufferedOutput out = new BufferedOutput(this, BYTES);
    private @Nullable ByteBuffer encrypted;
    private @Nullable NonBlockingSocket target;

    /** Keeps a few buffers for reuse. Thread-safe. */
    static final class Pool {
        private final AtomicReferenceArray<@Nullable WriteBuffer> free = new AtomicReferenceArray<>(8);

        WriteBuffer borrow(NonBlockingSocket target) {
            WriteBuffer buffer = null;
            for (int i = 0; i < free.length() && buffer == null; i++) {
                buffer = free.getAndSet(i, null);
            }
            if (buffer == null) {
                buffer = new WriteBuffer();
            }
            buffer.target = target;
            return buffer;
        }

        /** Takes back a flushed buffer. After a failed write the buffer may hold data, and must be dropped instead. */
        void giveBack(WriteBuffer buffer) {
            buffer.target = null;
            for (int i = 0; i < free.length(); i++) {
                if (free.compareAndSet(i, null, buffer)) {
                    return;
                }
            }
        }
    }

    /** Returns the output that leads to the socket. */
    BufferedOutput out() {
        return out;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        NonBlockingSocket socket = Objects.requireNonNull(target);
        ByteBuffer plain = ByteBuffer.wrap(bytes, offset, length);
        if (!socket.usesTls()) {
            socket.writeRaw(plain);
            return;
        }
        if (encrypted == null) {
            encrypted = ByteBuffer.allocate(BYTES + (32 << 10)); // the records' overhead fits as well
        }
        socket.writeEncrypted(plain, encrypted);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }
}
