package dev.pando;

/**
 * The size of a state machine's state, and its limit. Both are replicated, so all members agree on them.
 *
 * @param bytes an estimate of the heap that the state takes
 * @param quotaBytes the size beyond which the state may not grow, or {@link #UNLIMITED}
 * @param isDefaultQuota false if the quota was set explicitly
 * @apiNote Application API.
 */
public record Usage(long bytes, long quotaBytes, boolean isDefaultQuota) {
    /** The quota that sets no limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;
}
