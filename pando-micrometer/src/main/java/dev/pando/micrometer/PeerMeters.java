package dev.pando.micrometer;

import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MemberState;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Maintains the meters for each peer, adding and removing them as the membership changes. Their values are NaN unless
 * this member is the leader.
 */
final class PeerMeters {
    private final MeterRegistry registry;
    private final Member member;
    private final Tags tags;

    private final Map<MemberId, MeterSet<Member>> meters = new HashMap<>(); // guarded by this
    private boolean isRemoved; // guarded by this

    PeerMeters(MeterRegistry registry, Member member, Tags tags) {
        this.registry = registry;
        this.member = member;
        this.tags = tags;
    }

    synchronized void follow(Roster roster) {
        if (isRemoved) {
            return;
        }
        List<MemberId> others = Stream.of(roster.voters(), roster.learners(), roster.replicas())
                .flatMap(List::stream)
                .map(Peer::id)
                .filter(id -> !id.equals(member.self().id()))
                .toList();
        meters.entrySet().removeIf(entry -> {
            boolean isGone = !others.contains(entry.getKey());
            if (isGone) {
                entry.getValue().remove();
            }
            return isGone;
        });
        others.forEach(id -> meters.computeIfAbsent(id, this::register));
    }

    synchronized void remove() {
        isRemoved = true;
        meters.values().forEach(MeterSet::remove);
        meters.clear();
    }

    private MeterSet<Member> register(MemberId peer) {
        MeterSet<Member> ofPeer = new MeterSet<>(registry, member, tags.and("peer", peer.brief()));
        ofPeer.gauge(
                "pando.peer.responding",
                null,
                "0 if the peer has not responded to this leader for an election timeout, otherwise 1.",
                m -> read(m, peer, PeerMeters::isResponding));
        ofPeer.gauge(
                "pando.peer.lag",
                null,
                "Number of entries by which the peer lags behind this leader.",
                m -> read(m, peer, Status.MemberStatus::lag));
        ofPeer.timeGauge(
                "pando.peer.silence",
                TimeUnit.MILLISECONDS,
                "Time since this leader last received a message from the peer.",
                m -> read(m, peer, Status.MemberStatus::lastContactMs));
        ofPeer.timeGauge(
                "pando.peer.round.trip",
                TimeUnit.MICROSECONDS,
                "Round-trip time of requests from this leader to the peer.",
                m -> read(m, peer, Status.MemberStatus::roundTripMicros));
        return ofPeer;
    }

    /** Unlike the silence, this is also known of a peer that has never responded to this leader. */
    private static long isResponding(Status.MemberStatus peer) {
        return switch (MemberState.of(peer.state())) {
            case UNKNOWN -> -1;
            case UNREACHABLE -> 0;
            default -> 1;
        };
    }

    private static double read(Member member, MemberId peer, ToLongFunction<Status.MemberStatus> value) {
        return member.status().members().stream()
                .filter(status -> status.id().equals(peer))
                .mapToLong(value)
                .filter(known -> known >= 0)
                .mapToDouble(known -> known)
                .findFirst()
                .orElse(Double.NaN);
    }
}
