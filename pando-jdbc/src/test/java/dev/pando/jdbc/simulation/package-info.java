/**
 * Runs the driver's real connections on the simulator's members, with real SQLite. {@code DriverSeedsTest} chooses the
 * mode of each seed, and {@code DriverApplication} connects the rest to the simulator. A run of 100 or more seeds must
 * reach every {@code Goal}.
 *
 * <ul>
 *   <li><b>Threads.</b> Each caller has a real thread, but only one thread runs at a time ({@code SimulatedThreads}).
 *       Each wait passes virtual time, so the seed determines the run.
 *   <li><b>Callers.</b> They run {@code Scenarios} on connections that they reuse as a pool does, with random timeouts.
 *       Some stall for longer than the lease, or abandon an open transaction. Some run a slow migration.
 *   <li><b>Disturbances.</b> A call may be interrupted or cancelled, or its connection aborted, at any time.
 *   <li><b>Faults.</b> Those of the other modes, except the application's mistakes. A quarter of the seeds have only
 *       transfers of the leadership. There, no call may report an outage or an unknown outcome.
 * </ul>
 *
 * <p>Each write appends a row to a journal, and names the row that its transaction has read. {@code JournalOracle}
 * checks every result against the final journal.
 */
package dev.pando.jdbc.simulation;
