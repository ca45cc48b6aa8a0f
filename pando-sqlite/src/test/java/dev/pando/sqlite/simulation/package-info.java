/**
 * Runs a transactional service in the simulator. {@code TransactionSeedsTest} chooses the mode of each seed.
 * {@code LedgerApplication} connects the service ({@code Ledger}, {@code LedgerHandlers}), its {@code Rollouts} and its
 * {@code Callers} to the simulator. {@code LedgerOracle} checks the results.
 *
 * <p>The seeds are here because the testkit cannot depend on {@code pando-service}. {@code .ci/full seeds} runs 300
 * new ones. A run of 100 or more must reach every goal that {@code Evidence} lists.
 * A failing seed is not shrunk. For thousands of seeds, add {@code -Dpando.testJvm=-XX:+UseSerialGC}, which replaces
 * the flags that limit JIT compilation.
 *
 * <ul>
 *   <li><b>Modes.</b> Of ten seeds, two have a witness, and one has groups on hosts. A third use tables on the heap,
 *       with rows as deadlines and a release that adds a field. Of the others, one in 31 uses SQLite, and the rest a
 *       simple store with migrations.
 *   <li><b>Handlers.</b> Each adds a line with a random number to a ledger. Some throw, are slow, time out, never
 *       return, exceed an entry or set a deadline. Some queries and deadlines never return either.
 *   <li><b>Callers.</b> Members and clients pipeline commands, mix them with those of an ordinary service, and retry
 *       each other's request keys. Some give up.
 *   <li><b>Faults.</b> Those of the other modes, except the application's mistakes. Wall clocks also jump in both
 *       directions.
 *   <li><b>Rollouts.</b> A release changes a handler, adds a command, or has a migration that fails or succeeds. Some
 *       releases are rolled back. A fleet gets no failing migration, because a group that it creates meanwhile could
 *       not roll back.
 * </ul>
 *
 * <p>No member may show an alarm, or halt unless an injected disk failure stops it. All must end with the same lines.
 * {@code LedgerOracle} requires a linearizable history in each caller's order. An acknowledged command must appear
 * once, with the result that its caller saw, and a failed one must not appear. A group that a fleet's operator has
 * deleted has no final lines, so its history is not checked.
 *
 * <p>A slow handler calls {@code World.block}, which runs all other tasks inside that call. Elections, timeouts and
 * crashes thus happen while the handler is running. The scenarios that use {@code EvaluatedList} do the same for single
 * rules of the leader's queue, each of which has an {@code evaluation-} mutant.
 */
package dev.pando.sqlite.simulation;
