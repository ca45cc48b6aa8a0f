package dev.pando.http.request;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.http.json.Json;
import dev.pando.http.problem.ProblemException;
import java.io.ByteArrayOutputStream;

/** The wire format of a streaming response, which is a sequence of JSON objects. */
public enum Format {
    /** Newline-delimited JSON. */
    LINES(Exchange.LINES) {
        @Override
        public void write(ByteArrayOutputStream out, long id, byte[] json) {
            out.writeBytes(json);
            out.write('\n');
        }
    },

    /** Server-Sent Events. JSON without line breaks needs no escaping. */
    EVENTS(Exchange.EVENTS) {
        @Override
        public void write(ByteArrayOutputStream out, long id, byte[] json) {
            if (id != 0) {
                out.writeBytes(("id: " + id + "\n").getBytes(US_ASCII));
            }
            out.writeBytes(DATA);
            out.writeBytes(json);
            out.write('\n');
            out.write('\n');
        }
    };

    private static final byte[] DATA = "data: ".getBytes(US_ASCII);
    private static final byte[] BLANK_LINE = "\n".getBytes(US_ASCII);
    private static final byte[] COMMENT = ":\n\n".getBytes(US_ASCII);

    private final String contentType;

    Format(String contentType) {
        this.contentType = contentType;
    }

    public static Format of(Exchange exchange) {
        return exchange.wantsEvents() ? EVENTS : LINES;
    }

    public String contentType() {
        return contentType;
    }

    /** Encodes the Server-Sent Event that ends a stream with an error. */
    public static byte[] problemEvent(ProblemException why) {
        ByteArrayOutputStream event = new ByteArrayOutputStream();
        event.writeBytes("event: problem\n".getBytes(US_ASCII));
        EVENTS.write(event, 0, Json.bytes(why.json()));
        return event.toByteArray();
    }

    /** Returns a Server-Sent Events block that sets the client's {@code Last-Event-ID} without dispatching an event. */
    public static byte[] checkpoint(String id) {
        return ("id: " + id + "\n\n").getBytes(US_ASCII);
    }

    /** @param id the event id that the client can resume from, or 0 for none */
    public abstract void write(ByteArrayOutputStream out, long id, byte[] json);

    /** Returns the bytes that open a stream with no data yet. If they are empty, only the headers are sent. */
    public byte[] preamble() {
        return this == EVENTS ? COMMENT : new byte[0];
    }

    /** Returns the keep-alive bytes, which clients ignore. */
    public byte[] keepAlive() {
        return this == EVENTS ? COMMENT : BLANK_LINE;
    }
}
