package dev.pando.recipes;

/**
 * Receives the leadership changes of a {@link Candidacy}. It is called by the executor passed to
 * {@link LeaderElection#run}; calls are in order and never overlap, even if that executor has several threads. An
 * exception from a call is logged, and the candidacy continues.
 *
 * @apiNote Application API.
 */
public interface ElectionListener {
    /**
     * Called when the candidate is elected. It leads until {@link #deposed} is called or {@link Candidacy#isElected}
     * returns false. The latter may happen first, and even before this call if the executor is slow.
     *
     * @param token a fencing token, higher than that of every earlier leader. Pass the token with every action taken as
     *     the leader, and make the receiver reject tokens lower than the highest that it has seen
     */
    void elected(long token);

    /**
     * Called when the candidate stops leading because its lease expired or was about to, or because it was closed. The
     * lock is released when this method returns; see {@link Candidacy#close} for the exceptions. The candidacy
     * continues unless it was closed.
     */
    void deposed();
}
