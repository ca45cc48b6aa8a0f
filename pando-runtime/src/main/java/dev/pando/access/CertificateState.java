package dev.pando.access;

import dev.pando.AccessStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * The part of an {@link AccessStatus} that concerns certificates. It travels apart from the rest, whose encoding was
 * released first.
 *
 * @param expiryMs in milliseconds since the epoch; 0 if unknown
 */
public record CertificateState(String problem, long expiryMs) {
    public static final CertificateState NONE = new CertificateState("", 0);

    public static CertificateState of(AccessStatus status) {
        return new CertificateState(
                status.certificateProblem(),
                status.certificateExpiry().map(Instant::toEpochMilli).orElse(0L));
    }

    public AccessStatus addTo(AccessStatus status) {
        Optional<Instant> expiry = expiryMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(expiryMs));
        return new AccessStatus(status.mode(), status.hash(), status.problem(), status.denials(), problem, expiry);
    }
}
