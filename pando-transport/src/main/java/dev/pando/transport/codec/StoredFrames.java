package dev.pando.transport.codec;

import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames with which a member repairs its corrupt log or vote file: frame types 112 to 127. */
final class StoredFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(112, Packet.ReadStored.class, StoredFrames::write, StoredFrames::readStored),
            new FrameType<>(113, Packet.Stored.class, StoredFrames::write, StoredFrames::stored),
            FrameType.ofId(114, Packet.TermQuery.class, Packet.TermQuery::requestId, Packet.TermQuery::new),
            new FrameType<>(115, Packet.TermReply.class, StoredFrames::write, StoredFrames::termReply));

    /** An id and an empty address. */
    private static final int MIN_SERVER_BYTES = 18;

    private static final int MAX_SERVERS = 4_000;

    private StoredFrames() {}

    private static void write(Packet.ReadStored read, Output out) throws IOException {
        out.u64(read.requestId());
        out.u64(read.fromIndex());
        out.u64(read.toIndex());
    }

    private static Packet.ReadStored readStored(Input in) throws WireFormatException {
        return new Packet.ReadStored(in.i64(), in.u63(), in.u63());
    }

    private static void write(Packet.Stored stored, Output out) throws IOException {
        out.u64(stored.requestId());
        out.u64(stored.termBefore());
        out.records(stored.entries());
        out.u64(stored.lastIndex());
        out.u64(stored.leadsInTerm());
    }

    private static Packet.Stored stored(Input in) throws WireFormatException {
        return new Packet.Stored(in.i64(), in.u63(), in.records(), in.u63(), in.u63());
    }

    private static void write(Packet.TermReply reply, Output out) throws IOException {
        out.u64(reply.requestId());
        out.u64(reply.term());
        out.flag(reply.leads());
        out.u64(reply.lastIndex());
        out.u64(reply.commitIndex());
        out.u64(reply.configurationIndex());
        out.u32(reply.voters());
        out.u32(reply.servers().size());
        for (Server server : reply.servers()) {
            out.server(server);
        }
    }

    private static Packet.TermReply termReply(Input in) throws WireFormatException {
        long id = in.i64();
        long term = in.u63();
        boolean leads = in.flag();
        long lastIndex = in.u63();
        long commitIndex = in.u63();
        long configurationIndex = in.u63();
        int voters = in.u31();
        List<Server> servers = in.list(MIN_SERVER_BYTES, MAX_SERVERS, Input::server);
        return new Packet.TermReply(id, term, leads, lastIndex, commitIndex, configurationIndex, voters, servers);
    }
}
