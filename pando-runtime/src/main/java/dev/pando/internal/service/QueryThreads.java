package dev.pando.internal.service;

/** What a store needs to know about the threads that run its queries. */
public final class QueryThreads {
    /** How many concurrent reads a member runs at a time, apart from one on the state machine thread. */
    public static final int MAX_WORKERS = 8;

    private QueryThreads() {}
}
