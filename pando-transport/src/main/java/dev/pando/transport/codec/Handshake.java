package dev.pando.transport.codec;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encodes and decodes the handshake: Pando's magic bytes and the first frame in each direction. The layout is the same
 * at every protocol level, because no level is agreed yet. Later versions may only append fields, which this one
 * ignores.
 *
 * <p>Stateless and thread-safe.
 */
public final class Handshake {
    private static final int HELLO = 1;
    private static final int WELCOME = 2;
    private static final int REJECTION = 3;

    /** Follows the reason of a rejection that has the code of {@code OTHER_CLUSTER}. */
    private static final int SUPERSEDED = 1;

    /** Likewise follows the reason of a rejection that has the code of {@code CERTIFICATE}. */
    private static final int DENIED = 2;

    private static final int EXPECTS_NO_POLICY = 1;
    private static final int EXPECTS_POLICY = 2;

    /** Ends the rejection with which Pando 0.7 and earlier respond if the two sides have no level in common. */
    private static final String UPGRADE_THE_OLDER = "upgrade the older one.";

    private static final String UPGRADE_REMEDY = "Upgrade the cluster through Pando 0.7, or stop all its members and"
            + " upgrade them together. If a member already runs 0.7, raise or unset its maxProtocolLevel"
            + " (--max-protocol-level).";

    private static final byte[] MAGIC = "PANDO\r\n\0".getBytes(StandardCharsets.US_ASCII);

    private Handshake() {}

    /** Returns the bytes that each side sends first, so that other protocols are recognized. */
    public static byte[] magic() {
        return MAGIC.clone();
    }

    private interface Body {
        void write(Output out) throws IOException;
    }

    /** Encodes the magic bytes and a hello. */
    public static byte[] encode(Hello hello) {
        return encode(HELLO, out -> {
            out.u16(hello.minLevel());
            out.u16(hello.maxLevel());
            out.cluster(hello.cluster());
            out.optionalMember(hello.sender());
            out.optionalMember(hello.expected());
            out.u32(hello.maxEntryBytes());
            out.u32(hello.electionTimeoutMs());
            out.u64(hello.incarnation());
            if (!hello.address().isEmpty() || !hello.descent().isEmpty()) {
                out.text(hello.address());
            }
            DescentField.write(hello.descent(), out);
        });
    }

    /** Encodes the magic bytes and a verdict. */
    public static byte[] encode(Verdict verdict) {
        if (verdict instanceof Verdict.Welcome welcome) {
            return encode(WELCOME, out -> {
                out.u16(welcome.level());
                out.cluster(welcome.cluster());
                out.member(welcome.member());
                out.u32(welcome.maxEntryBytes());
                out.u64(welcome.incarnation());
                out.u8(welcome.priority());
                writeOptionalFields(welcome, out);
            });
        }
        Verdict.Refusal rejection = (Verdict.Refusal) verdict;
        return encode(REJECTION, out -> {
            out.u8(code(rejection.code()));
            out.message(rejection.reason());
            if (rejection.code() == Verdict.Code.SUPERSEDED) {
                out.u8(SUPERSEDED);
            } else if (rejection.code() == Verdict.Code.DENIED) {
                out.u8(DENIED);
            }
        });
    }

    /** Omits the trailing fields that have their default values. */
    private static void writeOptionalFields(Verdict.Welcome welcome, Output out) throws IOException {
        boolean hasAppendLimit = welcome.maxAppendBytes() != welcome.maxEntryBytes()
                || welcome.expectsPolicy().isPresent();
        if (hasAppendLimit
                || welcome.electionTimeoutMs() != 0
                || !welcome.descent().isEmpty()) {
            out.u32(welcome.electionTimeoutMs());
        }
        if (hasAppendLimit) {
            DescentField.writeEvenIfEmpty(welcome.descent(), out);
            out.u32(welcome.maxAppendBytes());
        } else {
            DescentField.write(welcome.descent(), out);
        }
        if (welcome.expectsPolicy().isPresent()) {
            out.u8(welcome.expectsPolicy().orElseThrow() ? EXPECTS_POLICY : EXPECTS_NO_POLICY);
        }
    }

    private static byte[] encode(int type, Body body) {
        try {
            CountingOutput counter = new CountingOutput();
            body.write(counter);
            int length = FrameCodec.LENGTH_BYTES + FrameCodec.HEADER_BYTES + (int) counter.count();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(MAGIC.length + length);
            BufferedOutput out = new BufferedOutput(bytes, FrameBound.HANDSHAKE_BYTES);
            out.bytes(MAGIC, 0, MAGIC.length);
            FrameCodec.header(length, 0, type, out);
            body.write(out);
            out.flush();
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new AssertionError("Writing to memory does no I/O.", e);
        }
    }

    /** Decodes a hello from a frame without its length field. */
    public static Hello decodeHello(byte[] frame) throws WireFormatException {
        Input in = new Input(frame, 0, 0);
        in.i64();
        int type = in.u8();
        if (type != HELLO) {
            throw new WireFormatException("The first frame is of type " + type + ", not a hello.");
        }
        Hello hello = new Hello(
                in.u16(),
                in.u16(),
                in.cluster(),
                in.optionalMember(),
                in.optionalMember(),
                maxEntryBytes(in),
                in.u31(),
                in.i64(),
                in.remaining() < Short.BYTES ? "" : in.text(),
                DescentField.read(in));
        if (hello.minLevel() > hello.maxLevel()) {
            throw new WireFormatException("The hello's lowest protocol level is above its highest.");
        }
        return hello;
    }

    /** Decodes the response to a hello from a frame without its length field. */
    public static Verdict decodeVerdict(Hello hello, byte[] frame) throws WireFormatException {
        Input in = new Input(frame, 0, 0);
        in.i64();
        int type = in.u8();
        return switch (type) {
            case WELCOME -> welcome(hello, in);
            case REJECTION -> withRemedy(hello, rejection(in));
            default ->
                throw new WireFormatException(
                        "The first frame is of type " + type + ", neither a welcome nor a rejection.");
        };
    }

    private static Verdict.Refusal rejection(Input in) throws WireFormatException {
        Verdict.Code code = ofCode(in.u8());
        String reason = in.text();
        int refinement = in.remaining() == 0 ? 0 : in.u8();
        if (code == Verdict.Code.CERTIFICATE && refinement == DENIED) {
            return new Verdict.Refusal(Verdict.Code.DENIED, reason);
        }
        boolean isSuperseded = code == Verdict.Code.OTHER_CLUSTER && refinement == SUPERSEDED;
        return new Verdict.Refusal(isSuperseded ? Verdict.Code.SUPERSEDED : code, reason);
    }

    /** A member below the baseline cannot know how to upgrade to this release, so this side adds the remedy. */
    private static Verdict.Refusal withRemedy(Hello hello, Verdict.Refusal rejection) {
        boolean isBelowBaseline = rejection.code() == Verdict.Code.LEVEL
                && hello.minLevel() == ProtocolLevel.BASELINE
                && rejection.reason().endsWith(UPGRADE_THE_OLDER);
        String remedy =
                hello.isOfMember() ? UPGRADE_REMEDY : "Use a client of Pando 0.7 until the cluster is upgraded.";
        return isBelowBaseline ? new Verdict.Refusal(Verdict.Code.LEVEL, rejection.reason() + " " + remedy) : rejection;
    }

    private static Verdict.Welcome welcome(Hello hello, Input in) throws WireFormatException {
        int level = in.u16();
        ClusterId cluster = in.cluster();
        MemberId member = in.member();
        int maxEntryBytes = maxEntryBytes(in);
        Verdict.Welcome welcome = new Verdict.Welcome(
                level,
                cluster,
                member,
                maxEntryBytes,
                in.i64(),
                in.u8(),
                in.remaining() < Integer.BYTES ? 0 : in.u31(),
                DescentField.read(in),
                maxAppendBytes(in, maxEntryBytes),
                expectsPolicy(in));
        if (welcome.level() < hello.minLevel() || welcome.level() > hello.maxLevel()) {
            throw new WireFormatException("The peer chose protocol level " + welcome.level() + "; "
                    + levels(hello.minLevel(), hello.maxLevel()) + " had been offered.");
        }
        return welcome;
    }

    private static int maxAppendBytes(Input in, int maxEntryBytes) throws WireFormatException {
        int stated = in.remaining() < Integer.BYTES ? 0 : in.u31();
        return stated == 0 ? maxEntryBytes : Math.min(stated, maxEntryBytes);
    }

    private static Optional<Boolean> expectsPolicy(Input in) throws WireFormatException {
        int stated = in.remaining() == 0 ? 0 : in.u8();
        return switch (stated) {
            case EXPECTS_NO_POLICY -> Optional.of(false);
            case EXPECTS_POLICY -> Optional.of(true);
            default -> Optional.empty();
        };
    }

    private static int maxEntryBytes(Input in) throws WireFormatException {
        int bytes = in.u31();
        if (bytes > LogEntry.MAX_PAYLOAD_BYTES) {
            throw new WireFormatException("The peer's entry size limit of " + bytes + " bytes is above 64 MiB.");
        }
        return bytes;
    }

    /**
     * Responds to a hello. Agrees on the highest protocol level that both sides support, or rejects the hello if there
     * is none. The acceptor decides everything else; the level in its welcome is replaced by the agreed one.
     */
    public static Verdict respond(Hello hello, Transport.Acceptor acceptor) {
        int highest = acceptor.highestLevel();
        int level = Math.min(hello.maxLevel(), highest);
        if (level < Math.max(hello.minLevel(), ProtocolLevel.BASELINE)) {
            return new Verdict.Refusal(
                    Verdict.Code.LEVEL,
                    "The member supports protocol " + levels(ProtocolLevel.BASELINE, highest)
                            + ", but the connecting side supports " + levels(hello.minLevel(), hello.maxLevel())
                            + ". " + remedyFor(hello));
        }
        Verdict verdict = acceptor.greet(hello);
        return verdict instanceof Verdict.Welcome welcome ? welcome.atLevel(level) : verdict;
    }

    private static String remedyFor(Hello hello) {
        if (hello.maxLevel() >= ProtocolLevel.BASELINE) {
            return "Upgrade the member, and raise or unset its maxProtocolLevel (--max-protocol-level).";
        }
        if (hello.sender() != null) {
            return UPGRADE_REMEDY;
        }
        return hello.isOfMember()
                ? "Start the connecting member with Pando 0.7 or later, and raise or unset its maxProtocolLevel"
                        + " (--max-protocol-level)."
                : "Upgrade the client to Pando 0.7 or later.";
    }

    private static String levels(int lowest, int highest) {
        return lowest == highest ? "level " + lowest : "levels " + lowest + " to " + highest;
    }

    /** Returns the wire code, which never changes. */
    private static int code(Verdict.Code code) {
        return switch (code) {
            case LEVEL -> 0;
            case OTHER_CLUSTER, SUPERSEDED -> 1;
            case OTHER_MEMBER -> 2;
            case OPTIONS -> 3;
            case CLOSED -> 4;
            case BUSY -> 5;
            case COPY -> 6;
            case ITSELF -> 7;
            case CERTIFICATE, DENIED -> 8;
            case HOST -> 9;
            case UNKNOWN_GROUP -> 10;
        };
    }

    /** Maps unknown codes from newer members to {@code OPTIONS}, so that their explanation is still shown. */
    private static Verdict.Code ofCode(int code) {
        return Arrays.stream(Verdict.Code.values())
                .filter(known -> code(known) == code)
                .findFirst()
                .orElse(Verdict.Code.OPTIONS);
    }
}
