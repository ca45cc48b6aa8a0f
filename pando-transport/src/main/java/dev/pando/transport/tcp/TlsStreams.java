package dev.pando.transport.tcp;

import dev.pando.transport.tls.TlsTasks;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * TLS streams built on an {@code SSLEngine}. Unlike an {@code SSLSocket}, they support non-blocking writes of small
 * batches ({@link NonBlockingOutput}). Data written together is sent together, in records of at most 16 KiB.
 *
 * <p>One thread performs the handshake first. After that one thread reads, and one thread at a time writes.
 */
final class TlsStreams {
    /** The receive buffer holds several TLS records, to save reads. */
    private static final int RECEIVED_BYTES = 64 << 10;

    /** How many full records go out with one write. */
    private static final int MAX_RECORDS = 8;

    private static final int FIRST_CONTENT_TYPE = 20;
    private static final int LAST_CONTENT_TYPE = 24;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final SSLEngine engine;
    /** The maximum record size, which the engine may raise during the handshake. */
    private int recordBytes;

    private final Input input = new Input();
    private final Output output = new Output();

    private InputStream rawInput;
    private OutputStream rawOutput;

    /** Thrown when the peer does not use TLS. */
    static final class PlainTextException extends IOException {
        private static final long serialVersionUID = 1L;

        PlainTextException() {
            super("The peer uses plaintext, but this side uses TLS: configure certificates on both sides or on "
                    + "neither");
        }
    }

    TlsStreams(SSLEngine engine, InputStream rawInput, OutputStream rawOutput) {
        this.engine = engine;
        this.rawInput = rawInput;
        this.rawOutput = rawOutput;
        this.recordBytes = engine.getSession().getPacketBufferSize();
    }

    /**
     * Continues a session whose handshake is complete. {@link #switchTo} must follow.
     *
     * @param unread the bytes that were received but not yet decrypted
     */
    static TlsStreams established(SSLEngine engine, byte[] unread) {
        TlsStreams streams = new TlsStreams(engine, InputStream.nullInputStream(), OutputStream.nullOutputStream());
        streams.input.received.clear().put(unread).flip();
        streams.input.hasBegun = true;
        return streams;
    }

    /** Switches to other raw streams of the same connection. */
    void switchTo(InputStream rawInput, OutputStream rawOutput) {
        this.rawInput = rawInput;
        this.rawOutput = rawOutput;
    }

    InputStream input() {
        return input;
    }

    NonBlockingOutput output() {
        return output;
    }

    /**
     * Performs the TLS handshake.
     *
     * @throws SSLException if either side does not trust the other; the peer has been sent an alert
     * @throws PlainTextException if the peer does not use TLS
     */
    void handshake() throws IOException {
        try {
            engine.beginHandshake();
            while (handshakeStep()) {
                // each call performs one step
            }
            recordBytes = engine.getSession().getPacketBufferSize();
        } catch (SSLException e) {
            sendAlert(e);
            throw e;
        }
    }

    /** @return whether there is more to do */
    private boolean handshakeStep() throws IOException {
        HandshakeStatus status = engine.getHandshakeStatus();
        switch (status) {
            case NEED_TASK -> TlsTasks.run(engine);
            case NEED_WRAP -> output.sendHandshakeData();
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                if (!input.advance()) {
                    throw new EOFException(
                            "The peer closed the connection during the TLS handshake: does it have TLS enabled?");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Sends the engine's pending alert to the peer. */
    private void sendAlert(SSLException failure) {
        try {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                output.sendHandshakeData();
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Sends the TLS close notification. */
    void finish() throws IOException {
        engine.closeOutbound();
        output.sendHandshakeData();
    }

    private final class Input extends InputStream {
        private final byte[] array = new byte[RECEIVED_BYTES];
        /** Bytes received but not yet decrypted. */
        private final ByteBuffer received = ByteBuffer.wrap(array).limit(0);
        /** Decrypted bytes that did not fit in the caller's buffer. */
        private ByteBuffer overflow = EMPTY;

        private boolean hasBegun;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        /** Blocks for the first bytes, then reads whatever else is available without blocking. */
        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            ByteBuffer wanted = ByteBuffer.wrap(target, offset, length);
            while (true) {
                if (overflow.hasRemaining()) {
                    int count = Math.min(overflow.remaining(), wanted.remaining());
                    overflow.get(target, wanted.position(), count);
                    return wanted.position() + count - offset;
                }
                SSLEngineResult.Status status = decrypt(wanted);
                int count = wanted.position() - offset;
                switch (status) {
                    case OK -> {
                        if (!wanted.hasRemaining()) {
                            return count;
                        }
                    }
                    case BUFFER_UNDERFLOW -> {
                        if (count > 0) {
                            return count;
                        }
                        if (!receive()) {
                            return -1;
                        }
                    }
                    case BUFFER_OVERFLOW -> {
                        if (count > 0) {
                            return count;
                        }
                        if (!decryptToOverflow()) {
                            return -1;
                        }
                    }
                    case CLOSED -> {
                        return count > 0 ? count : -1;
                    }
                }
            }
        }

        private SSLEngineResult.Status decrypt(ByteBuffer target) throws SSLException {
            SSLEngineResult result = engine.unwrap(received, target);
            if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
                TlsTasks.run(engine);
            }
            return result.getStatus();
        }

        /**
         * Decrypts a complete record into a spare buffer. The engine demands space for a record before it checks
         * whether the record is complete.
         *
         * @return false if the peer has closed the connection
         */
        private boolean decryptToOverflow() throws IOException {
            int needed = engine.getSession().getApplicationBufferSize();
            ByteBuffer buffer = overflow.capacity() >= needed ? overflow.clear() : ByteBuffer.allocate(needed);
            SSLEngineResult.Status status = decrypt(buffer);
            overflow = buffer.flip();
            if (status == SSLEngineResult.Status.BUFFER_OVERFLOW
                    && engine.getSession().getApplicationBufferSize() <= needed) {
                throw new SSLException("a TLS record is larger than the size that the SSLEngine reported");
            }
            return status != SSLEngineResult.Status.BUFFER_UNDERFLOW || receive();
        }

        /**
         * Feeds handshake data to the engine.
         *
         * @return false if the peer has closed the connection
         */
        boolean advance() throws IOException {
            SSLEngineResult.Status status = engine.unwrap(received, EMPTY).getStatus();
            return switch (status) {
                case OK -> true;
                case BUFFER_UNDERFLOW -> receive();
                case BUFFER_OVERFLOW ->
                    throw new SSLException("application data arrived before the handshake was complete");
                case CLOSED -> false;
            };
        }

        private boolean receive() throws IOException {
            received.compact();
            int count = rawInput.read(array, received.position(), received.remaining());
            received.position(received.position() + Math.max(0, count)).flip();
            if (count > 0 && !hasBegun) {
                hasBegun = true;
                int contentType = array[0];
                if (contentType < FIRST_CONTENT_TYPE || contentType > LAST_CONTENT_TYPE) {
                    throw new PlainTextException();
                }
            }
            return count > 0;
        }
    }

    private final class Output extends NonBlockingOutput {
        private byte[] array = new byte[recordBytes];
        /** The start of the encrypted bytes that are not yet written. */
        private int begin;
        /** The end of the encrypted bytes that are not yet written. */
        private int end;

        /** Sends the engine's own messages: handshake data and alerts. */
        void sendHandshakeData() throws IOException {
            encrypt(EMPTY);
            drain();
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            ByteBuffer plain = ByteBuffer.wrap(bytes, offset, length);
            do {
                drain();
                encryptAll(plain);
            } while (plain.hasRemaining());
            drain();
        }

        @Override
        int writeNow(byte[] bytes, int offset, int length) throws IOException {
            if (!drainNow()) {
                return 0;
            }
            ByteBuffer plain = ByteBuffer.wrap(bytes, offset, length);
            encryptAll(plain);
            drainNow();
            return plain.position() - offset;
        }

        @Override
        boolean hasBuffered() {
            return begin < end;
        }

        @Override
        public void flush() throws IOException {
            drain();
        }

        /** Encrypts as much as one write sends. All earlier encrypted bytes must have been written. */
        private void encryptAll(ByteBuffer plain) throws SSLException {
            int records = Math.min(MAX_RECORDS, 1 + plain.remaining() / (16 << 10));
            if (array.length < records * recordBytes) {
                array = new byte[records * recordBytes];
            }
            while (plain.hasRemaining() && array.length - end >= recordBytes) {
                encrypt(plain);
            }
        }

        private void encrypt(ByteBuffer plain) throws SSLException {
            ByteBuffer free = ByteBuffer.wrap(array, end, array.length - end);
            SSLEngineResult result = engine.wrap(plain, free);
            end = free.position();
            if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
                int needed = end + engine.getSession().getPacketBufferSize();
                if (array.length >= needed) {
                    throw new SSLException("a TLS record is larger than the size that the SSLEngine reported");
                }
                array = Arrays.copyOf(array, needed);
                encrypt(plain);
                return;
            }
            if (result.getStatus() == SSLEngineResult.Status.CLOSED && plain.hasRemaining()) {
                throw new SSLException("the TLS session is closed");
            }
            if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
                TlsTasks.run(engine);
            }
        }

        private void drain() throws IOException {
            if (begin < end) {
                rawOutput.write(array, begin, end - begin);
            }
            begin = 0;
            end = 0;
        }

        /** @return whether nothing is left */
        private boolean drainNow() throws IOException {
            if (begin < end && rawOutput instanceof NonBlockingOutput nonBlocking) {
                begin += nonBlocking.writeNow(array, begin, end - begin);
            }
            if (begin < end) {
                return false;
            }
            begin = 0;
            end = 0;
            return true;
        }
    }
}
