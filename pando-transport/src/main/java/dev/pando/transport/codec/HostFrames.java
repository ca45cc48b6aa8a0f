package dev.pando.transport.codec;

import dev.pando.transport.HostPacket;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes a client's requests to a host, and the responses: frame types 244 to 251. */
final class HostFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(244, HostPacket.Locate.class, HostFrames::write, HostFrames::locate),
            new FrameType<>(245, HostPacket.Located.class, HostFrames::write, HostFrames::located),
            new FrameType<>(246, HostPacket.ListReplicas.class, HostFrames::write, HostFrames::listReplicas),
            new FrameType<>(247, HostPacket.ReplicaPage.class, HostFrames::write, HostFrames::page),
            new FrameType<>(248, HostPacket.Operate.class, HostFrames::write, HostFrames::operate),
            new FrameType<>(249, HostPacket.Operated.class, HostFrames::write, HostFrames::operated),
            new FrameType<>(250, HostPacket.Upload.class, HostFrames::write, HostFrames::upload),
            new FrameType<>(
                    251,
                    HostPacket.FleetMessage.class,
                    (message, out) -> out.blob(message.bytes()),
                    in -> new HostPacket.FleetMessage(in.slice())));

    private static final int MIN_REPLICA_BYTES = 52;
    private static final int MIN_ROSTER_ENTRY_BYTES = 19;

    private HostFrames() {}

    private static void write(HostPacket.Locate locate, Output out) throws IOException {
        out.text(locate.group());
    }

    private static HostPacket.Locate locate(Input in) throws WireFormatException {
        return new HostPacket.Locate(in.text());
    }

    private static void write(HostPacket.Located located, Output out) throws IOException {
        out.cluster(located.cluster());
        out.flag(located.hasReplica());
        writeAddresses(located.otherHosts(), out);
    }

    private static HostPacket.Located located(Input in) throws WireFormatException {
        return new HostPacket.Located(in.cluster(), in.flag(), addresses(in, HostPacket.MAX_HOSTS));
    }

    private static void write(HostPacket.ListReplicas list, Output out) throws IOException {
        out.text(list.after());
    }

    private static HostPacket.ListReplicas listReplicas(Input in) throws WireFormatException {
        return new HostPacket.ListReplicas(in.text());
    }

    private static void write(HostPacket.ReplicaPage page, Output out) throws IOException {
        out.text(page.address());
        writeAddresses(page.connectedHosts(), out);
        out.u32(page.replicas().size());
        for (HostPacket.Replica replica : page.replicas()) {
            writeReplica(replica, out);
        }
        out.flag(page.isLast());
    }

    private static HostPacket.ReplicaPage page(Input in) throws WireFormatException {
        return new HostPacket.ReplicaPage(
                in.text(),
                addresses(in, HostPacket.MAX_HOSTS),
                in.list(MIN_REPLICA_BYTES, HostPacket.ReplicaPage.MAX_REPLICAS, HostFrames::replica),
                in.flag());
    }

    private static void writeReplica(HostPacket.Replica replica, Output out) throws IOException {
        out.text(replica.group());
        out.u8(codeOf(replica.state()));
        out.message(replica.problem());
        out.cluster(replica.cluster());
        out.optionalMember(replica.member());
        out.flag(replica.wantsNoVote());
        out.u64(replica.term());
        out.u64(replica.commitIndex());
        out.optionalMember(replica.leader());
        out.u32(replica.roster().size());
        for (HostPacket.RosterEntry entry : replica.roster()) {
            out.server(entry.server());
            out.u8(codeOf(entry.role()));
        }
        out.u64(replica.launch());
    }

    private static HostPacket.Replica replica(Input in) throws WireFormatException {
        return new HostPacket.Replica(
                in.text(),
                in.constant(HostPacket.State.values(), HostFrames::codeOf, "replica state"),
                in.text(),
                in.cluster(),
                in.optionalMember(),
                in.flag(),
                in.u63(),
                in.u63(),
                in.optionalMember(),
                in.list(MIN_ROSTER_ENTRY_BYTES, HostPacket.Replica.MAX_ROSTER, HostFrames::rosterEntry),
                in.i64());
    }

    private static HostPacket.RosterEntry rosterEntry(Input in) throws WireFormatException {
        return new HostPacket.RosterEntry(
                in.server(), in.constant(HostPacket.Role.values(), HostFrames::codeOf, "role"));
    }

    private static void write(HostPacket.Operate operate, Output out) throws IOException {
        out.u64(operate.id());
        out.u8(codeOf(operate.operation()));
        out.text(operate.group());
        out.cluster(operate.cluster());
        out.optionalMember(operate.member());
        writeAddresses(operate.via(), out);
        out.u64(operate.argument());
    }

    private static HostPacket.Operate operate(Input in) throws WireFormatException {
        return new HostPacket.Operate(
                in.i64(),
                in.constant(HostPacket.Operation.values(), HostFrames::codeOf, "operation"),
                in.text(),
                in.cluster(),
                in.optionalMember(),
                addresses(in, HostPacket.Operate.MAX_VIA),
                in.i64());
    }

    private static void write(HostPacket.Upload upload, Output out) throws IOException {
        out.u64(upload.id());
        out.u64(upload.offset());
        out.blob(upload.bytes());
    }

    private static HostPacket.Upload upload(Input in) throws WireFormatException {
        return new HostPacket.Upload(in.i64(), in.u63(), in.slice());
    }

    private static void write(HostPacket.Operated operated, Output out) throws IOException {
        out.text(operated.exception());
        out.text(operated.message());
    }

    private static HostPacket.Operated operated(Input in) throws WireFormatException {
        return new HostPacket.Operated(in.text(), in.text());
    }

    private static void writeAddresses(List<String> addresses, Output out) throws IOException {
        out.u32(addresses.size());
        for (String address : addresses) {
            out.text(address);
        }
    }

    private static List<String> addresses(Input in, int maxCount) throws WireFormatException {
        return in.list(Short.BYTES, maxCount, Input::text);
    }

    @SuppressWarnings("EnumOrdinal") // the golden frames fix the order
    private static int codeOf(Enum<?> constant) {
        return constant.ordinal() + 1;
    }
}
