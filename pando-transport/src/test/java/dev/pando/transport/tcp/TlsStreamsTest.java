package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.tls.CredentialFiles;
import dev.pando.transport.tls.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS between two sockets, without Pando's handshake. */
@Tag("real-clock")
@Tag("extended")
final class TlsStreamsTest {
    @TempDir
    private Path directory;

    /** The engine demands buffer space for a whole record before it reports that the record is incomplete. */
    @Test
    void truncatedRecordHeaderEndsTheStream() throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        Credentials credentials =
                new CredentialFiles(authority.member().in(directory, "member", authority), "127.0.0.1").current();
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket clientSocket = new Socket(listener.getInetAddress(), listener.getLocalPort());
                Socket serverSocket = listener.accept()) {
            TlsStreams client = new TlsStreams(
                    credentials.dial("127.0.0.1"), clientSocket.getInputStream(), clientSocket.getOutputStream());
            TlsStreams server =
                    new TlsStreams(credentials.accept(), serverSocket.getInputStream(), serverSocket.getOutputStream());
            CompletableFuture<Void> clientHandshake = CompletableFuture.runAsync(() -> shakeHands(client));
            server.handshake();
            clientHandshake.join();

            clientSocket.getOutputStream().write(0x17);
            clientSocket.shutdownOutput();

            assertThat(server.input().read(new byte[4096])).isEqualTo(-1);
        }
    }

    private static void shakeHands(TlsStreams streams) {
        try {
            streams.handshake();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
