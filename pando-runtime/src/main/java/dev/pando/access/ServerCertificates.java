package dev.pando.access;

import dev.pando.transport.Principal;
import dev.pando.transport.tcp.TcpTransport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a server's own certificate, and the denied certificates of the servers that it dials, for its status. A denied
 * server cannot report to its peers, so they report it themselves. Thread-safe.
 */
final class ServerCertificates {
    /** A peer is forgotten after this many refreshes without a dial, as happens once it is removed. */
    private static final int RETAINED_REFRESHES = 60;

    private static final int MAX_LISTED_PEERS = 5;

    private final Map<String, Dial> deniedByAddress = new ConcurrentSkipListMap<>();
    private final AtomicLong refreshes = new AtomicLong();

    /** Null with a custom transport, whose certificate is unknown. */
    private volatile @Nullable TcpTransport transport;

    private record Dial(Principal peer, long refresh) {}

    void readFrom(TcpTransport tcp) {
        transport = tcp;
    }

    Optional<Principal> own() {
        return Optional.ofNullable(transport).flatMap(TcpTransport::ownPrincipal);
    }

    void onDenied(String address, Principal peer) {
        deniedByAddress.put(address, new Dial(peer, refreshes.get()));
    }

    void onAdmitted(String address) {
        deniedByAddress.remove(address);
    }

    void onRefresh() {
        long now = refreshes.incrementAndGet();
        deniedByAddress.values().removeIf(dial -> now - dial.refresh() > RETAINED_REFRESHES);
    }

    CertificateState state(@Nullable Policy policy) {
        TcpTransport tcp = transport;
        return new CertificateState(policy == null ? "" : problem(policy), tcp == null ? 0 : tcp.certificateExpiryMs());
    }

    private String problem(Policy policy) {
        StringJoiner denied = new StringJoiner(", and ");
        own().filter(policy::denies)
                .ifPresent(own -> denied.add("this server's own certificate (" + AccessControl.printable(own.name())
                        + " serial:" + own.serial() + ")"));
        List<String> peers = deniedByAddress.entrySet().stream()
                .filter(entry -> policy.denies(entry.getValue().peer()))
                .map(Map.Entry::getKey)
                .limit(MAX_LISTED_PEERS)
                .toList();
        if (!peers.isEmpty()) {
            denied.add("the certificate of " + String.join(", ", peers));
        }
        if (denied.length() == 0) {
            return "";
        }
        return "A deny line withdraws " + denied + ". Remove the line, or give each affected server a new certificate.";
    }
}
