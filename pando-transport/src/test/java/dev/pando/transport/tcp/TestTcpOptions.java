package dev.pando.transport.tcp;

import dev.pando.testsupport.RealClock;
import java.time.Duration;

/** The options from which tests derive those of their transports. */
final class TestTcpOptions {
    /** Longer than any test. */
    static final Duration NEVER = Duration.ofHours(1);

    /** A timeout that a test waits out, and that a stall on a busy host must not trip before then. */
    static final Duration BEYOND_A_STALL = RealClock.ELECTION_TIMEOUT;

    private TestTcpOptions() {}

    /** Returns options whose timeouts do not expire in a passing test. */
    static TcpOptions.Builder longTimeouts() {
        return TcpOptions.builder()
                .connectTimeout(RealClock.TIMEOUT)
                .greetingTimeout(NEVER)
                .peerTimeout(NEVER)
                .closeTimeout(RealClock.TIMEOUT);
    }
}
