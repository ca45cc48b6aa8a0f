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
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between {@link Status} and its wire packet. */
public final class StatusPackets {
    /** The vitals of a short status. */
    public static final Vitals UNKNOWN_VITALS = StatusMetrics.as(Vitals.class, Map.of());

    private static final Map<String, MemberEvent.Kind> KINDS =
            Stream.of(MemberEvent.Kind.values()).collect(Collectors.toUnmodifiableMap(Enum::name, Function.identity()));

    /** The name under which {@link Status#spareVoters} is sent among the metrics. Older versions do not send it. */
    private static final String SPARE_VOTERS = "spareVoters";

    /** The name of the metric behind {@link #isForwarding}. It is left out when false. */
    private static final String FORWARDING = "forwarding";

    /** Followed by the id of a halted state machine. It is left out for a skip, which older versions always offer. */
    private static final String REMEDY_PREFIX = "remedy.";

    private StatusPackets() {}

    /** @param requestId 0 for a ping or an unsolicited status; the packet then omits vitals, events and details */
    public static Packet.StatusReply packet(long requestId, Status status) {
        return packet(requestId, status, false, Map.of());
    }

    /**
     * @param isForwarding see {@link #isForwarding}
     * @param health further metrics, which other members read
     */
    public static Packet.StatusReply packet(
            long requestId, Status status, boolean isForwarding, Map<String, Long> health) {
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
            Status status, boolean isComplete, boolean isForwarding, Map<String, Long> health) {
        Map<String, Long> metrics = new LinkedHashMap<>(isComplete ? StatusMetrics.of(status.vitals()) : Map.of());
        metrics.putAll(health);
        if (isComplete) {
            status.machines().ifPresent(machines -> addRemedies(machines, metrics));
        }
        WitnessMarks.add(status.members(), metrics);
        metrics.put(SPARE_VOTERS, (long) status.spareVoters());
        if (isForwarding) {
            metrics.put(FORWARDING, 1L);
        }
        List<Packet.MemberEvent> events =
                isComplete ? status.events().stream().map(StatusPackets::packet).toList() : List.of();
        return new Packet.Vitals(metrics, AccessReports.append(events, status));
    }

    private static void addRemedies(MachinesStatus machines, Map<String, Long> metrics) {
        for (MachinesStatus.MachineStatus machine : machines.details()) {
            Remedy remedy = Remedy.ofText(machine.remedy());
            if (machine.haltedIndex() != 0 && remedy != Remedy.SKIP && metrics.size() < Packet.Vitals.MAX_FIGURES / 2) {
                metrics.put(REMEDY_PREFIX + MachineIds.of(machine.name()), (long) remedy.code());
            }
        }
    }

    private static String remedy(Packet.MachineStatus status, Map<String, Long> metrics) {
        String name = REMEDY_PREFIX + MachineIds.of(status.machine().name());
        long code = metrics.getOrDefault(name, (long) Remedy.SKIP.code());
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

    /** Returns the spare voters that a packet states, or an estimate if its sender is too old to state them. */
    public static int spareVoters(Packet.StatusReply reply) {
        Long stated = reply.vitals().figures().get(SPARE_VOTERS);
        return stated == null
                ? estimated(reply).spareVoters()
                : (int) Math.max(0, Math.min(stated, reply.members().size()));
    }

    /** Returns whether the sender's requests to its leader are queued behind data that is crossing a slow link. */
    public static boolean isForwarding(Packet.StatusReply reply) {
        return reply.vitals().figures().containsKey(FORWARDING);
    }

    public static Status status(Packet.StatusReply reply) {
        Status s = estimated(reply);
        return new Status(
                s.cluster(),
                s.self(),
                s.term(),
                s.leader(),
                s.commitIndex(),
                s.appliedIndex(),
                s.lastIndex(),
                s.canCommit(),
                s.rosterIndex(),
                s.protocolLevel(),
                s.members(),
                s.machines(),
                s.obstacle(),
                s.vitals(),
                s.events(),
                spareVoters(reply),
                AccessReports.ofSender(reply),
                AccessReports.ofPeers(reply));
    }

    /** Converts a packet, estimating the spare voters from its members. */
    private static Status estimated(Packet.StatusReply reply) {
        Set<MemberId> witnesses = WitnessMarks.of(reply);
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
                        .map(member -> member(member, reply.lastIndex(), witnesses.contains(member.id())))
                        .sorted(Comparator.comparing(Status.MemberStatus::id))
                        .toList(),
                machines(reply.machines(), reply.vitals().figures()),
                reply.obstacle(),
                StatusMetrics.as(Vitals.class, reply.vitals().figures()),
                events(reply.vitals().events()));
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
            Packet.@Nullable MachinesStatus machines, Map<String, Long> metrics) {
        return Optional.ofNullable(machines)
                .map(m -> new MachinesStatus(
                        m.appliedIndex(),
                        m.haltedIndex(),
                        m.trouble(),
                        m.details().stream().map(each -> machine(each, metrics)).toList()));
    }

    private static MachinesStatus.MachineStatus machine(Packet.MachineStatus status, Map<String, Long> metrics) {
        return new MachinesStatus.MachineStatus(
                status.machine().name(),
                status.machine().kind(),
                status.state(),
                status.haltedIndex(),
                status.trouble(),
                new MachinesStatus.Versions(status.machine().version(), status.activeVersion(), status.awaited()),
                remedy(status, metrics));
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
