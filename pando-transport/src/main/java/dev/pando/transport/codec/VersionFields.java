package dev.pando.transport.codec;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet.MachineRef;
import dev.pando.transport.Packet.MachineStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the versions of the state machines that a frame lists.
 *
 * <p>The versions follow the list, in the same order, at the end of the frame. They are left out if they are all 0. The
 * read methods take the decoded list, and return it with the versions.
 */
final class VersionFields {
    private static final int MEMBER_ID_BYTES = 2 * Long.BYTES;

    private VersionFields() {}

    static void writeForRefs(List<MachineRef> machines, Output out) throws IOException {
        if (machines.stream().anyMatch(machine -> machine.version() != 0)) {
            for (MachineRef machine : machines) {
                out.u32(machine.version());
            }
        }
    }

    static List<MachineRef> readForRefs(List<MachineRef> machines, Input in) throws WireFormatException {
        if (in.remaining() == 0 || machines.isEmpty()) {
            return machines;
        }
        List<MachineRef> versioned = new ArrayList<>();
        for (MachineRef machine : machines) {
            int version = in.u31();
            versioned.add(new MachineRef(machine.name(), machine.kind(), version));
        }
        return requireChanged(versioned, machines);
    }

    static void writeForStatuses(List<MachineStatus> statuses, Output out) throws IOException {
        if (statuses.stream().noneMatch(VersionFields::hasVersions)) {
            return;
        }
        for (MachineStatus status : statuses) {
            out.u32(status.machine().version());
            out.u32(status.activeVersion());
            out.u32(status.awaited().size());
            for (MemberId member : status.awaited()) {
                out.member(member);
            }
        }
    }

    private static boolean hasVersions(MachineStatus status) {
        return status.machine().version() != 0
                || status.activeVersion() != 0
                || !status.awaited().isEmpty();
    }

    static List<MachineStatus> readForStatuses(List<MachineStatus> statuses, Input in) throws WireFormatException {
        if (in.remaining() == 0) {
            return statuses;
        }
        List<MachineStatus> versioned = new ArrayList<>();
        for (MachineStatus status : statuses) {
            int version = in.u31();
            MachineRef machine =
                    new MachineRef(status.machine().name(), status.machine().kind(), version);
            int active = in.u31();
            List<MemberId> awaited = in.list(MEMBER_ID_BYTES, StatusFrames.MAX_MEMBERS, Input::member);
            versioned.add(new MachineStatus(
                    machine, status.state(), status.haltedIndex(), status.trouble(), active, awaited));
        }
        return requireChanged(versioned, statuses);
    }

    /** Rejects versions that the writer should have left out, so that each packet has only one encoding. */
    private static <T> List<T> requireChanged(List<T> versioned, List<T> plain) throws WireFormatException {
        if (versioned.equals(plain)) {
            throw new WireFormatException("The versions of the state machines are all 0, so they must be left out.");
        }
        return List.copyOf(versioned);
    }
}
