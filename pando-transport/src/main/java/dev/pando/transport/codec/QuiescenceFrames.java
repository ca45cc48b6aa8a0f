package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames with which a hosted group quiesces and wakes: types 240 to 243. */
final class QuiescenceFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(
                    240, Packet.Quiesce.class, QuiescenceFrames::write, in -> new Packet.Quiesce(in.u63(), in.u63())),
            new FrameType<>(
                    241, Packet.Quiesced.class, QuiescenceFrames::write, in -> new Packet.Quiesced(in.u63(), in.u63())),
            new FrameType<>(242, Packet.Wake.class, (wake, out) -> {}, in -> new Packet.Wake()));

    private QuiescenceFrames() {}

    private static void write(Packet.Quiesce quiesce, Output out) throws IOException {
        out.u64(quiesce.term());
        out.u64(quiesce.index());
    }

    private static void write(Packet.Quiesced quiesced, Output out) throws IOException {
        out.u64(quiesced.term());
        out.u64(quiesced.index());
    }
}
