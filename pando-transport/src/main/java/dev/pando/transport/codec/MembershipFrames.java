package dev.pando.transport.codec;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import dev.pando.transport.internal.Failures;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames for membership changes and leadership transfer: frame types 48 to 63. */
final class MembershipFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(48, Packet.Join.class, MembershipFrames::write, MembershipFrames::join),
            new FrameType<>(49, Packet.Joining.class, MembershipFrames::write, MembershipFrames::joining),
            new FrameType<>(50, Packet.Reconfigure.class, MembershipFrames::write, MembershipFrames::reconfigure),
            new FrameType<>(51, Packet.Reconfigured.class, MembershipFrames::write, MembershipFrames::reconfigured),
            FrameType.ofId(52, Packet.Leave.class, Packet.Leave::requestId, Packet.Leave::new),
            FrameType.ofId(53, Packet.Left.class, Packet.Left::requestId, Packet.Left::new),
            new FrameType<>(56, Packet.Transfer.class, MembershipFrames::write, MembershipFrames::transfer),
            new FrameType<>(57, Packet.Transferred.class, MembershipFrames::write, MembershipFrames::transferred));

    // The roles in a join request. A full voter's is 0.
    private static final int AS_REPLICA = 1;
    private static final int AS_WITNESS = 2;

    private MembershipFrames() {}

    private static void write(Packet.Join join, Output out) throws IOException {
        out.u64(join.requestId());
        out.server(join.server());
        out.u8((join.isReplica() ? AS_REPLICA : 0) | (join.server().isWitness() ? AS_WITNESS : 0));
        out.optionalMember(join.replaced());
        out.u16(join.highestLevel());
        out.flag(join.forwarded());
        List<Packet.MachineRef> machines = join.machines();
        if (machines != null) {
            MachineFrames.writeRefs(machines, out);
        }
    }

    private static Packet.Join join(Input in) throws WireFormatException {
        long id = in.i64();
        Server server = in.server();
        int role = in.u8();
        if (role > AS_WITNESS) {
            throw new WireFormatException("A join request has the unknown role " + role + ".");
        }
        return new Packet.Join(
                id,
                new Server(server.id(), server.address(), role == AS_WITNESS),
                role == AS_REPLICA,
                in.optionalMember(),
                in.u16(),
                in.flag(),
                in.remaining() == 0 ? null : MachineFrames.refs(in));
    }

    private static void write(Packet.Joining joining, Output out) throws IOException {
        out.u64(joining.requestId());
        out.cluster(joining.cluster());
        out.u64(joining.index());
    }

    private static Packet.Joining joining(Input in) throws WireFormatException {
        return new Packet.Joining(in.i64(), in.cluster(), in.u63());
    }

    private static void write(Packet.Reconfigure reconfigure, Output out) throws IOException {
        Reconfiguration requested = reconfigure.reconfiguration();
        out.u64(reconfigure.requestId());
        out.u64(requested.basedOn());
        out.flag(requested.isForced());
        out.flag(reconfigure.forwarded());
        out.u32(requested.changes().size());
        for (Change change : requested.changes()) {
            ChangeField.write(change, out);
        }
    }

    private static Packet.Reconfigure reconfigure(Input in) throws WireFormatException {
        long id = in.i64();
        long basedOn = in.u63();
        boolean isForced = in.flag();
        boolean isForwarded = in.flag();
        List<Change> changes = in.list(ChangeField.MIN_BYTES, Reconfiguration.MAX_CHANGES, ChangeField::read);
        return new Packet.Reconfigure(id, new Reconfiguration(basedOn, changes, isForced), isForwarded);
    }

    private static void write(Packet.Reconfigured reconfigured, Output out) throws IOException {
        out.u64(reconfigured.requestId());
        out.u64(reconfigured.index());
        out.blob(reconfigured.configuration().encode());
    }

    private static Packet.Reconfigured reconfigured(Input in) throws WireFormatException {
        return new Packet.Reconfigured(in.i64(), in.u63(), configuration(in.blob()));
    }

    private static Configuration configuration(byte[] encoded) throws WireFormatException {
        try {
            return Configuration.decode(encoded);
        } catch (IllegalArgumentException e) {
            throw new WireFormatException("A configuration is not valid: " + Failures.messageOf(e), e);
        }
    }

    private static void write(Packet.Transfer transfer, Output out) throws IOException {
        out.u64(transfer.requestId());
        out.optionalMember(transfer.target());
        out.flag(transfer.forwarded());
    }

    private static Packet.Transfer transfer(Input in) throws WireFormatException {
        return new Packet.Transfer(in.i64(), in.optionalMember(), in.flag());
    }

    private static void write(Packet.Transferred transferred, Output out) throws IOException {
        out.u64(transferred.requestId());
        out.u64(transferred.term());
        out.optionalMember(transferred.leader());
    }

    private static Packet.Transferred transferred(Input in) throws WireFormatException {
        return new Packet.Transferred(in.i64(), in.u63(), in.optionalMember());
    }
}
