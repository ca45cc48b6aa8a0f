package dev.pando.transport.tcp;

import dev.pando.transport.tls.TlsTasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An accepted socket, with or without TLS, that never blocks and has no buffers of its own. It keeps only the start of
 * an incomplete TLS record and the bytes that the socket has not accepted yet, its backlog.
 *
 * <p>One thread reads, and one thread at a time writes. During the TLS handshake, reading also writes.
 */
final class NonBlockingSocket {
    private static final byte[] NO_BYTES = new byte[0];
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private @Nullable SSLEngine engine;
    private boolean isHandshaking;

    // Used by the reading thread.
    private byte[] unread = NO_BYTES;
    private boolean hasEnded;
    private boolean hasTlsReply;

    // Used by the writing thread.
    private @Nullable Queue<ByteBuffer> backlog;
    private boolean isFinishing;

    NonBlockingSocket(SocketChannel channel) {
        this.channel = channel;
    }

    SocketChannel channel() {
        return channel;
    }

    /** Returns the TLS engine, or null without TLS. */
    @Nullable SSLEngine engine() {
        return engine;
    }

    boolean usesTls() {
        return engine != null;
    }

    boolean isHandshaking() {
        return isHandshaking;
    }

    /** Begins the TLS handshake, which further reads carry on. */
    void startTls(SSLEngine server, byte[] alreadyRead) throws SSLException {
        engine = server;
        isHandshaking = true;
        unread = alreadyRead;
        server.beginHandshake();
    }

    /** Returns the bytes that were received but not yet decrypted. */
    byte[] unread() {
        return unread;
    }

    /** Returns whether the peer has closed its side, with or without TLS's close notification. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Returns whether the last read left a TLS message to send, such as a key update. Any write sends it. */
    boolean hasTlsReply() {
        return hasTlsReply;
    }

    /**
     * Reads at most {@code maxBytes} from the socket.
     *
     * @return the plaintext, possibly empty, in one of the shared buffers
     */
    ByteBuffer read(ReadBuffers buffers, int maxBytes) throws IOException {
        ByteBuffer received = buffers.received().put(unread);
        received.limit(received.position() + Math.min(maxBytes, received.remaining()));
        hasEnded |= channel.read(received) < 0;
        received.flip();
        if (engine == null) {
            return received;
        }
        ByteBuffer plain = buffers.decrypted();
        decrypt(engine, received, plain);
        unread = received.hasRemaining() ? new byte[received.remaining()] : NO_BYTES;
        received.get(unread);
        return plain.flip();
    }

    /** Reads and drops whatever has arrived, without decrypting it. */
    void discard(ReadBuffers buffers) throws IOException {
        hasEnded = channel.read(buffers.received()) < 0;
    }

    private void decrypt(SSLEngine tls, ByteBuffer received, ByteBuffer plain) throws IOException {
        hasTlsReply = false;
        while (true) {
            if (isHandshaking) {
                advanceHandshake(tls);
            }
            if (!received.hasRemaining()) {
                return;
            }
            SSLEngineResult result = tls.unwrap(received, plain);
            HandshakeStatus next = result.getHandshakeStatus();
            if (next == HandshakeStatus.NEED_TASK) {
                TlsTasks.run(tls);
                next = tls.getHandshakeStatus();
            } else if (result.bytesConsumed() == 0 && result.getStatus() == SSLEngineResult.Status.OK) {
                hasTlsReply = !isHandshaking; // the engine reads on only after it has written
                return;
            }
            hasTlsReply |= !isHandshaking && next == HandshakeStatus.NEED_WRAP;
            switch (result.getStatus()) {
                case OK -> {}
                case BUFFER_UNDERFLOW -> {
                    return;
                }
                case BUFFER_OVERFLOW -> throw new SSLException("a TLS record is larger than the protocol allows");
                case CLOSED -> {
                    hasEnded = true;
                    return;
                }
            }
        }
    }

    /** Performs the handshake's steps until it is complete or needs data from the peer. */
    private void advanceHandshake(SSLEngine tls) throws IOException {
        while (true) {
            switch (tls.getHandshakeStatus()) {
                case NEED_TASK -> TlsTasks.run(tls);
                case NEED_WRAP -> {
                    if (!writeTlsMessage(tls)) {
                        throw new SSLException("the TLS session was closed during the handshake");
                    }
                }
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    return;
                }
                default -> {
                    isHandshaking = false;
                    return;
                }
            }
        }
    }

    /** Sends a message of the engine's own: handshake data or an alert. Returns whether the session remains open. */
    private boolean writeTlsMessage(SSLEngine tls) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(tls.getSession().getPacketBufferSize());
        SSLEngineResult result = tls.wrap(EMPTY, record);
        writeRaw(record.flip());
        return result.getStatus() == SSLEngineResult.Status.OK;
    }

    /** Writes a short message, such as the response to a handshake. */
    void write(byte[] message) throws IOException {
        if (engine == null) {
            writeRaw(ByteBuffer.wrap(message));
        } else {
            writeEncrypted(
                    ByteBuffer.wrap(message),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
        }
    }

    /** @param scratch space for at least one TLS record */
    void writeEncrypted(ByteBuffer plain, ByteBuffer scratch) throws IOException {
        SSLEngine tls = Objects.requireNonNull(engine);
        scratch.clear();
        while (plain.hasRemaining()) {
            SSLEngineResult result = tls.wrap(plain, scratch);
            if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW && scratch.position() > 0) {
                writeRaw(scratch.flip());
                scratch.clear();
            } else if (result.getStatus() != SSLEngineResult.Status.OK) {
                throw new SSLException("the TLS session can't send: " + result.getStatus());
            } else if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
                TlsTasks.run(tls);
            }
        }
        writeRaw(scratch.flip());
    }

    /** Writes bytes unencrypted, and copies those that the socket does not accept to the backlog. */
    void writeRaw(ByteBuffer bytes) throws IOException {
        if (backlog == null) {
            transfer(bytes);
        }
        while (bytes.hasRemaining()) {
            byte[] chunk = new byte[Math.min(bytes.remaining(), WriteBuffer.BYTES)];
            bytes.get(chunk);
            if (backlog == null) {
                backlog = new ArrayDeque<>();
            }
            backlog.add(ByteBuffer.wrap(chunk));
        }
    }

    /** Writes in chunks, because the JDK caches a direct buffer per thread as large as its largest transfer. */
    private void transfer(ByteBuffer bytes) throws IOException {
        int end = bytes.limit();
        while (bytes.hasRemaining()) {
            channel.write(bytes.limit(Math.min(end, bytes.position() + 2 * WriteBuffer.BYTES)));
            boolean isFull = bytes.hasRemaining();
            bytes.limit(end);
            if (isFull) {
                return;
            }
        }
    }

    boolean hasBacklog() {
        return backlog != null;
    }

    /** Writes as much of the backlog as possible, and returns whether the socket accepted any of it. */
    boolean drain() throws IOException {
        Queue<ByteBuffer> chunks = backlog;
        if (chunks == null) {
            return false;
        }
        boolean hasWritten = false;
        for (ByteBuffer chunk = chunks.peek(); chunk != null; chunk = chunks.peek()) {
            hasWritten |= channel.write(chunk) > 0;
            if (chunk.hasRemaining()) {
                return hasWritten;
            }
            chunks.remove();
        }
        backlog = null;
        if (isFinishing) {
            channel.shutdownOutput();
        }
        return true;
    }

    /** Ends the output after the backlog and TLS's close notification, or its alert if the session has failed. */
    void finish() throws IOException {
        isFinishing = true;
        if (engine != null) {
            engine.closeOutbound();
            boolean isOpen = true;
            while (isOpen && !engine.isOutboundDone()) { // a pending key update goes first
                isOpen = writeTlsMessage(engine);
            }
        }
        if (backlog == null) {
            channel.shutdownOutput(); // the peer reads everything, sees the end of the stream, and closes
        }
    }
}
