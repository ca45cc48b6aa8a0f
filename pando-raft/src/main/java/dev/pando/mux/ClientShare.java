package dev.pando.mux;

import dev.pando.internal.limit.HeapLimit;
import dev.pando.transport.Connection;
import org.jspecify.annotations.Nullable;

/**
 * What one client's link makes one replica hold. A member's own limits apply to each connection, and a link carries
 * thousands of those, so the replica also records here what it takes and returns. Thread-safe.
 */
public final class ClientShare {
    /** For a connection that is not a channel of a client's link. */
    public static final ClientShare UNLIMITED = new ClientShare(null);

    /** What is counted, with its limit for one link. */
    public enum Resource {
        /** Channels, until the replica has handled their closing. This slows a client that outruns the replica. */
        CHANNELS(2 * Link.MAX_CLIENT_CHANNELS),
        /** Unanswered queries, including those of closed channels. */
        QUERY_BYTES(HeapLimit.CLIENT_QUERIES.bytes()),
        /** Responses to queries that wait for their channel. */
        RESPONSE_BYTES(HeapLimit.CLIENT_QUERIES.bytes()),
        TAILS(32_768),
        /** Backups and snapshot downloads. */
        EXPORTS(1_024);

        final long linkLimit;

        Resource(long linkLimit) {
            this.linkLimit = linkLimit;
        }
    }

    private final ClientBudgets.@Nullable Holder holder;

    ClientShare(ClientBudgets.@Nullable Holder holder) {
        this.holder = holder;
    }

    /** Returns the share of an accepted connection. It is the same for all of a link's channels to a replica. */
    public static ClientShare of(Connection connection) {
        return connection instanceof LinkChannel channel ? channel.clientShare() : UNLIMITED;
    }

    /** Returns whether the client may take more, of any amount. */
    public boolean hasCapacity(Resource resource) {
        return holder == null || holder.hasCapacity(resource);
    }

    /** Records an amount as taken or, if negative, returned. Closing the replica's transport returns everything. */
    public void add(Resource resource, long amount) {
        if (holder != null) {
            holder.add(resource, amount);
        }
    }
}
