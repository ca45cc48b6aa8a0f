package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Append.Timeouts;
import dev.pando.transport.Packet.Query.Freshness;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames for sessions, appends, commands and reads: frame types 32 to 47. */
final class AppendFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(32, Packet.Append.class, AppendFrames::write, AppendFrames::append),
            new FrameType<>(33, Packet.Appended.class, AppendFrames::write, AppendFrames::appended),
            new FrameType<>(34, Packet.AppendRefused.class, AppendFrames::write, AppendFrames::appendRefused),
            new FrameType<>(35, Packet.OpenSession.class, AppendFrames::write, AppendFrames::openSession),
            new FrameType<>(36, Packet.SessionOpened.class, AppendFrames::write, AppendFrames::sessionOpened),
            new FrameType<>(37, Packet.Refused.class, AppendFrames::write, AppendFrames::refused),
            new FrameType<>(38, Packet.ReadIndex.class, AppendFrames::write, AppendFrames::readIndex),
            FrameType.ofIdAndNumber(
                    39,
                    Packet.ReadIndexReply.class,
                    Packet.ReadIndexReply::requestId,
                    Packet.ReadIndexReply::index,
                    Packet.ReadIndexReply::new),
            new FrameType<>(40, Packet.CommandResults.class, AppendFrames::write, AppendFrames::commandResults),
            new FrameType<>(41, Packet.Query.class, AppendFrames::write, AppendFrames::query),
            new FrameType<>(42, Packet.QueryReply.class, AppendFrames::write, AppendFrames::queryReply));

    private static final int FORWARDED = 1;
    private static final int LEASE_SUFFICES = 2;
    private static final int HAS_TIMEOUTS = 2;

    private AppendFrames() {}

    private static void write(Packet.Append append, Output out) throws IOException {
        if (append.payloads().size() > Packet.Append.MAX_PAYLOADS) {
            throw new IllegalArgumentException(
                    "An append of " + append.payloads().size() + " payloads can't be sent in one packet; the limit is "
                            + Packet.Append.MAX_PAYLOADS + ".");
        }
        out.u64(append.session());
        out.u64(append.opened());
        out.u64(append.firstSequence());
        Timeouts timeouts = append.timeouts();
        out.u8((append.forwarded() ? FORWARDED : 0) | (timeouts == null ? 0 : HAS_TIMEOUTS));
        out.u16(append.machine());
        out.blobs(append.payloads());
        if (timeouts != null) {
            write(timeouts, out);
        }
        MachineFrames.writeTarget(append.target(), out);
    }

    private static Packet.Append append(Input in) throws WireFormatException {
        long session = in.i64();
        long opened = in.u63();
        long firstSequence = in.u63();
        int flags = in.u8();
        if ((flags & ~(FORWARDED | HAS_TIMEOUTS)) != 0) {
            throw new WireFormatException("An append has the unknown flags " + flags + ".");
        }
        int machine = in.u16();
        List<byte[]> payloads = in.blobs(Packet.Append.MAX_PAYLOADS);
        Timeouts timeouts = (flags & HAS_TIMEOUTS) == 0 ? null : timeouts(in);
        Packet.MachineRef target = MachineFrames.target(in);
        boolean isForwarded = (flags & FORWARDED) != 0;
        return new Packet.Append(session, opened, firstSequence, isForwarded, machine, payloads, target, timeouts);
    }

    private static void write(Timeouts timeouts, Output out) throws IOException {
        out.u64(timeouts.firstSequence());
        out.u32(timeouts.remainingMs().size());
        for (int remainingMs : timeouts.remainingMs()) {
            out.u32(remainingMs);
        }
    }

    private static Timeouts timeouts(Input in) throws WireFormatException {
        return new Timeouts(in.u63(), in.list(Integer.BYTES, Packet.Append.MAX_PAYLOADS, Input::u31));
    }

    private static void write(Packet.Appended appended, Output out) throws IOException {
        out.u64(appended.session());
        out.u64(appended.firstSequence());
        out.u32(appended.count());
        out.u64(appended.firstIndex());
        out.u64(appended.term());
    }

    private static Packet.Appended appended(Input in) throws WireFormatException {
        return new Packet.Appended(in.i64(), in.u63(), in.u31(), in.u63(), in.u63());
    }

    private static void write(Packet.AppendRefused refused, Output out) throws IOException {
        out.u64(refused.session());
        out.u64(refused.firstSequence());
        RejectionField.write(refused.refusal(), out);
        out.u64(refused.expected());
    }

    private static Packet.AppendRefused appendRefused(Input in) throws WireFormatException {
        return new Packet.AppendRefused(in.i64(), in.u63(), RejectionField.read(in), in.u63());
    }

    private static void write(Packet.OpenSession open, Output out) throws IOException {
        out.u64(open.requestId());
        out.u64(open.session());
        out.optionalMember(open.owner());
        out.u64(open.ttlMs());
        out.flag(open.forwarded());
    }

    private static Packet.OpenSession openSession(Input in) throws WireFormatException {
        return new Packet.OpenSession(in.i64(), in.i64(), in.optionalMember(), in.u63(), in.flag());
    }

    private static void write(Packet.SessionOpened opened, Output out) throws IOException {
        out.u64(opened.requestId());
        out.u64(opened.session());
        out.u64(opened.index());
    }

    private static Packet.SessionOpened sessionOpened(Input in) throws WireFormatException {
        return new Packet.SessionOpened(in.i64(), in.i64(), in.u63());
    }

    private static void write(Packet.Refused refused, Output out) throws IOException {
        out.u64(refused.requestId());
        RejectionField.write(refused.refusal(), out);
    }

    private static Packet.Refused refused(Input in) throws WireFormatException {
        return new Packet.Refused(in.i64(), RejectionField.read(in));
    }

    private static void write(Packet.ReadIndex read, Output out) throws IOException {
        out.u64(read.requestId());
        out.u8((read.forwarded() ? FORWARDED : 0) | (read.leaseSuffices() ? LEASE_SUFFICES : 0));
        if (read.term() != 0) {
            out.u64(read.term());
        }
    }

    private static Packet.ReadIndex readIndex(Input in) throws WireFormatException {
        long requestId = in.i64();
        int flags = in.u8();
        if ((flags & ~(FORWARDED | LEASE_SUFFICES)) != 0) {
            throw new WireFormatException("A read index request has the unknown flags " + flags + ".");
        }
        boolean hasTerm = in.remaining() > 0;
        long term = hasTerm ? in.u63() : 0;
        if (hasTerm && term == 0) {
            throw new WireFormatException("A read index request states the term 0.");
        }
        return new Packet.ReadIndex(requestId, (flags & LEASE_SUFFICES) != 0, (flags & FORWARDED) != 0, term);
    }

    private static void write(Packet.CommandResults results, Output out) throws IOException {
        if (results.outcomes().size() > Packet.CommandResults.MAX_OUTCOMES) {
            throw new IllegalArgumentException(
                    results.outcomes().size() + " command results can't be sent in one packet; the limit is "
                            + Packet.CommandResults.MAX_OUTCOMES + ".");
        }
        out.u64(results.session());
        out.u64(results.firstSequence());
        out.blobs(results.outcomes());
    }

    private static Packet.CommandResults commandResults(Input in) throws WireFormatException {
        return new Packet.CommandResults(in.i64(), in.u63(), in.blobs(Packet.CommandResults.MAX_OUTCOMES));
    }

    private static void write(Packet.Query query, Output out) throws IOException {
        out.u64(query.requestId());
        out.u16(query.machine());
        out.u8(code(query.freshness()));
        out.blob(query.query());
        MachineFrames.writeTarget(query.target(), out);
        if (query.target() != null && (query.isTyped() || query.waitMs() != 0)) {
            out.flag(query.isTyped());
            out.u16(query.waitMs());
        }
    }

    private static Packet.Query query(Input in) throws WireFormatException {
        long requestId = in.i64();
        int machine = in.u16();
        Freshness freshness = in.constant(Freshness.values(), AppendFrames::code, "consistency");
        byte[] query = in.blob();
        Packet.MachineRef target = MachineFrames.target(in);
        if (in.remaining() == 0) {
            return new Packet.Query(requestId, machine, freshness, query, target);
        }
        boolean isTyped = in.flag();
        int waitMs = in.u16();
        if (!isTyped && waitMs == 0) {
            throw new WireFormatException("A query has options, but sets none of them.");
        }
        return new Packet.Query(requestId, machine, freshness, query, target, isTyped, waitMs);
    }

    private static int code(Freshness freshness) {
        return switch (freshness) {
            case LINEARIZABLE -> 0;
            case LOCAL -> 1;
            case LEASE -> 2;
        };
    }

    private static void write(Packet.QueryReply reply, Output out) throws IOException {
        out.u64(reply.requestId());
        out.blob(reply.result());
    }

    private static Packet.QueryReply queryReply(Input in) throws WireFormatException {
        return new Packet.QueryReply(in.i64(), in.blob());
    }
}
