package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames with which a client reads a snapshot or a backup: frame types 192 to 199. */
final class ExportFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(192, Packet.ExportOpen.class, ExportFrames::write, ExportFrames::open),
            new FrameType<>(193, Packet.ExportOpened.class, ExportFrames::write, ExportFrames::opened),
            FrameType.ofId(194, Packet.ExportRead.class, Packet.ExportRead::requestId, Packet.ExportRead::new),
            new FrameType<>(195, Packet.ExportChunk.class, ExportFrames::write, ExportFrames::chunk),
            new FrameType<>(196, Packet.ExportEntries.class, ExportFrames::write, ExportFrames::entries),
            new FrameType<>(197, Packet.Compacted.class, ExportFrames::write, ExportFrames::compacted));

    private ExportFrames() {}

    private static void write(Packet.ExportOpen open, Output out) throws IOException {
        out.u64(open.requestId());
        out.flag(open.forBackup());
    }

    private static Packet.ExportOpen open(Input in) throws WireFormatException {
        return new Packet.ExportOpen(in.i64(), in.flag());
    }

    private static void write(Packet.ExportOpened opened, Output out) throws IOException {
        out.u64(opened.requestId());
        SnapshotFrames.writePoint(opened.point(), out);
        out.u64(opened.snapshot());
        out.flag(opened.hasStateMachines());
    }

    private static Packet.ExportOpened opened(Input in) throws WireFormatException {
        return new Packet.ExportOpened(in.i64(), SnapshotFrames.point(in), in.i64(), in.flag());
    }

    private static void write(Packet.ExportChunk chunk, Output out) throws IOException {
        out.u64(chunk.requestId());
        out.blob(chunk.bytes());
    }

    private static Packet.ExportChunk chunk(Input in) throws WireFormatException {
        return new Packet.ExportChunk(in.i64(), in.slice());
    }

    private static void write(Packet.ExportEntries entries, Output out) throws IOException {
        out.u64(entries.requestId());
        out.u64(entries.fromIndex());
        out.u64(entries.toIndex());
    }

    private static Packet.ExportEntries entries(Input in) throws WireFormatException {
        return new Packet.ExportEntries(in.i64(), in.u63(), in.u63());
    }

    private static void write(Packet.Compacted compacted, Output out) throws IOException {
        out.u64(compacted.requestId());
        out.u64(compacted.snapshotIndex());
        out.message(compacted.detail());
        if (compacted.firstIndex() != compacted.snapshotIndex() + 1) {
            out.u64(compacted.firstIndex());
        }
    }

    private static Packet.Compacted compacted(Input in) throws WireFormatException {
        long requestId = in.i64();
        long snapshotIndex = in.u63();
        String detail = in.text();
        if (in.remaining() == 0) {
            return new Packet.Compacted(requestId, snapshotIndex, detail);
        }
        long firstIndex = in.u63();
        if (firstIndex == snapshotIndex + 1) {
            throw new WireFormatException("A first index that follows the snapshot must be left out.");
        }
        return new Packet.Compacted(requestId, snapshotIndex, detail, firstIndex);
    }
}
