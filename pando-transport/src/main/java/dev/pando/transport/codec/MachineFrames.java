package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import dev.pando.transport.Packet.MachineRef;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the frames that administer state machines (frame types 128 to 143), and the fields with which
 * other frames name state machines.
 */
final class MachineFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(128, Packet.Registered.class, MachineFrames::write, MachineFrames::registered),
            FrameType.ofIdAndNumber(
                    129, Packet.Skip.class, Packet.Skip::requestId, Packet.Skip::index, Packet.Skip::new),
            new FrameType<>(132, Packet.PostponeDeadline.class, MachineFrames::write, MachineFrames::postponement),
            FrameType.ofIdAndNumber(
                    133,
                    Packet.ForceSkip.class,
                    Packet.ForceSkip::requestId,
                    Packet.ForceSkip::index,
                    Packet.ForceSkip::new),
            new FrameType<>(130, Packet.Retire.class, MachineFrames::write, MachineFrames::retire),
            new FrameType<>(134, Packet.SettleAlarm.class, MachineFrames::write, MachineFrames::settleAlarm),
            FrameType.ofId(131, Packet.Done.class, Packet.Done::requestId, Packet.Done::new));

    /** The size of a reference whose strings are empty. */
    static final int REF_BYTES = 2 * Short.BYTES;

    private MachineFrames() {}

    static void writeRef(MachineRef machine, Output out) throws IOException {
        out.text(machine.name());
        out.text(machine.kind());
    }

    static MachineRef ref(Input in) throws WireFormatException {
        return new MachineRef(in.text(), in.text());
    }

    /** Writes a frame's last field, which is left out if it is null. */
    static void writeTarget(@Nullable MachineRef target, Output out) throws IOException {
        if (target != null) {
            writeRef(target, out);
        }
    }

    static @Nullable MachineRef target(Input in) throws WireFormatException {
        return in.remaining() == 0 ? null : ref(in);
    }

    static void writeRefs(List<MachineRef> machines, Output out) throws IOException {
        out.u32(machines.size());
        for (MachineRef machine : machines) {
            writeRef(machine, out);
        }
        VersionFields.writeForRefs(machines, out);
    }

    static List<MachineRef> refs(Input in) throws WireFormatException {
        List<MachineRef> machines = in.list(REF_BYTES, MachineRef.MAX_MACHINES, MachineFrames::ref);
        return VersionFields.readForRefs(machines, in);
    }

    private static void write(Packet.Registered registered, Output out) throws IOException {
        writeRefs(registered.machines(), out);
    }

    private static Packet.Registered registered(Input in) throws WireFormatException {
        return new Packet.Registered(refs(in));
    }

    private static void write(Packet.PostponeDeadline request, Output out) throws IOException {
        out.u64(request.requestId());
        out.u64(request.index());
        out.u64(request.delayMs());
    }

    private static Packet.PostponeDeadline postponement(Input in) throws WireFormatException {
        return new Packet.PostponeDeadline(in.i64(), in.u63(), in.u63());
    }

    private static void write(Packet.SettleAlarm request, Output out) throws IOException {
        out.u64(request.requestId());
        out.optionalMember(request.replaced());
        out.flag(request.givesUpOld());
        out.flag(request.forwarded());
    }

    private static Packet.SettleAlarm settleAlarm(Input in) throws WireFormatException {
        return new Packet.SettleAlarm(in.i64(), in.optionalMember(), in.flag(), in.flag());
    }

    private static void write(Packet.Retire retire, Output out) throws IOException {
        out.u64(retire.requestId());
        out.text(retire.machine());
        out.flag(retire.forwarded());
    }

    private static Packet.Retire retire(Input in) throws WireFormatException {
        return new Packet.Retire(in.i64(), in.text(), in.flag());
    }
}
