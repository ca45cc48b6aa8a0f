package dev.pando.transport.tcp;

import dev.pando.core.membership.ClusterId;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.BufferedOutput;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.codec.WireFormatException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A peer on a plain socket, which sends arbitrary bytes. */
final class RawPeer implements AutoCloseable {

    private final Socket socket;
    private final FrameInput in;

    private RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new FrameInput(socket.getInputStream(), 4_096);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
    }

    /** Connects without sending anything. */
    static RawPeer connect(int port) throws IOException {
        return new RawPeer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Connects and completes a client's handshake. */
    static RawPeer afterHandshake(int port) throws IOException {
        return afterHandshake(port, Hello.client(ClusterId.UNKNOWN));
    }

    static RawPeer afterHandshake(int port, Hello hello) throws IOException {
        RawPeer peer = connect(port);
        peer.send(Handshake.encode(hello));
        peer.in.bytes(Handshake.magic().length);
        try {
            peer.in.frame(FrameBound.HANDSHAKE_BYTES);
        } catch (WireFormatException e) {
            throw new AssertionError(e);
        }
        return peer;
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(String text) throws IOException {
        send(text.getBytes(StandardCharsets.US_ASCII));
    }

    void send(Packet packet) throws IOException {
        send(FrameCodec.encode(0, packet));
    }

    void sendKeepalive() throws IOException {
        send(keepalive());
    }

    static byte[] keepalive() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BufferedOutput out = new BufferedOutput(bytes, 64);
        FrameCodec.writeKeepalive(out);
        out.flush();
        return bytes.toByteArray();
    }

    /** Returns the next frame, or null at the end of the stream. */
    FrameCodec.@Nullable Frame receive() throws IOException, WireFormatException {
        byte[] frame = in.frame(FrameBound.open(64 << 20));
        return frame == null ? null : FrameCodec.decode(frame);
    }

    /** Returns all bytes received until the other end closes. Fails if the connection stays open. */
    byte[] receiveUntilClosed() throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try {
            InputStream stream = socket.getInputStream();
            int value;
            while ((value = stream.read()) >= 0) {
                received.write(value);
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("The connection was not closed.", e);
        } catch (SocketException reset) {
            // A reset counts as a close: the other end had unread data.
        }
        return received.toByteArray();
    }

    /** Sends one byte every 5 ms until the other end closes. */
    void sendSlowlyUntilClosed(byte[] bytes) throws IOException {
        socket.setSoTimeout(5);
        try {
            for (byte value : bytes) {
                send(new byte[] {value});
                if (isClosedWithinTheReadTimeout()) {
                    return;
                }
            }
        } catch (SocketException closed) {
            return;
        }
        throw new AssertionError("The connection was not closed within " + bytes.length + " bytes.");
    }

    /** Sends one byte every 5 ms until the other end sends anything. Returns false if the bytes run out first. */
    boolean sendSlowlyUntilAResponse(byte[] bytes) throws IOException {
        for (byte value : bytes) {
            if (socket.getInputStream().available() > 0) {
                return true;
            }
            send(new byte[] {value});
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        return false;
    }

    private boolean isClosedWithinTheReadTimeout() throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
