package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames with which a client has a member compact its log: frame types 216 to 223. */
final class CompactionFrames {
    static final List<FrameType<?>> TYPES = List.of(
            FrameType.ofIdAndNumber(
                    216, Packet.Compact.class, Packet.Compact::requestId, Packet.Compact::upTo, Packet.Compact::new),
            new FrameType<>(217, Packet.CompactReply.class, CompactionFrames::write, CompactionFrames::reply));

    private CompactionFrames() {}

    private static void write(Packet.CompactReply reply, Output out) throws IOException {
        out.u64(reply.requestId());
        out.u64(reply.firstIndex());
        out.u64(reply.snapshotIndex());
        out.u64(reply.logBytes());
    }

    private static Packet.CompactReply reply(Input in) throws WireFormatException {
        return new Packet.CompactReply(in.i64(), in.u63(), in.u63(), in.u63());
    }
}
