package dev.pando.s3;

import java.time.Duration;

/**
 * How long one attempt may make no progress.
 *
 * @param idle applies to all requests but one
 * @param completion applies to completing a multipart upload, during which some providers send nothing
 */
record Timeouts(Duration idle, Duration completion) {
    static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(10), Duration.ofMinutes(2));

    /** How often a request is sent at most. */
    static final int ATTEMPTS = 3;

    /** Returns how long finding the region or the credentials may take, with all of the SDK's own attempts. */
    Duration lookup() {
        return idle.multipliedBy(ATTEMPTS);
    }
}
