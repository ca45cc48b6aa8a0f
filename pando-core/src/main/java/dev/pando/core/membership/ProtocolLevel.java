package dev.pando.core.membership;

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

    /**
     * The level from which configurations list the cluster's state machines. It also has timer entries, rejection
     * entries and the packets that name a state machine.
     */
    public static final int MACHINE_CATALOG = 2;

    /** The level from which a leader marks the append requests that cannot grant it a read lease. */
    public static final int LEASE_FREE_REQUESTS = 2;

    /** The level of a connection from which a client can withdraw or replace a waiting query. */
    public static final int LONG_WAITS = 3;

    /** The highest level that a cluster reaches by itself. It rises further only for a command that needs that. */
    public static final int AUTOMATIC = 2;

    /** The level from which a snapshot may have checkpoint files. */
    public static final int CHECKPOINTS = 3;

    /** The highest level that this release supports. */
    public static final int HIGHEST = 3;

    /** The highest level that can be encoded. */
    static final int MAX = 0xffff;

    private ProtocolLevel() {}
}
