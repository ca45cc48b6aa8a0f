package dev.pando.campaigns.explore;

/**
 * The counters that track how much of each of the exploration's {@link Bounds} has been used, packed into an int with 4
 * bits each.
 */
@SuppressWarnings("EnumOrdinal") // bit positions that are only used in memory, never persisted or sent
enum Budget {
    ENTRIES,
    CRASHES,
    LOSSES,
    HEARTBEATS,
    CHANGES,
    JOINT_CHANGES,
    CAMPAIGNS,
    COMPACTIONS;

    private static final int BITS = 4;

    int limit(Bounds bounds) {
        return switch (this) {
            case ENTRIES -> bounds.entries();
            case CRASHES -> bounds.crashes();
            case LOSSES -> bounds.losses();
            case HEARTBEATS -> bounds.heartbeats();
            case CHANGES -> bounds.changes();
            case JOINT_CHANGES -> bounds.jointChanges();
            case CAMPAIGNS -> bounds.campaigns();
            case COMPACTIONS -> bounds.compactions();
        };
    }

    boolean isLeft(int used, Bounds bounds) {
        return ((used >>> (BITS * ordinal())) & ((1 << BITS) - 1)) < limit(bounds);
    }

    /** Counts one use. Unlimited budgets are not counted, because otherwise equal states would differ. */
    int use(int used, Bounds bounds) {
        boolean isEndless = this == CAMPAIGNS && limit(bounds) == Bounds.MOST;
        return isEndless ? used : used + (1 << (BITS * ordinal()));
    }
}
