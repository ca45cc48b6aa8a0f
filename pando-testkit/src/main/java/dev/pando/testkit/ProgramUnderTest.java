package dev.pando.testkit;

import dev.pando.Entry;
import dev.pando.Member;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * An application that consumes the log, to be tested under simulated faults. Pass it to
 * {@link Simulation#run(SimulationOptions, long, dev.pando.testkit.trace.Trace, ProgramUnderTest)}. The application
 * must be deterministic: it must not use clocks, threads, unseeded random numbers or hash-dependent iteration order.
 *
 * @param <P> one instance of the application, holding the state that it has built from the log
 * @apiNote Application API.
 */
public interface ProgramUnderTest<P> {
    /**
     * Creates an instance of the application. Called whenever a member starts or restarts; the in-memory state of the
     * previous instance is lost. An exception thrown here or in a task of {@code executor} is reported as a violation.
     *
     * @param member the member to consume and acknowledge entries from. Use its log's publisher and the methods that
     *     return futures: a blocking call never returns, because virtual time cannot advance while it waits
     * @param executor runs tasks one at a time in virtual time, until the simulated process ends
     */
    P start(Member member, Executor executor);

    /** Generates the next payload for a client to append through any member. */
    byte[] payload(RandomGenerator random);

    /**
     * Verifies the final state, after all faults have been healed and every member has delivered the whole log. Throw
     * an {@link AssertionError} that describes the difference if an instance has the wrong state.
     *
     * @param log all committed entries
     * @param programs the latest instance on each machine whose member is running
     */
    void check(List<Entry> log, List<P> programs);
}
