package dev.pando.status;

import dev.pando.MachinesStatus;
import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.Remedy;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between {@link Status} and its wire packet. */
public final class StatusPackets {
    /** The vitals of a short status. */
    public static final Vitals UNKNOWN_VITALS = StatusMetrics.vitalsIn(Packet.Vitals.NONE);

    private static final Map<String, MemberEvent.Kind> KINDS =
            Stream.of(MemberEvent.Kind.values()).collect(Collectors.toUnmodifiableMap(Enum::name, Function.identity()));

    private StatusPackets() {}

    /** @param requestId 0 for a ping or an unsolicited status; the packet then omits vitals, events and details */
    public static Packet.StatusReply packet(long requestId, Status status) {
        return packet(requestId, status, false, new PeerReport.Builder());
    }

    /**
     * @param isForwarding see {@link PeerReport#FORWARDING}
     * @param health the fields of the report that the status does not determine
     */
    public static Packet.StatusReply packet(
            long requestId, Status status, boolean isForwarding, PeerReport.Builder health) {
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
                vitals(status, requestId != 0, isForwarding, health));
    }

    private static Packet.Vitals vitals(
            Status status, boolean isComplete, boolean isForwarding, PeerReport.Builder health) {
        Map<String, Long> metrics = new LinkedHashMap<>(isComplete ? StatusMetrics.of(status.vitals()) : Map.of());
        metrics.putAll(new TreeMap<>(health.metrics));
        if (isComplete) {
            status.machines().ifPresent(machines -> addRemedies(machines, metrics));
        }
        BitSet witnesses = new BitSet();
        for (int position = 0; position < status.members().size(); position++) {
            witnesses.set(position, status.members().get(position).isWitness());
        }
        PeerReport.WITNESSES.write(witnesses, metrics);
        PeerReport.SPARE_VOTERS.write((long) status.spareVoters(), metrics);
        PeerReport.FORWARDING.write(isForwarding, metrics);
        List<Packet.MemberEvent> events =
                isComplete ? status.events().stream().map(StatusPackets::packet).toList() : List.of();
        List<Status.Failure> failures = isComplete ? status.failures() : status.ownFailures();
        return new Packet.Vitals(metrics, AccessReports.append(FailureReports.append(events, failures), status));
    }

    private static void addRemedies(MachinesStatus machines, Map<String, Long> metrics) {
        int capacity = PeerReport.REMEDIES.maxNames() - metrics.size();
        Map<Integer, Long> codes = new LinkedHashMap<>();
        for (MachinesStatus.MachineStatus machine : machines.details()) {
            Remedy remedy = Remedy.ofText(machine.remedy());
            if (machine.haltedIndex() != 0 && remedy != Remedy.SKIP && codes.size() < capacity) {
                codes.put(MachineIds.of(machine.name()), (long) remedy.code());
            }
        }
        PeerReport.REMEDIES.write(codes, metrics);
    }

    private static String remedy(Packet.MachineStatus status, Map<Integer, Long> remedies) {
        long code = remedies.getOrDefault(MachineIds.of(status.machine().name()), (long) Remedy.SKIP.code());
        return status.haltedIndex() == 0 ? "" : Remedy.ofCode(code).text();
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
                new Packet.MachineRef(
                        status.name(), status.kind(), status.versions().supported()),
                status.state(),
                status.haltedIndex(),
                status.trouble(),
                status.versions().active(),
                status.versions().awaited());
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

    /** Returns the spare voters that a packet states. */
    public static int spareVoters(PeerReport report) {
        long stated = report.get(PeerReport.SPARE_VOTERS);
        return (int) Math.max(0, Math.min(stated, report.status().members().size()));
    }

    public static Status status(Packet.StatusReply reply) {
        PeerReport report = PeerReport.of(reply);
        Optional<MachinesStatus> machines = machines(reply.machines(), report.get(PeerReport.REMEDIES));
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
                members(report),
                machines,
                reply.obstacle(),
                StatusMetrics.vitalsIn(reply.vitals()),
                events(reply.vitals().events()),
                spareVoters(report),
                AccessReports.ofSender(reply),
                AccessReports.ofPeers(reply),
                Alarms.of(report.get(PeerReport.CONFLICTS), report.get(PeerReport.DISPUTES), machines),
                FailureReports.of(reply));
    }

    private static List<Status.MemberStatus> members(PeerReport report) {
        Packet.StatusReply reply = report.status();
        Set<MemberId> witnesses = report.witnesses();
        return reply.members().stream()
                .map(member -> member(member, reply.lastIndex(), witnesses.contains(member.id())))
                .sorted(Comparator.comparing(Status.MemberStatus::id))
                .toList();
    }

    private static Status.MemberStatus member(Packet.MemberStatus member, long lastIndex, boolean isWitness) {
        return new Status.MemberStatus(
                member.id(),
                member.address(),
                member.role(),
                member.state(),
                member.matchIndex(),
                member.matchIndex() < 0 ? -1 : Math.max(0, lastIndex - member.matchIndex()),
                member.lastContactMs(),
                member.roundTripMicros(),
                member.level() == 0 ? -1 : member.level(),
                isWitness);
    }

    private static Optional<MachinesStatus> machines(
            Packet.@Nullable MachinesStatus machines, Map<Integer, Long> remedies) {
        return Optional.ofNullable(machines)
                .map(m -> new MachinesStatus(
                        m.appliedIndex(),
                        m.haltedIndex(),
                        m.trouble(),
                        m.details().stream()
                                .map(each -> machine(each, remedies))
                                .toList()));
    }

    private static MachinesStatus.MachineStatus machine(Packet.MachineStatus status, Map<Integer, Long> remedies) {
        return new MachinesStatus.MachineStatus(
                status.machine().name(),
                status.machine().kind(),
                status.state(),
                status.haltedIndex(),
                status.trouble(),
                new MachinesStatus.Versions(status.machine().version(), status.activeVersion(), status.awaited()),
                remedy(status, remedies));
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
