package dev.pando.transport.codec;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Encodes and decodes the frames that request and report a member's status: frame types 64 to 79. */
final class StatusFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(64, Packet.Status.class, StatusFrames::write, StatusFrames::status),
            new FrameType<>(65, Packet.StatusReply.class, StatusFrames::write, StatusFrames::statusReply));

    /** A configuration has at most 3 times 1,000 servers. */
    static final int MAX_MEMBERS = 3_000;

    /** The size of a member whose strings are empty. */
    private static final int MEMBER_BYTES = 16 + 4 * Short.BYTES + 3 * Long.BYTES;

    private static final int METRIC_BYTES = Short.BYTES + Long.BYTES;

    /** The size of an event whose strings are empty. */
    private static final int EVENT_BYTES = 3 * Long.BYTES + 2 * Short.BYTES + 1;

    /** The size of a state machine's status whose strings are empty. */
    private static final int MACHINE_BYTES = MachineFrames.REF_BYTES + 2 * Short.BYTES + Long.BYTES;

    private StatusFrames() {}

    private static void write(Packet.Status status, Output out) throws IOException {
        out.u64(status.requestId());
        out.flag(status.forwarded());
    }

    private static Packet.Status status(Input in) throws WireFormatException {
        return new Packet.Status(in.i64(), in.flag());
    }

    private static void write(Packet.StatusReply reply, Output out) throws IOException {
        out.u64(reply.requestId());
        out.cluster(reply.cluster());
        out.member(reply.self());
        out.u64(reply.term());
        out.optionalMember(reply.leader());
        out.u64(reply.commitIndex());
        out.u64(reply.appliedIndex());
        out.u64(reply.lastIndex());
        out.flag(reply.canCommit());
        out.u64(reply.configurationIndex());
        out.u16(reply.level());
        out.u32(reply.members().size());
        for (Packet.MemberStatus member : reply.members()) {
            write(member, out);
        }
        Packet.MachinesStatus machines = reply.machines();
        out.flag(machines != null);
        if (machines != null) {
            out.u64(machines.appliedIndex());
            out.u64(machines.haltedIndex());
            out.message(machines.trouble());
        }
        out.message(reply.obstacle());
        write(reply.vitals(), out);
        if (machines != null && !machines.details().isEmpty()) {
            out.u32(machines.details().size());
            for (Packet.MachineStatus machine : machines.details()) {
                MachineFrames.writeRef(machine.machine(), out);
                out.text(machine.state());
                out.u64(machine.haltedIndex());
                out.message(machine.trouble());
            }
            VersionFields.writeForStatuses(machines.details(), out);
        }
    }

    private static void write(Packet.Vitals vitals, Output out) throws IOException {
        out.u32(vitals.figures().size());
        for (Map.Entry<String, Long> metric : vitals.figures().entrySet()) {
            out.text(metric.getKey());
            out.u64(metric.getValue());
        }
        out.u32(vitals.events().size());
        for (Packet.MemberEvent event : vitals.events()) {
            out.u64(event.number());
            out.u64(event.atMs());
            out.text(event.kind());
            out.u64(event.term());
            out.optionalMember(event.about());
            out.message(event.detail());
        }
    }

    private static Packet.StatusReply statusReply(Input in) throws WireFormatException {
        long requestId = in.i64();
        ClusterId cluster = in.cluster();
        MemberId self = in.member();
        long term = in.u63();
        MemberId leader = in.optionalMember();
        long commitIndex = in.u63();
        long appliedIndex = in.u63();
        long lastIndex = in.u63();
        boolean canCommit = in.flag();
        long configurationIndex = in.u63();
        int level = in.u16();
        List<Packet.MemberStatus> members = in.list(MEMBER_BYTES, MAX_MEMBERS, StatusFrames::member);
        Packet.MachinesStatus machines = in.flag() ? new Packet.MachinesStatus(in.u63(), in.u63(), in.text()) : null;
        String obstacle = in.text();
        Packet.Vitals vitals =
                new Packet.Vitals(metrics(in), in.list(EVENT_BYTES, Packet.Vitals.MAX_EVENTS, StatusFrames::event));
        if (machines != null && in.remaining() > 0) {
            machines = new Packet.MachinesStatus(
                    machines.appliedIndex(), machines.haltedIndex(), machines.trouble(), machineDetails(in));
        }
        return new Packet.StatusReply(
                requestId,
                cluster,
                self,
                term,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                canCommit,
                configurationIndex,
                level,
                members,
                machines,
                obstacle,
                vitals);
    }

    private static List<Packet.MachineStatus> machineDetails(Input in) throws WireFormatException {
        List<Packet.MachineStatus> details = in.list(
                MACHINE_BYTES,
                Packet.MachineRef.MAX_MACHINES,
                each -> new Packet.MachineStatus(MachineFrames.ref(each), each.text(), each.u63(), each.text()));
        if (details.isEmpty()) {
            throw new WireFormatException("A status has an empty list of state machines, which must be left out.");
        }
        return VersionFields.readForStatuses(details, in);
    }

    private static Map<String, Long> metrics(Input in) throws WireFormatException {
        int count = in.count(METRIC_BYTES, Packet.Vitals.MAX_FIGURES);
        Map<String, Long> metrics = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            String name = in.text();
            if (metrics.put(name, in.i64()) != null) {
                throw new WireFormatException("The metric " + name + " appears twice.");
            }
        }
        return Collections.unmodifiableMap(metrics);
    }

    private static Packet.MemberEvent event(Input in) throws WireFormatException {
        return new Packet.MemberEvent(in.u63(), in.u63(), in.text(), in.u63(), in.optionalMember(), in.text());
    }

    private static Packet.MemberStatus member(Input in) throws WireFormatException {
        return new Packet.MemberStatus(
                in.member(), in.text(), in.text(), in.text(), in.i64(), in.i64(), in.i64(), in.u16());
    }

    private static void write(Packet.MemberStatus member, Output out) throws IOException {
        out.member(member.id());
        out.text(member.address());
        out.text(member.role());
        out.text(member.state());
        out.u64(member.matchIndex());
        out.u64(member.lastContactMs());
        out.u64(member.roundTripMicros());
        out.u16(member.level());
    }
}
