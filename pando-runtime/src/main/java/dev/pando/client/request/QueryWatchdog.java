package dev.pando.client.request;

import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.PeerReport;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes a client fail over when the connected member stays reachable but responds to none of the pending state machine
 * queries, as when its state machine is stuck. The client stays while that member is running one of its queries.
 * {@link FailoverConnection} itself detects unresponsive and leaderless members. Runs on the client's event loop.
 */
final class QueryWatchdog {
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int MAX_DOUBLINGS = 4;

    private final EventLoop loop;
    private final FailoverConnection connection;
    private int pendingQueries;

    /** When the wait for the connected member began, or when its last response arrived. */
    private long sinceNanos;

    /** How often the timeout has doubled. Each failover doubles it, since a state machine may be slow. */
    private int doublings;

    /** Fires periodically while queries are pending. */
    private EventLoop.@Nullable Timer timer;

    QueryWatchdog(EventLoop loop, FailoverConnection connection) {
        this.loop = loop;
        this.connection = connection;
    }

    void onQueryAdded() {
        if (pendingQueries++ == 0) {
            sinceNanos = loop.nanoTime();
        }
        if (timer == null) {
            timer = loop.schedule(CHECK_INTERVAL_NANOS, this::check);
        }
    }

    void onQueryRemoved() {
        pendingQueries--;
    }

    void onConnected() {
        sinceNanos = loop.nanoTime();
    }

    void onResponse() {
        sinceNanos = loop.nanoTime();
        doublings = 0;
    }

    void close() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private void check() {
        timer = null;
        if (pendingQueries == 0) {
            return;
        }
        if (connection.reports(PeerReport.QUERY_RUNNING)) {
            sinceNanos = loop.nanoTime();
        } else if (connection.isOverdue(
                sinceNanos, connection.timeoutNanos(ClientTimeout.QUERY_FAILOVER) << doublings)) {
            doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
            connection.failOver("The member did not respond to a state machine query.");
        }
        timer = loop.schedule(CHECK_INTERVAL_NANOS, this::check);
    }
}
