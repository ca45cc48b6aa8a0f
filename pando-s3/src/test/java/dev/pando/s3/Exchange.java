package dev.pando.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One request that has reached a {@link FaultyProxy}, whose body has not been read yet. */
final class Exchange {
    private static final Pattern LENGTH = Pattern.compile("(?im)^Content-Length: (\\d+)");

    private final URI server;
    private final InputStream in;
    private final OutputStream out;
    private String head;
    private boolean corruptsBody;
    private UnaryOperator<String> responseHead = UnaryOperator.identity();

    Exchange(Socket client, URI server) throws IOException {
        this.server = server;
        this.in = new BufferedInputStream(client.getInputStream());
        this.out = client.getOutputStream();
        this.head = readHead(in);
    }

    /** Returns the request line and the headers. */
    String head() {
        return head;
    }

    /** Makes {@link #forward} change one bit of the request's body. */
    Exchange corrupt() {
        corruptsBody = true;
        return this;
    }

    /** Makes {@link #forward} replace the response's date. */
    Exchange dated(String date) {
        responseHead = original -> original.replaceFirst("(?m)^Date: .*", "Date: " + date);
        return this;
    }

    /** Lets the client send the body, if it waits for that. */
    void acceptBody() throws IOException {
        String without = head.replaceAll("(?i)Expect: 100-continue\r\n", "");
        if (!without.equals(head)) {
            head = without;
            out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
        }
    }

    /** Responds without contacting the server. */
    void respond(int status, String body, String... headers) throws IOException {
        readBody();
        StringBuilder response = new StringBuilder("HTTP/1.1 " + status + " Injected\r\nConnection: close\r\n");
        for (String header : headers) {
            response.append(header).append("\r\n");
        }
        response.append("Content-Length: ")
                .append(body.length())
                .append("\r\n\r\n")
                .append(body);
        out.write(response.toString().getBytes(ISO_8859_1));
    }

    /** Forwards the request, and returns the response's head and at most so many bytes of its body. */
    void forward(int maxBytes) throws IOException {
        byte[] body = readBody();
        if (corruptsBody) {
            body[0] ^= 1;
        }
        try (Socket upstream = new Socket(server.getHost(), server.getPort())) {
            String closing = head.replaceAll("(?i)Connection: keep-alive", "Connection: close");
            upstream.getOutputStream().write(closing.getBytes(ISO_8859_1));
            upstream.getOutputStream().write(body);
            InputStream response = new BufferedInputStream(upstream.getInputStream());
            out.write(responseHead.apply(readHead(response)).getBytes(ISO_8859_1));
            copy(response, maxBytes);
        }
    }

    /** Passes bytes on as they arrive, because SeaweedFS sometimes keeps the connection open after a response. */
    private void copy(InputStream response, int maxBytes) throws IOException {
        byte[] buffer = new byte[64 * 1024];
        int remaining = maxBytes;
        while (remaining > 0) {
            int count = response.read(buffer, 0, Math.min(buffer.length, remaining));
            if (count < 0) {
                return;
            }
            out.write(buffer, 0, count);
            remaining -= count;
        }
    }

    private byte[] readBody() throws IOException {
        acceptBody();
        Matcher length = LENGTH.matcher(head);
        return in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
        }
        return head.toString();
    }
}
