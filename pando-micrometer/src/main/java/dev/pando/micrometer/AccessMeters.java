package dev.pando.micrometer;

import dev.pando.AccessStatus;
import java.time.Instant;
import java.util.function.Function;

/**
 * Registers the meters of a member's or host's access policy. With them, an operator can see whether all servers use
 * the same policy and enforce it. Stateless.
 */
final class AccessMeters {
    private AccessMeters() {}

    static <T> void register(MeterSet<T> meters, String prefix, Function<T, AccessStatus> status) {
        meters.gauge(
                prefix + "policy",
                /* unit= */ null,
                "The access file's hash as a number; 0 without a policy, and 1 with an authorizer.",
                source -> policyNumber(status.apply(source)));
        meters.gauge(
                prefix + "enforced",
                /* unit= */ null,
                "1 if requests without a grant are denied, otherwise 0.",
                source -> isEnforced(status.apply(source)) ? 1 : 0);
        meters.gauge(
                prefix + "file.unusable",
                /* unit= */ null,
                "1 if the access file is unusable and the previous policy is in use, otherwise 0.",
                source -> status.apply(source).problem().isEmpty() ? 0 : 1);
        meters.counter(
                prefix + "denials",
                /* unit= */ null,
                "Denied requests, including those that audit mode only logs.",
                source -> (double) status.apply(source).denials());
        meters.gauge(
                prefix + "certificate.expiry",
                "seconds",
                "When the first certificate of the server's chain expires, as Unix time; 0 without TLS files.",
                source -> status.apply(source)
                        .certificateExpiry()
                        .map(Instant::getEpochSecond)
                        .orElse(0L)
                        .doubleValue());
    }

    /** The hash has 48 bits, so a double holds it exactly. As a tag, it would start a time series with each change. */
    private static double policyNumber(AccessStatus access) {
        return switch (access.mode()) {
            case OFF -> 0;
            case CUSTOM -> 1;
            case AUDIT, ENFORCE -> (double) Long.parseLong(access.hash(), 16);
        };
    }

    private static boolean isEnforced(AccessStatus access) {
        return access.mode() == AccessStatus.Mode.ENFORCE || access.mode() == AccessStatus.Mode.CUSTOM;
    }
}
