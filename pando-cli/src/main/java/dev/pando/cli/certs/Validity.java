package dev.pando.cli.certs;

import java.time.Duration;
import java.time.Instant;

/** The period in which a certificate is valid. */
public record Validity(Instant from, Instant until) {
    /** Certificates start this long ago, so that a host whose clock is behind accepts them. */
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    static Validity ofDays(Instant now, int days) {
        return new Validity(now.minus(CLOCK_SKEW), now.plus(Duration.ofDays(days)));
    }
}
