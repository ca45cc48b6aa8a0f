package dev.pando;

/**
 * The consistency level of a read.
 *
 * @apiNote Application API.
 */
public enum Consistency {
    /**
     * A linearizable read, the default: it sees every operation that completed before the read began (ReadIndex, §6.4).
     * Costs one round of heartbeats from the leader, which concurrent reads share.
     */
    LINEARIZABLE,
    /**
     * A lease read: as consistent as {@link #LINEARIZABLE}, provided that clocks are reliable (§6.4.1). After a quorum
     * confirms its leadership, the leader serves reads for almost one {@link RaftOptions#electionTimeout} without
     * contacting other members, because no member of that quorum grants a vote during that time. Costs one round trip
     * to the leader, or none on the leader itself. An occasional round of heartbeats renews the lease, and few reads
     * wait for it. The price is a slower failover: after the leader crashes, the others wait until its lease has ended.
     *
     * <p>Lease reads assume that the rates of the members' monotonic clocks ({@link System#nanoTime}) differ by less
     * than 10%. Wall clocks, process pauses and message delays do not matter. However, the clock may stop while a host
     * is suspended, or while a running virtual machine is migrated or restored from an image. If that happens to a
     * leader, lease reads may be stale by the time that the clock was stopped. Use {@code LINEARIZABLE} in such
     * environments.
     */
    LEASE,
    /**
     * A read of the state that this member has applied. It works without a leader, but may be arbitrarily stale. Reads
     * of one state machine on one member are monotonic while that member runs.
     *
     * <p>After a restart, the read waits until the member has replayed the entries that it knows to be committed. If the
     * member was closed, these include every write that was made through it. After a crash, the latest writes may be
     * missing until the member reaches a leader.
     */
    LOCAL
}
