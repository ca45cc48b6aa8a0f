package dev.pando.transport.codec;

import dev.pando.core.entry.LogEntry;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames that close a session or carry a large result: frame types 160 to 175. */
final class SessionFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(160, Packet.CloseSession.class, SessionFrames::write, SessionFrames::closeSession),
            new FrameType<>(161, Packet.ResultChunk.class, SessionFrames::write, SessionFrames::resultChunk));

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
}
