package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames with which members compare command results: types 200 to 207. */
final class ChecksumFrames {
    static final List<FrameType<?>> TYPES =
            List.of(new FrameType<>(200, Packet.Checksums.class, ChecksumFrames::write, ChecksumFrames::checksums));

    private static final int CHECKPOINT_BYTES = 3 * Long.BYTES;

    private ChecksumFrames() {}

    private static void write(Packet.Checksums checksums, Output out) throws IOException {
        out.text(checksums.machine());
        out.u64(checksums.instance());
        out.flag(checksums.isFromStart());
        out.u32(checksums.checkpoints().size());
        for (Packet.Checkpoint checkpoint : checksums.checkpoints()) {
            out.u64(checkpoint.index());
            out.u64(checkpoint.result());
            out.u64(checkpoint.sum());
        }
    }

    private static Packet.Checksums checksums(Input in) throws WireFormatException {
        return new Packet.Checksums(
                in.text(),
                in.i64(),
                in.flag(),
                in.list(CHECKPOINT_BYTES, Packet.Checksums.MAX_CHECKPOINTS, ChecksumFrames::checkpoint));
    }

    private static Packet.Checkpoint checkpoint(Input in) throws WireFormatException {
        return new Packet.Checkpoint(in.u63(), in.i64(), in.i64());
    }
}
