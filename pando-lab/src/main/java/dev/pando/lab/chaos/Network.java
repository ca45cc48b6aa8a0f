package dev.pando.lab.chaos;

import dev.pando.cli.support.CommandException;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.PlacementStrategy;
import java.io.IOException;
import java.time.Duration;

/** The network between the members, with fault injection. Not thread-safe. */
interface Network extends PlacementStrategy, AutoCloseable {

    /** A description for reports. */
    String label();

    /** A listen address for a member in this process, which network faults do not affect. */
    String ownAddress();

    /** Whether {@link #cut} is supported. */
    boolean canCut();

    /** Silently blocks all traffic from one member to another. Connections stay open. */
    void cut(MemberProcess from, MemberProcess to) throws IOException, InterruptedException;

    /** Whether {@link #slow} is supported. */
    boolean canSlow();

    /**
     * Delays a member's outgoing traffic and, if supported, drops some packets so that they are retransmitted.
     *
     * @param lossPercent the percentage of packets to drop
     * @throws CommandException if {@link #canSlow} is false
     */
    void slow(MemberProcess member, Duration delay, Duration jitter, int lossPercent)
            throws IOException, InterruptedException;

    /** Removes all network faults. */
    void heal() throws IOException, InterruptedException;

    /** Releases the resources of a member that is permanently gone. */
    void forget(MemberProcess member) throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
