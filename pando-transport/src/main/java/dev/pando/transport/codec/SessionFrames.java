package dev.pando.transport.codec;

import dev.pando.core.entry.LogEntry;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames that close a session, carry a large result or serve SQL: frame types 160 to 175. */
final class SessionFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(160, Packet.CloseSession.class, SessionFrames::write, SessionFrames::closeSession),
            new FrameType<>(161, Packet.ResultChunk.class, SessionFrames::write, SessionFrames::resultChunk),
            new FrameType<>(162, Packet.Sql.class, SessionFrames::write, SessionFrames::sql));

    private static final Packet.Sql.Kind[] SQL_KINDS = Packet.Sql.Kind.values();

    /** The largest result that any cluster sends, and the byte that precedes it. */
    private static final int MAX_OUTCOME_BYTES = LogEntry.MAX_PAYLOAD_BYTES + Packet.QueryReply.MAX_BYTES + 1;

    private SessionFrames() {}

    private static void write(Packet.CloseSession close, Output out) throws IOException {
        out.u64(close.session());
        out.u64(close.opened());
        out.flag(close.forwarded());
    }

    private static Packet.CloseSession closeSession(Input in) throws WireFormatException {
        return new Packet.CloseSession(in.i64(), in.u63(), in.flag());
    }

    private static void write(Packet.ResultChunk chunk, Output out) throws IOException {
        out.u64(chunk.session());
        out.u64(chunk.sequence());
        out.u32(chunk.totalBytes());
        out.u32(chunk.offset());
        out.blob(chunk.bytes());
    }

    private static Packet.ResultChunk resultChunk(Input in) throws WireFormatException {
        Packet.ResultChunk chunk = new Packet.ResultChunk(in.i64(), in.u63(), in.u31(), in.u31(), in.blob());
        if (chunk.totalBytes() > MAX_OUTCOME_BYTES || chunk.bytes().length > chunk.totalBytes() - chunk.offset()) {
            throw new WireFormatException("A result chunk has " + chunk.bytes().length + " bytes at offset "
                    + chunk.offset() + " of " + chunk.totalBytes() + "; it must lie within a result of at most "
                    + MAX_OUTCOME_BYTES + " bytes.");
        }
        return chunk;
    }

    @SuppressWarnings("EnumOrdinal") // the enum declares its order to be the code
    private static void write(Packet.Sql frame, Output out) throws IOException {
        out.u64(frame.session());
        out.u8(frame.kind().ordinal());
        out.u64(frame.number());
        out.blob(frame.bytes());
    }

    @SuppressWarnings("EnumOrdinal") // as above
    private static Packet.Sql sql(Input in) throws WireFormatException {
        Packet.Sql frame =
                new Packet.Sql(in.i64(), in.constant(SQL_KINDS, Enum::ordinal, "SQL frame"), in.u63(), in.blob());
        if (frame.bytes().length > Packet.Sql.MAX_BYTES) {
            throw new WireFormatException(
                    "A SQL frame has " + frame.bytes().length + " bytes; the limit is " + Packet.Sql.MAX_BYTES + ".");
        }
        return frame;
    }
}
