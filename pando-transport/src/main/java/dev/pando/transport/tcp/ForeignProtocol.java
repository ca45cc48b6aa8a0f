package dev.pando.transport.tcp;

import dev.pando.transport.Verdict;
import dev.pando.transport.codec.Handshake;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Identifies the protocol of a peer that does not start with Pando's magic bytes, for a more helpful log message. */
enum ForeignProtocol {
    HTTP("The Pando port received an HTTP request"),
    TLS("TLS is not enabled on the Pando port, but it received a TLS handshake"),
    SSH("The Pando port received an SSH connection"),
    UNKNOWN("The Pando port received data in an unknown protocol");

    /** The number of bytes needed to identify the protocol. */
    static final int BYTES = 4;

    private static final List<String> HTTP_PREFIXES =
            List.of("GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ");

    private static final String BODY = "This port speaks Pando's own protocol, not HTTP. Use the pando command.\n";

    private final String description;

    ForeignProtocol(String description) {
        this.description = description;
    }

    /** Returns the log message, without a final period. */
    String description() {
        return description;
    }

    /**
     * @param firstBytes the first {@value #BYTES} bytes
     * @return null if they match Pando's magic bytes
     */
    static @Nullable ForeignProtocol of(byte[] firstBytes) {
        if (Arrays.equals(firstBytes, Arrays.copyOf(Handshake.magic(), BYTES))) {
            return null;
        }
        String text = new String(firstBytes, StandardCharsets.ISO_8859_1);
        if (HTTP_PREFIXES.contains(text)) {
            return HTTP;
        }
        if (text.startsWith("SSH-")) {
            return SSH;
        }
        boolean isTls = firstBytes[0] == 0x16 && firstBytes[1] == 0x03;
        return isTls ? TLS : UNKNOWN;
    }

    /** Returns the response to send before closing; empty for none. */
    byte[] response() {
        return switch (this) {
            case HTTP ->
                ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: " + BODY.length()
                                + "\r\nConnection: close\r\n\r\n" + BODY)
                        .getBytes(StandardCharsets.US_ASCII);
            case TLS -> // lets a Pando peer that uses TLS recognize a plaintext member
                Handshake.encode(
                        new Verdict.Refusal(Verdict.Code.CERTIFICATE, "This member does not have TLS enabled."));
            case SSH, UNKNOWN -> new byte[0];
        };
    }
}
