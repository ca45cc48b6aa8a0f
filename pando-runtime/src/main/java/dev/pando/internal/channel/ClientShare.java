package dev.pando.internal.channel;

import dev.pando.internal.limit.HeapLimit;
import dev.pando.transport.Connection;

/**
 * What one client's link makes one replica hold. A member's own limits apply to each connection, and a link carries
 * thousands of those, so the replica also records here what it takes and returns. Thread-safe.
 */
public interface ClientShare {
    /** For a connection that is not a channel of a client's link. */
    ClientShare UNLIMITED = new ClientShare() {
        @Override
        public boolean hasCapacity(Resource resource) {
            return true;
        }

        @Override
        public void add(Resource resource, long amount) {}
    };

    /** How many channels one client's link may have open. */
    int MAX_CHANNELS = 1 << 15;

    /** What is counted, with its limit for one link. */
    enum Resource {
        /** Channels, until the replica has handled their closing. This slows a client that outruns the replica. */
        CHANNELS(2 * MAX_CHANNELS),
        /** Unanswered queries, including those of closed channels. */
        QUERY_BYTES(HeapLimit.CLIENT_QUERIES.bytes()),
        /** Responses to queries that wait for their channel. */
        RESPONSE_BYTES(HeapLimit.CLIENT_QUERIES.bytes()),
        TAILS(32_768),
        /** Backups and snapshot downloads. */
        EXPORTS(1_024);

        public final long linkLimit;

        Resource(long linkLimit) {
            this.linkLimit = linkLimit;
        }
    }

    /** Returns the share of an accepted connection. It is the same for all of a link's channels to a replica. */
    static ClientShare of(Connection connection) {
        return connection instanceof Channel channel ? channel.clientShare() : UNLIMITED;
    }

    /** Returns whether the client may take more, of any amount. */
    boolean hasCapacity(Resource resource);

    /** Records an amount as taken or, if negative, returned. Closing the replica's transport returns everything. */
    void add(Resource resource, long amount);
}
