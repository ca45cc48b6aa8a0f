package dev.pando.client.connection;

/**
 * Measures how long a client has found a possible successor of its cluster, and no leader of its own. One sighting
 * proves nothing: an unrelated cluster may have taken an address, while the client's own is only holding an election or
 * restarting. Runs on the client's event loop.
 */
final class ReplacementTimer {
    private boolean isRunning;
    private long sinceNanos;

    /** Records a failed search for a leader, and returns whether each one during the timeout has found a successor. */
    boolean onSearchFailed(boolean hasFoundSuccessor, long nowNanos, long timeoutNanos) {
        if (!isRunning) {
            sinceNanos = nowNanos;
        }
        isRunning = hasFoundSuccessor;
        return isRunning && nowNanos - sinceNanos >= timeoutNanos;
    }

    void onLeaderFound() {
        isRunning = false;
    }
}
