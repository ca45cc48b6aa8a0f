package dev.pando.transport.codec;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import dev.pando.transport.internal.Failures;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames for chunked snapshot transfer: frame types 96 to 111. */
final class SnapshotFrames {
    static final List<FrameType<?>> TYPES = List.of(
            FrameType.ofIdAndNumber(
                    96,
                    Packet.SnapshotQuery.class,
                    Packet.SnapshotQuery::requestId,
                    Packet.SnapshotQuery::minIndex,
                    Packet.SnapshotQuery::new),
            new FrameType<>(97, Packet.SnapshotOffer.class, SnapshotFrames::write, SnapshotFrames::offer),
            new FrameType<>(98, Packet.SnapshotRead.class, SnapshotFrames::write, SnapshotFrames::read),
            new FrameType<>(99, Packet.SnapshotPiece.class, SnapshotFrames::write, SnapshotFrames::chunk));

    private static final int MEMBER_BYTES = 2 * Long.BYTES;

    private SnapshotFrames() {}

    private static void write(Packet.SnapshotOffer offer, Output out) throws IOException {
        out.u64(offer.requestId());
        writePoint(offer.point(), out);
        out.u64(offer.snapshot());
        out.u64(offer.fileBytes());
    }

    static void writePoint(SnapshotPoint point, Output out) throws IOException {
        out.u64(point.index());
        out.u64(point.term());
        out.u64(point.timeMs());
        out.u64(point.configuration().index());
        out.blob(point.configuration().configuration().encode());
        out.u32(point.removed().size());
        for (MemberId removed : point.removed()) {
            out.member(removed);
        }
    }

    private static Packet.SnapshotOffer offer(Input in) throws WireFormatException {
        return new Packet.SnapshotOffer(in.i64(), point(in), in.i64(), in.u63());
    }

    static SnapshotPoint point(Input in) throws WireFormatException {
        long index = in.u63();
        long term = in.u63();
        long timeMs = in.u63();
        long configurationIndex = in.u63();
        byte[] configuration = in.blob();
        List<MemberId> removed = in.list(MEMBER_BYTES, Integer.MAX_VALUE, Input::member);
        try {
            ConfigurationAt latest = new ConfigurationAt(configurationIndex, Configuration.decode(configuration));
            return new SnapshotPoint(index, term, timeMs, latest, removed);
        } catch (IllegalArgumentException e) {
            throw new WireFormatException("The snapshot's metadata is not valid: " + Failures.messageOf(e), e);
        }
    }

    private static void write(Packet.SnapshotRead read, Output out) throws IOException {
        out.u64(read.requestId());
        out.u64(read.snapshot());
        out.u64(read.position());
        out.u32(read.maxBytes());
    }

    private static Packet.SnapshotRead read(Input in) throws WireFormatException {
        return new Packet.SnapshotRead(in.i64(), in.i64(), in.u63(), in.u31());
    }

    private static void write(Packet.SnapshotPiece chunk, Output out) throws IOException {
        out.u64(chunk.requestId());
        out.u64(chunk.snapshot());
        out.u64(chunk.position());
        out.blob(chunk.bytes());
    }

    private static Packet.SnapshotPiece chunk(Input in) throws WireFormatException {
        return new Packet.SnapshotPiece(in.i64(), in.i64(), in.u63(), in.slice());
    }
}
