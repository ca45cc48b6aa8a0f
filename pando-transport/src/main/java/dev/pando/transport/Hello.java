package dev.pando.transport;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The handshake request: the first message on a connection.
 *
 * @param minLevel the lowest protocol level that the sender accepts; for a member, at least its cluster's level
 * @param maxLevel the highest protocol level that the sender supports
 * @param cluster the sender's cluster; {@link ClusterId#UNKNOWN} for a client or joining member that accepts any
 * @param sender the connecting member, or null for a client
 * @param expected the member expected at the address, or null for any
 * @param maxEntryBytes the sender's size limit for new appends; 0 for a client
 * @param electionTimeoutMs the sender's election timeout, on which hosts must agree; 0 for a client
 * @param incarnation a random number generated at process start, which distinguishes two processes that claim the same
 *     member id; 0 for a client
 * @param address the address at which the sender accepts connections; empty if it does not state one
 * @param descent the clusters from which the sender's cluster was recovered
 * @apiNote Extension point.
 */
public record Hello(
        int minLevel,
        int maxLevel,
        ClusterId cluster,
        @Nullable MemberId sender,
        @Nullable MemberId expected,
        int maxEntryBytes,
        int electionTimeoutMs,
        long incarnation,
        String address,
        Descent descent) {

    /** The highest protocol level that this version supports. */
    public static final int LEVEL = ProtocolLevel.HIGHEST;

    /** Returns whether the sender is a member or about to become one. Clients state no options. */
    public boolean isOfMember() {
        return sender != null || maxEntryBytes != 0;
    }

    /** Returns a client's hello. */
    public static Hello client(ClusterId cluster) {
        return client(cluster, null);
    }

    /** Returns the hello of a client that expects a specific member, or any member if {@code expected} is null. */
    public static Hello client(ClusterId cluster, @Nullable MemberId expected) {
        return new Hello(ProtocolLevel.BASELINE, LEVEL, cluster, null, expected, 0, 0, 0, "", Descent.NONE);
    }
}
