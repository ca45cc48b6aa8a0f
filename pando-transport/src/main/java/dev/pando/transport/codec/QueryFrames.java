package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes and decodes the query responses other than a plain result: frame types 176 to 191. */
final class QueryFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(176, Packet.QueryChunk.class, QueryFrames::write, QueryFrames::chunk),
            FrameType.ofId(177, Packet.QueryNull.class, Packet.QueryNull::requestId, Packet.QueryNull::new),
            new FrameType<>(178, Packet.QueryThrew.class, QueryFrames::write, QueryFrames::threw),
            new FrameType<>(179, Packet.QueryHalted.class, QueryFrames::write, QueryFrames::halted));

    private QueryFrames() {}

    private static void write(Packet.QueryChunk chunk, Output out) throws IOException {
        out.u64(chunk.requestId());
        out.u32(chunk.totalBytes());
        out.u32(chunk.offset());
        out.blob(chunk.bytes());
    }

    private static Packet.QueryChunk chunk(Input in) throws WireFormatException {
        Packet.QueryChunk chunk = new Packet.QueryChunk(in.i64(), in.u31(), in.u31(), ByteBuffer.wrap(in.blob()));
        if (chunk.bytes().remaining() > chunk.totalBytes() - chunk.offset()) {
            throw new WireFormatException("A chunk of " + chunk.bytes().remaining() + " bytes at offset "
                    + chunk.offset() + " does not fit a query result of " + chunk.totalBytes() + " bytes.");
        }
        return chunk;
    }

    private static void write(Packet.QueryThrew threw, Output out) throws IOException {
        out.u64(threw.requestId());
        out.text(threw.exception());
        out.optionalText(threw.message());
        out.u64(threw.index());
    }

    private static Packet.QueryThrew threw(Input in) throws WireFormatException {
        return new Packet.QueryThrew(in.i64(), in.text(), in.optionalText(), in.u63());
    }

    private static void write(Packet.QueryHalted halted, Output out) throws IOException {
        out.u64(halted.requestId());
        out.u64(halted.index());
        out.message(halted.detail());
    }

    private static Packet.QueryHalted halted(Input in) throws WireFormatException {
        return new Packet.QueryHalted(in.i64(), in.u63(), in.text());
    }
}
