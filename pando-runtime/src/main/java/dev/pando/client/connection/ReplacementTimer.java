package dev.pando.client.connection;

/**
 * Decides when a client regards its cluster as replaced. Runs on the client's event loop.
 *
 * <p>While a client searches for its leader, it may find another cluster in its own cluster's place: a possible
 * <em>successor</em>. One such search proves nothing, because an unrelated cluster may have taken an address while the
 * client's own is only holding an election or restarting. The searches must keep ending that way for a timeout.
 */
final class ReplacementTimer {
    private boolean isRunning;
    private long sinceNanos;

    /**
     * Records a search that found no leader.
     *
     * @return true if all searches for at least {@code timeoutNanos} have found a successor
     */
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
