package dev.pando.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/**
 * An authorized append whose body the client has not sent yet.
 *
 * <p>Jetty closes every connection that is inactive for 30 s, oldest first. A test that expects another limit to close
 * a connection opens this request before that connection. If the request still succeeds afterwards, Jetty's timeout was
 * not the cause.
 */
final class UnfinishedAppend implements AutoCloseable {
    private static final String HEAD = """
            POST /log HTTP/1.1\r
            Host: localhost\r
            Connection: close\r
            Content-Type: application/octet-stream\r
            Content-Length: 1\r
            Expect: 100-continue\r
            \r
            """;
    private static final String CONTINUE = "HTTP/1.1 100";

    private final Socket socket;

    /** Returns once the server has asked for the body. */
    UnfinishedAppend(HttpServer server, SocketFactory sockets) throws IOException {
        socket = sockets.createSocket(
                InetAddress.getLoopbackAddress(), server.uri().getPort());
        socket.getOutputStream().write(HEAD.getBytes(US_ASCII));
        assertThat(socket.getInputStream().readNBytes(CONTINUE.length()))
                .asString(US_ASCII)
                .isEqualTo(CONTINUE);
    }

    void assertStillSucceeds() throws IOException {
        socket.getOutputStream().write('x');
        assertThat(socket.getInputStream().readAllBytes())
                .as("the response on a connection that was inactive for longer than the closed one")
                .asString(US_ASCII)
                .contains("HTTP/1.1 200");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
