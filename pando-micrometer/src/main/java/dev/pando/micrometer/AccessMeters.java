package dev.pando.micrometer;

import dev.pando.AccessStatus;
import java.time.Instant;

/**
 * Registers the meters of a member's or host's access policy. With them, an operator can see whether all servers use
 * the same policy and enforce it. Stateless.
 */
final class AccessMeters {
    private AccessMeters() {}

    static <T> void register(PartMeters<T, AccessStatus> meters, String prefix) {
        meters.gauge(
                prefix + "policy",
                "The access file's hash as a number; 0 without a policy, and 1 with an authorizer.",
                AccessMeters::policyNumber);
        meters.gauge(
                prefix + "enforced",
                "1 if requests without a grant are denied, otherwise 0.",
                access -> isEnforced(access) ? 1 : 0);
        meters.gauge(
                prefix + "file.unusable",
                "1 if the access file is unusable and the previous policy is in use, otherwise 0.",
                access -> access.problem().isEmpty() ? 0 : 1);
        meters.counter(
                prefix + "denials",
                "Denied requests, including those that audit mode only logs.",
                AccessStatus::denials);
        meters.seconds(
                prefix + "certificate.expiry",
                "When the first certificate of the server's chain expires, as Unix time; 0 without TLS files.",
                access ->
                        access.certificateExpiry().map(Instant::getEpochSecond).orElse(0L));
    }

    /** The hash has 48 bits, so a double holds it exactly. As a tag, it would start a time series with each change. */
    private static long policyNumber(AccessStatus access) {
        return switch (access.mode()) {
            case OFF -> 0;
            case CUSTOM -> 1;
            case AUDIT, ENFORCE -> Long.parseLong(access.hash(), 16);
        };
    }

    private static boolean isEnforced(AccessStatus access) {
        return access.mode() == AccessStatus.Mode.ENFORCE || access.mode() == AccessStatus.Mode.CUSTOM;
    }
}
