package dev.pando.transport.codec;

import dev.pando.transport.MuxMessage;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames of a link to a host: types 224 to 239. */
final class MuxFrames {
    private static final int FIRST_TYPE = 224;
    private static final int LAST_TYPE = 239;

    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(
                    224,
                    MuxMessage.Announce.class,
                    (announce, out) -> out.text(announce.address()),
                    in -> new MuxMessage.Announce(in.text())),
            new FrameType<>(
                    225,
                    MuxMessage.Open.class,
                    MuxFrames::write,
                    in -> new MuxMessage.Open(in.u63(), in.text(), in.slice())),
            new FrameType<>(
                    226,
                    MuxMessage.OpenResponse.class,
                    MuxFrames::write,
                    in -> new MuxMessage.OpenResponse(in.u63(), in.slice())),
            new FrameType<>(227, MuxMessage.Data.class, MuxFrames::write, MuxFrames::data),
            new FrameType<>(
                    228,
                    MuxMessage.Chunk.class,
                    MuxFrames::write,
                    in -> new MuxMessage.Chunk(in.u63(), in.u31(), in.slice())),
            new FrameType<>(
                    229,
                    MuxMessage.Close.class,
                    (close, out) -> out.u64(close.channel()),
                    in -> new MuxMessage.Close(in.u63())),
            new FrameType<>(
                    230, MuxMessage.Credit.class, MuxFrames::write, in -> new MuxMessage.Credit(in.u63(), in.u63())),
            new FrameType<>(
                    231,
                    MuxMessage.Mark.class,
                    (mark, out) -> out.u64(mark.position()),
                    in -> new MuxMessage.Mark(in.u63())),
            new FrameType<>(
                    232,
                    MuxMessage.Ack.class,
                    (ack, out) -> out.u64(ack.position()),
                    in -> new MuxMessage.Ack(in.u63())),
            new FrameType<>(
                    233,
                    MuxMessage.Heartbeat.class,
                    (heartbeat, out) -> out.flag(heartbeat.isDiskStalled()),
                    in -> new MuxMessage.Heartbeat(in.flag())));

    private MuxFrames() {}

    private static void write(MuxMessage.Open open, Output out) throws IOException {
        out.u64(open.channel());
        out.text(open.group());
        out.blob(open.hello());
    }

    private static void write(MuxMessage.OpenResponse response, Output out) throws IOException {
        out.u64(response.channel());
        out.blob(response.verdict());
    }

    private static void write(MuxMessage.Data data, Output out) throws IOException {
        out.u64(data.channel());
        FrameCodec.writeContent(data.group(), data.packet(), out);
    }

    private static MuxMessage.Data data(Input in) throws WireFormatException {
        long channel = in.u63();
        int bytes = in.remaining();
        FrameBound.check(bytes, MuxMessage.CHUNK_BYTES);
        long group = in.i64();
        int type = in.u8();
        if (type >= FIRST_TYPE && type <= LAST_TYPE) { // before decoding, which would recurse
            throw new WireFormatException("A channel must not carry a frame of type " + type + ".");
        }
        Input body = in.rest(group);
        MuxMessage.Data data = new MuxMessage.Data(channel, group, FrameCodec.packet(type, body), bytes);
        body.end();
        return data;
    }

    private static void write(MuxMessage.Chunk chunk, Output out) throws IOException {
        out.u64(chunk.channel());
        out.u32(chunk.totalBytes());
        out.blob(chunk.bytes());
    }

    private static void write(MuxMessage.Credit credit, Output out) throws IOException {
        out.u64(credit.channel());
        out.u64(credit.bytes());
    }
}
