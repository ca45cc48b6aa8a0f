package dev.pando;

import dev.pando.testsupport.RealClock;
import java.time.Duration;

/** The options from which tests derive those of their members and hosts. */
public final class TestOptions {
    /** A timeout that a test waits out, and that a stall on a busy host must not trip before then. */
    public static final Duration BEYOND_A_STALL = RealClock.ELECTION_TIMEOUT;

    private TestOptions() {}

    /** Returns the default options, but with an election timeout that outlasts a stall on a busy host. */
    public static RaftOptions realClock() {
        return Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT);
    }

    /**
     * Returns the options for a test that has to wait for election timeouts to pass. An election may then begin at any
     * moment, so the test must not depend on the term, on who leads, or on the success of a leadership transfer.
     */
    public static RaftOptions shortElections() {
        return Raft.options().electionTimeout(Duration.ofMillis(500));
    }
}
