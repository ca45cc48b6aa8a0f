/**
 * Records what clients observed and checks whether a correct cluster could have produced it.
 *
 * <p>Clients write {@code key=value} to a replicated log, compare-and-set keys, and read keys from a map built from the
 * log. Each client records its invocations and responses in a {@link History} as they happen:
 *
 * <pre>{@code
 * History history = new History();
 * long write = history.invoke(1, new Operation.Write("k", 7), nowNanos);
 * long read = history.invoke(2, new Operation.Read("k"), nowNanos);
 * history.completed(read, nowNanos, new Result.Found(7));
 * history.unknown(write); // timed out: it may take effect at any time, or never
 * }</pre>
 *
 * <p>Two checkers examine the finished history. {@link Linearizability} uses only the results, and searches for an
 * order of the operations that explains them:
 *
 * <pre>{@code
 * Verdict verdict = Linearizability.check(history);
 * switch (verdict.answer()) {
 *     case OK -> {}
 *     case VIOLATION -> throw verdict.violation();
 *     case UNDECIDED -> giveUpOn(verdict.undecided()); // not the same as OK
 * }
 * }</pre>
 *
 * <p>{@link LogOrder} compares the history with the final committed log. Each acknowledged write must appear exactly
 * once, at the acknowledged position, in its client's order and in real-time order.
 *
 * <p>Both checkers are single-threaded and deterministic. Together they check a history of 1,500 operations in a few
 * milliseconds.
 *
 * <p>To check semantics other than those of a {@link Register}, implement a {@link Model}.
 */
@NullMarked
package dev.pando.testkit.oracle;

import org.jspecify.annotations.NullMarked;
