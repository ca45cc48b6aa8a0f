package dev.pando.jdbc.internal.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.Arrays;

/** The end of a session, as a {@code CLOSE} frame states it. It is thrown by the read or write that meets it. */
public final class Ending extends IOException {
    private static final long serialVersionUID = 1;

    public final Cause cause;

    /** The position of a constant is the frame's number. */
    public enum Cause {
        /** The member is starting, stopping or not ready. A request without a response has had no effect. */
        UNAVAILABLE,
        /** The member has no capacity for a further session. */
        FULL,
        /** The caller lacks its role. A request without a response has had no effect. */
        DENIED,
        /** The network or one side has failed. A request without a response may have taken effect. */
        LOST
    }

    public Ending(Cause cause, String reason) {
        super(reason);
        this.cause = cause;
    }

    @SuppressWarnings("EnumOrdinal")
    static Ending of(Packet.Sql close) {
        Cause[] causes = Cause.values();
        Cause cause = close.number() < causes.length ? causes[(int) close.number()] : Cause.LOST;
        return new Ending(cause, new String(close.bytes(), UTF_8));
    }

    @SuppressWarnings("EnumOrdinal")
    public Packet.Sql toFrame(long session) {
        byte[] reason = reason().getBytes(UTF_8);
        byte[] shortened = Arrays.copyOf(reason, Math.min(reason.length, Packet.Sql.MAX_BYTES));
        return new Packet.Sql(session, Packet.Sql.Kind.CLOSE, cause.ordinal(), shortened);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
