package dev.pando.recipes.call;

/** The protocol level from which each feature of the recipes may be used. A released value never changes. */
public final class RecipeLevel {
    /** The map's guarded writes, transactions, listings and watches. */
    public static final int MAP_EXTENSIONS = 2;

    /** The queue's delays, delivery limits, dead letters and waiting takers. */
    public static final int QUEUE_EXTENSIONS = 2;

    /** Callers wait for a lock in order. */
    public static final int LOCK_WAITERS = 2;

    /** A lock's waiters belong to sessions. */
    public static final int LOCK_SESSIONS = 3;

    /** A command changes a recipe's quota. */
    public static final int QUOTAS = 3;

    /** One command renews many locks. */
    public static final int BATCHED_RENEWALS = 4;

    /** A numbered command confirms the lock or item that a wait obtained. */
    public static final int CONFIRMED_WAITS = 4;

    private RecipeLevel() {}
}
