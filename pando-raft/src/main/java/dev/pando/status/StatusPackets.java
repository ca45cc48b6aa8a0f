package dev.pando.status;

import dev.pando.MachinesStatus;
import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between {@link Status} and its wire packet. */
public final class StatusPackets {
    private static final Map<String, MemberEvent.Kind> KINDS =
            Stream.of(MemberEvent.Kind.values()).collect(Collectors.toUnmodifiableMap(Enum::name, Function.identity()));

    private StatusPackets() {}

    /** @param requestId 0 for a ping or an unsolicited status; the packet then omits metrics, events and details */
    public static Packet.StatusReply packet(long requestId, Status status) {
        return new Packet.StatusReply(
                requestId,
                status.cluster(),
                status.self(),
                status.term(),
                status.leader().orElse(null),
                status.commitIndex(),
                status.appliedIndex(),
                status.lastIndex(),
                status.canCommit(),
                status.rosterIndex(),
                status.protocolLevel(),
                status.members().stream().map(StatusPackets::packet).toList(),
                status.machines()
                        .map(m -> new Packet.MachinesStatus(
                                m.appliedIndex(),
                                m.haltedIndex(),
                                m.trouble(),
                                requestId == 0
                                        ? List.of()
                                        : m.details().stream()
                                                .map(StatusPackets::packet)
                                                .toList()))
                        .orElse(null),
                status.obstacle(),
                requestId == 0
                        ? Packet.Vitals.NONE
                        : new Packet.Vitals(
                                StatusMetrics.of(status.vitals()),
                                status.events().stream()
                                        .map(StatusPackets::packet)
                                        .toList()));
    }

    private static Packet.MemberStatus packet(Status.MemberStatus member) {
        return new Packet.MemberStatus(
                member.id(),
                member.address(),
                member.role(),
                member.state(),
                member.matchIndex(),
                member.lastContactMs(),
                member.roundTripMicros(),
                Math.max(0, member.protocolLevel()));
    }

    private static Packet.MachineStatus packet(MachinesStatus.MachineStatus status) {
        return new Packet.MachineStatus(
                new Packet.MachineRef(status.name(), status.kind()),
                status.state(),
                status.haltedIndex(),
                status.trouble());
    }

    private static Packet.MemberEvent packet(MemberEvent event) {
        return new Packet.MemberEvent(
                event.number(),
                event.atMs(),
                event.kind().name(),
                event.term(),
                event.about().orElse(null),
                event.detail());
    }

    public static Status status(Packet.StatusReply reply) {
        return new Status(
                reply.cluster(),
                reply.self(),
                reply.term(),
                Optional.ofNullable(reply.leader()),
                reply.commitIndex(),
                reply.appliedIndex(),
                reply.lastIndex(),
                reply.canCommit(),
                reply.configurationIndex(),
                reply.level(),
                reply.members().stream()
                        .map(member -> member(member, reply.lastIndex()))
                        .sorted(Comparator.comparing(Status.MemberStatus::id))
                        .toList(),
                machines(reply.machines()),
                reply.obstacle(),
                StatusMetrics.as(Vitals.class, reply.vitals().figures()),
                events(reply.vitals().events()));
    }

    private static Status.MemberStatus member(Packet.MemberStatus member, long lastIndex) {
        return new Status.MemberStatus(
                member.id(),
                member.address(),
                member.role(),
                member.state(),
                member.matchIndex(),
                member.matchIndex() < 0 ? -1 : Math.max(0, lastIndex - member.matchIndex()),
                member.lastContactMs(),
                member.roundTripMicros(),
                member.level() == 0 ? -1 : member.level());
    }

    private static Optional<MachinesStatus> machines(Packet.@Nullable MachinesStatus machines) {
        return Optional.ofNullable(machines)
                .map(m -> new MachinesStatus(
                        m.appliedIndex(),
                        m.haltedIndex(),
                        m.trouble(),
                        m.details().stream().map(StatusPackets::machine).toList()));
    }

    private static MachinesStatus.MachineStatus machine(Packet.MachineStatus status) {
        return new MachinesStatus.MachineStatus(
                status.machine().name(),
                status.machine().kind(),
                status.state(),
                status.haltedIndex(),
                status.trouble());
    }

    /** Converts the events, dropping kinds that this version does not know. */
    private static List<MemberEvent> events(List<Packet.MemberEvent> events) {
        List<MemberEvent> known = new ArrayList<>();
        for (Packet.MemberEvent event : events) {
            MemberEvent.Kind kind = KINDS.get(event.kind());
            if (kind != null) {
                known.add(new MemberEvent(
                        event.number(),
                        event.atMs(),
                        kind,
                        event.term(),
                        Optional.ofNullable(event.about()),
                        event.detail()));
            }
        }
        return known;
    }
}
