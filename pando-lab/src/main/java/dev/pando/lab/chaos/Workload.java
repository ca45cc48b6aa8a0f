package dev.pando.lab.chaos;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import java.time.Duration;
import java.util.List;

/**
 * Defines what clients do during a chaos run and how their results are checked. Its methods are called by the thread of
 * the {@link ChaosRun}; each client runs on its own thread.
 */
interface Workload {
    /** A run has one workload, because a log is used either by state machines or for raw appends. */
    enum Kind {
        MAP,
        LOG
    }

    /** Describes what the clients do, for the progress log. */
    String label();

    /** Creates a remote client, numbered from 1. Each run of the result makes one or two calls. */
    Runnable client(int number, PandoClient connection);

    /**
     * Reads all data through one member, after the clients have stopped and all faults are healed.
     *
     * @param number a client number that has not been used yet
     */
    void readThrough(String member, int number, PandoClient connection) throws InterruptedException;

    /** Waits for any recovery that one acknowledged write does not show. See {@link Nemesis.Recovery}. */
    default void awaitRecovery(long healedNs, Duration limit) throws InterruptedException {}

    /** Compares the replicas, unless {@link #readThrough} reaches each of them, and returns the violations. */
    default List<String> compareReplicas() throws InterruptedException {
        return List.of();
    }

    /** Checks the history and returns the violations, one sentence each. */
    List<String> violations() throws InterruptedException;

    /** A workload on a single group, whose client 0 uses a read replica in this process. */
    interface WithReplica extends Workload {
        /** Returns the options with the workload's state machines, if any, registered. */
        RaftOptions register(RaftOptions options);

        /** Creates client 0. */
        Runnable client(Member replica);
    }
}
