package dev.pando.core.configuration;

/**
 * Version numbers for the messages that members exchange and the entries that they write. A release reads stored data
 * of all levels up to its highest, and connects to peers from the {@link #BASELINE} on. A level's features are used
 * only once the cluster is at that level: see {@link Configuration#level}.
 */
public final class ProtocolLevel {
    /** The level of the first release. Stored data may be at any level from this one on. */
    public static final int LOWEST = 1;

    /**
     * The level of the previous release. Every connection has at least this level, and a leader raises its cluster to
     * it before it accepts a write.
     */
    public static final int BASELINE = 6;

    /** The highest level that this release supports. */
    public static final int HIGHEST = 7;

    /** The highest level that can be encoded. */
    static final int MAX = 0xffff;

    private ProtocolLevel() {}
}
