package dev.pando.transport.tcp;

import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.WireFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * Drives a connection with two threads of its own, for connections between members and for all outgoing ones. The
 * reader thread is the only one that calls the {@link ConnectionHandler}. The writer thread sends queued packets.
 */
final class ThreadDriver implements ConnectionDriver {
    private static final int READ_BUFFER_BYTES = 128 << 10;

    private final TcpConnection connection;
    private final Socket socket;
    private final @Nullable TlsStreams tls;
    private final @Nullable ChannelStreams streams;
    private final FrameInput in;
    private final ConnectionWriter writer;

    /** @param tls the streams of a completed TLS handshake, or null without TLS */
    ThreadDriver(TcpConnection connection, Socket socket, @Nullable TlsStreams tls, FrameInput in) throws IOException {
        this.connection = connection;
        this.socket = socket;
        this.tls = tls;
        this.in = in;
        SocketChannel channel = socket.getChannel();
        this.streams = channel == null ? null : new ChannelStreams(channel, connection.progress()::advance);
        InputStream input = streams == null ? socket.getInputStream() : streams.input();
        OutputStream output = streams == null ? socket.getOutputStream() : streams.output();
        if (tls != null) {
            tls.switchTo(input, output);
            input = tls.input();
            output = tls.output();
        }
        in.switchTo(input, READ_BUFFER_BYTES);
        in.onSlowFrame(() -> {
            connection.progress().advance();
            connection.queue().offerKeepalive(); // reports the progress to the sender
        });
        this.writer = new ConnectionWriter(connection.queue(), output);
    }

    /** Passes received packets to the handler until the connection ends. Run by the reader thread. */
    void read(ConnectionHandler handler, int maxFrameBytes) {
        try {
            byte[] frame;
            while ((frame = in.frame(maxFrameBytes)) != null) {
                FrameCodec.Frame decoded = connection.decode(frame);
                Packet packet = decoded.packet();
                if (packet != null && connection.isOpen()) {
                    handler.received(connection, decoded.group(), packet);
                }
            }
            connection.closedByPeer();
        } catch (WireFormatException e) {
            connection.violated(e);
        } catch (IOException e) {
            connection.lost(e);
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        }
    }

    /** Writes queued packets until the queue has finished. Run by the writer thread. */
    void write() {
        try {
            writer.run();
            if (tls != null) {
                tls.finish();
            }
            socket.shutdownOutput(); // the peer reads everything, sees the end of the stream, and closes
        } catch (IOException e) {
            connection.lost(e);
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        }
    }

    @Override
    public void flush() throws IOException {
        writer.flush();
    }

    @Override
    public void sendKeepalive() {
        connection.queue().offerKeepalive();
    }

    @Override
    public long silentNanos() {
        return in.waitingNanos();
    }

    @Override
    public long blockedNanos() {
        long nanos = writer.blockedNanos();
        return streams == null ? nanos : Math.min(nanos, streams.nanosSinceDrained());
    }

    @Override
    public void retryWrite() {
        if (streams != null) {
            streams.retryWrite();
        }
    }

    @Override
    public long idleNanos() {
        return writer.idleNanos();
    }

    @Override
    public void close() throws IOException {
        if (streams != null) {
            streams.close();
        }
    }
}
