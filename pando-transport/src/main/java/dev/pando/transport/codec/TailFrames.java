package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames that stream committed entries to a reader: frame types 80 to 95. */
final class TailFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(80, Packet.Tail.class, TailFrames::write, TailFrames::tail),
            FrameType.ofIdAndNumber(
                    81,
                    Packet.TailCredit.class,
                    Packet.TailCredit::requestId,
                    Packet.TailCredit::bytes,
                    Packet.TailCredit::new),
            FrameType.ofId(82, Packet.TailCancel.class, Packet.TailCancel::requestId, Packet.TailCancel::new),
            new FrameType<>(83, Packet.TailEntries.class, TailFrames::write, TailFrames::tailEntries),
            FrameType.ofIdAndNumber(
                    84,
                    Packet.TailEnd.class,
                    Packet.TailEnd::requestId,
                    Packet.TailEnd::lastIndex,
                    Packet.TailEnd::new));

    private TailFrames() {}

    private static void write(Packet.Tail tail, Output out) throws IOException {
        out.u64(tail.requestId());
        out.u64(tail.fromIndex());
        out.flag(tail.follow());
        out.u64(tail.creditBytes());
    }

    private static Packet.Tail tail(Input in) throws WireFormatException {
        return new Packet.Tail(in.i64(), in.u63(), in.flag(), in.u63());
    }

    private static void write(Packet.TailEntries tail, Output out) throws IOException {
        out.u64(tail.requestId());
        out.records(tail.entries());
    }

    private static Packet.TailEntries tailEntries(Input in) throws WireFormatException {
        return new Packet.TailEntries(in.i64(), in.records());
    }
}
