package dev.pando.internal.channel;

import dev.pando.transport.Connection;

/** A connection of one group that shares a link with those of other groups. Thread-safe. */
public interface Channel extends Connection {

    /**
     * Returns the time since the peer host last showed that it is healthy: it sent a heartbeat from its Raft pool, and
     * its disk was not stalled. Always 0 if either side is a client, and while the host is being dialled.
     */
    long hostSilentNanos();

    /**
     * Runs the task once, on any thread, when {@link #hostSilentNanos} reaches {@code nanos}. Replaces the earlier
     * registration. Has no effect unless the channel is open, and closing the channel cancels it.
     *
     * @param task must not block
     */
    void onHostSilent(long nanos, Runnable task);

    /** Returns whether the other end of the link is a host, which the transport authenticates like a member. */
    boolean isPeerHost();

    /** Returns where the replica records what it holds for the client at the other end. */
    default ClientShare clientShare() {
        return ClientShare.UNLIMITED;
    }
}
