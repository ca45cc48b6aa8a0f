package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that show only when a limit coincides with another event, such as a snapshot install or a close. */
final class LimitMutants {
    private LimitMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "installed-sessions-are-counted-twice",
                    "The session limit still counts the sessions that a snapshot replaced.",
                    RAFT.edit("runtime/session/SessionTable", "clientSessions = 0;", "")),
            Mutant.of(
                            "close-leaves-those-who-wait-for-room",
                            "Closing a loop does not release the threads that are blocked on its queue limit.",
                            RAFT.edit("internal/loop/ThreadEventLoop", """
                            wakeThread();
                            capacityFreed.signalAll();
                            """, "wakeThread();"))
                    .ruleTestsAlone("Simulation does not use threads."),
            Mutant.of(
                            "interrupt-bypasses-queue-limit",
                            "An interrupted thread exceeds a loop's queue limit and loses its interrupt status.",
                            RAFT.edit(
                                    "internal/loop/ThreadEventLoop",
                                    "capacityFreed.awaitUninterruptibly();",
                                    "try { capacityFreed.await(); } catch (InterruptedException e) { break; }"))
                    .ruleTestsAlone("Simulation does not use threads."),
            Mutant.of(
                            "blocked-append-swallows-interrupt",
                            "An append that is blocked on the pending-bytes limit clears the interrupt status.",
                            RAFT.edit(
                                    "runtime/local/LocalLog",
                                    """
                            Thread.currentThread().interrupt();
                            throw new NotDoneException(
                            "The thread was interrupted while waiting for pending appends
                            """,
                                    "throw new NotDoneException(\"The thread was interrupted while waiting for pending appends"))
                    .ruleTestsAlone("Simulation does not use threads."),
            Mutant.of(
                    "transfer-queues-appends-without-limit",
                    "A leader queues any amount of appends during a leadership transfer.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "waitingBytes + bytes > node.budgets().backlog().limit(MAX_WAITING_BYTES)",
                            "false")));
}
