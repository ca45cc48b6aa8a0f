package dev.pando.core.membership;

import dev.pando.core.feature.FeatureLevel;

/**
 * Version numbers for the messages that members exchange and the entries that they write. A release supports all levels
 * up to its highest. A level's features are used only once the cluster is at that level: see
 * {@link Configuration#level}.
 *
 * @hidden Internal.
 * @since 0.1
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class ProtocolLevel {
    /** The level that every release supports. */
    public static final int LOWEST = 1;

    /** A released alias. Pando's own code uses {@code FeatureLevel}, which has a constant for every feature. */
    public static final int MACHINE_CATALOG = FeatureLevel.MACHINE_CATALOG;

    /** A released alias, like {@link #MACHINE_CATALOG}. */
    public static final int LEASE_FREE_REQUESTS = FeatureLevel.LEASE_FREE_REQUESTS;

    /** The level that every cluster reaches by itself. A command or an application's state machine raises it further. */
    public static final int AUTOMATIC = 2;

    /** The highest level that this release supports. */
    public static final int HIGHEST = 7;

    /** The highest level that can be encoded. */
    static final int MAX = 0xffff;

    private ProtocolLevel() {}
}
