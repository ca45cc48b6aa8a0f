package dev.pando.status;

import dev.pando.AccessStatus;
import dev.pando.Status;
import dev.pando.access.CertificateState;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries the {@link AccessStatus} of a member and of its peers in a status packet. Stateless.
 *
 * <p>The packet has no field for them, but has a list of events, in which earlier versions ignore unknown kinds. Each
 * status therefore travels as an event of the kind {@code ACCESS}. The event's number is the count of denials, and its
 * detail is {@code MODE HASH PROBLEM}. It is about a peer, or about no member if it describes the sender.
 *
 * <p>An event of the kind {@code CERTIFICATE} adds the {@link CertificateState} of the same member, if it has any.
 * Its time is the expiry of that member's chain, or 0, and its detail names the servers whose certificates are denied.
 */
public final class AccessReports {
    private static final String KIND = "ACCESS";
    private static final String CERTIFICATE_KIND = "CERTIFICATE";

    private AccessReports() {}

    /** Returns the events, followed by the policies of a status. */
    static List<Packet.MemberEvent> append(List<Packet.MemberEvent> events, Status status) {
        boolean hasExpiry = status.access().certificateExpiry().isPresent();
        if (status.access().equals(AccessStatus.OFF)
                && !hasExpiry
                && status.peerAccess().isEmpty()) {
            return events;
        }
        List<Packet.MemberEvent> all = new ArrayList<>(events);
        all.add(encode(null, status.access()));
        status.peerAccess().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(Packet.Vitals.MAX_EVENTS - all.size())
                .forEach(peer -> all.add(encode(peer.getKey(), peer.getValue())));
        addCertificate(all, null, status.access());
        new TreeMap<>(status.peerAccess()).forEach((peer, access) -> addCertificate(all, peer, access));
        return all;
    }

    private static void addCertificate(List<Packet.MemberEvent> events, @Nullable MemberId peer, AccessStatus access) {
        CertificateState state = CertificateState.of(access);
        if (!state.equals(CertificateState.NONE) && events.size() < Packet.Vitals.MAX_EVENTS) {
            events.add(new Packet.MemberEvent(
                    /* number= */ 0, state.expiryMs(), CERTIFICATE_KIND, /* term= */ 0, peer, state.problem()));
        }
    }

    private static CertificateState certificateOf(@Nullable MemberId peer, Packet.StatusReply reply) {
        for (Packet.MemberEvent event : reply.vitals().events()) {
            if (event.kind().equals(CERTIFICATE_KIND) && Objects.equals(event.about(), peer)) {
                return new CertificateState(event.detail(), event.atMs());
            }
        }
        return CertificateState.NONE;
    }

    public static AccessStatus ofSender(Packet.StatusReply reply) {
        for (Packet.MemberEvent event : reply.vitals().events()) {
            if (event.kind().equals(KIND) && event.about() == null) {
                return certificateOf(null, reply).addTo(decode(event));
            }
        }
        return AccessStatus.OFF;
    }

    static Map<MemberId, AccessStatus> ofPeers(Packet.StatusReply reply) {
        Map<MemberId, AccessStatus> peers = new TreeMap<>();
        for (Packet.MemberEvent event : reply.vitals().events()) {
            MemberId peer = event.about();
            if (event.kind().equals(KIND) && peer != null) {
                peers.put(peer, certificateOf(peer, reply).addTo(decode(event)));
            }
        }
        return peers;
    }

    private static Packet.MemberEvent encode(@Nullable MemberId peer, AccessStatus access) {
        String detail = String.join(" ", access.mode().name(), access.hash(), access.problem());
        return new Packet.MemberEvent(access.denials(), /* atMs= */ 0, KIND, /* term= */ 0, peer, detail);
    }

    /** A mode from a later version counts as {@code CUSTOM}: the server decides in a way that this one cannot describe. */
    private static AccessStatus decode(Packet.MemberEvent event) {
        String[] fields = event.detail().split(" ", 3);
        AccessStatus.Mode mode = Stream.of(AccessStatus.Mode.values())
                .filter(candidate -> candidate.name().equals(fields[0]))
                .findAny()
                .orElse(AccessStatus.Mode.CUSTOM);
        String hash = fields.length > 1 ? fields[1] : "";
        String problem = fields.length > 2 ? fields[2] : "";
        return new AccessStatus(mode, hash, problem, event.number());
    }
}
