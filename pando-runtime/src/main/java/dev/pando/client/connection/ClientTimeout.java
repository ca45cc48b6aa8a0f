package dev.pando.client.connection;

import java.util.concurrent.TimeUnit;

/**
 * The client's timeouts that follow the cluster's election timeout. Each lasts a number of election timeouts, and has a
 * minimum, so that a short election timeout does not turn an ordinary pause into a failure.
 */
public enum ClientTimeout {
    /** The default for blocking appends, commands, queries and admin operations, and for each part of a download. */
    CALL(30, 10),
    /** For a member's status or the commit index. */
    STATUS(10, 5),
    /** For a member to leave its cluster. */
    LEAVE(90, 10),
    /** For the status that shows whether a member has left. */
    ROSTER_CHECK(5, 5),
    /** The longest wait for one handshake. */
    HANDSHAKE(8, 2),
    /** For a channel to a host, and for the response to anything but an operation. */
    HOST_RESPONSE(5, 2),
    /** How long the client stays with a member that is responsive but acknowledges no append. */
    APPEND_FAILOVER(5, 5),
    /** How long the client at first stays with a member that is responsive but responds to no query. */
    QUERY_FAILOVER(3, 3),
    /** How long the client waits, after its session was rejected, for responses to the appends that it had sent. */
    LATE_RESPONSE(1, 1),
    /** How long the client looks for its cluster's leader after another cluster has appeared at its addresses. */
    CLUSTER_REPLACED(10, 5),
    /**
     * How long the client looks for its group's leader after another cluster has appeared under the group's name. This
     * is long enough for a host to restart.
     */
    GROUP_REPLACED(15, 5);

    private final int minSeconds;
    private final int electionTimeouts;

    ClientTimeout(int minSeconds, int electionTimeouts) {
        this.minSeconds = minSeconds;
        this.electionTimeouts = electionTimeouts;
    }

    /** @param electionTimeoutMs the value from a member's handshake, or 0 if none was stated */
    public long nanos(int electionTimeoutMs) {
        return Math.max(
                TimeUnit.SECONDS.toNanos(minSeconds),
                electionTimeouts * TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs));
    }
}
