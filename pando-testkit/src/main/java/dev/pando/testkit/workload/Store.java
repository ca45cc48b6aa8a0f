package dev.pando.testkit.workload;

import dev.pando.Appended;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.oracle.CommittedWrite;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The replicated key-value store that the simulated clients read and write, built from the Raft log on each simulated
 * host.
 */
interface Store {
    void started(SimulatedMachine machine, LocalMember member, Executor executor);

    /** Called when the member has stopped or its process has ended. */
    void ended(SimulatedMachine machine);

    /** Writes a {@link Payload}. */
    CompletableFuture<Appended> write(LocalMember member, byte[] payload);

    /** Reads a key linearizably. Yields {@link dev.pando.testkit.oracle.Operation#ABSENT} if it was never written. */
    CompletableFuture<Long> read(SimulatedMachine machine, LocalMember member, int key);

    /** Writes a {@link Payload} through a remote client. */
    CompletableFuture<Appended> write(ThreadlessClient client, byte[] payload);

    /** Returns whether remote clients can read. */
    boolean areReadRemotely();

    /** Reads a key linearizably through a remote client. */
    CompletableFuture<Long> read(ThreadlessClient client, int key);

    /** Returns whether a machine has applied the log up to exactly this index. */
    boolean isAt(SimulatedMachine machine, long index);

    /** Throws a {@link dev.pando.testkit.Violation} unless the machine received exactly the committed entries. */
    void checkIsSame(SimulatedMachine machine, List<LogEntry> committed);

    /** Returns the writes that took effect. */
    List<CommittedWrite> writes(List<LogEntry> committed);
}
