package dev.pando.sqlite.simulation;

import dev.pando.CommandRejectedException;
import dev.pando.MachineHaltedException;
import dev.pando.QueryFailedException;
import dev.pando.RaftException;
import dev.pando.sqlite.simulation.Evidence.Goal;
import dev.pando.sqlite.simulation.Ledger.Declined;
import dev.pando.testkit.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Checks the calls to one ledger against its final lines.
 *
 * <p>Each result names a line, so the final lines give the only possible order of calls. The history is linearizable
 * if that order puts each call after all calls that ended before it began. No search is needed.
 */
final class LedgerOracle {
    private final Evidence evidence;
    private final Map<Long, Write> writes = new LinkedHashMap<>();
    private final List<Observation> observations = new ArrayList<>();
    private final List<CompletableFuture<List<Line>>> states = new ArrayList<>();
    private final List<Throwable> unexpectedFailures = new ArrayList<>();

    /** The highest position that any caller has seen. */
    private long seenPosition;

    private long completed;

    /** All calls with one command. There are several only if the command has a request key. */
    private static final class Write {
        final Object caller;
        final long seenBefore;
        final Set<Line> results = new HashSet<>();
        int calls;
        int callsWithoutEffect;

        Write(Object caller, long seenBefore) {
            this.caller = caller;
            this.seenBefore = seenBefore;
        }
    }

    /** The last line according to a query or a declared error. */
    private record Observation(long seenBefore, Line last) {}

    LedgerOracle(Evidence evidence) {
        this.evidence = evidence;
    }

    /** Records a call that has just begun. */
    CompletableFuture<Line> write(Object caller, long id, CompletableFuture<Line> call) {
        Write write = writes.computeIfAbsent(id, first -> new Write(caller, seenPosition));
        write.calls++;
        return call.whenComplete((line, failure) -> {
            if (failure == null) {
                evidence.reachedIf(!write.results.isEmpty(), Goal.DUPLICATE_KEY);
                write.results.add(line);
                saw(line);
            } else {
                failed(id, write, causeOf(failure));
            }
        });
    }

    private void failed(long id, Write write, Throwable cause) {
        if (cause instanceof Declined declined) {
            write.callsWithoutEffect++;
            observed(write.seenBefore, declined.seen);
        } else if (cause instanceof CommandRejectedException && evidence.hasFailed(id)) {
            write.callsWithoutEffect++;
            evidence.reached.add(Goal.COMMAND_REJECTED);
        } else if (cause instanceof CancellationException) {
            evidence.reached.add(Goal.OUTCOME_UNKNOWN);
        } else if (!isExplainedByFaults(cause)) {
            unexpectedFailures.add(cause);
        } else if (((RaftException) cause).mayHaveTakenEffect()) {
            evidence.reached.add(Goal.OUTCOME_UNKNOWN);
        } else {
            write.callsWithoutEffect++;
            evidence.reachedIf(cause.getMessage().contains("'added'"), Goal.COMMAND_UNKNOWN_TO_LEADER);
            evidence.reachedIf(cause.getMessage().contains("stopped waiting"), Goal.CALLER_GAVE_UP);
            evidence.reachedIf(cause.getMessage().contains("uses a CPU"), Goal.HANDLER_NOT_ADMITTED);
        }
    }

    CompletableFuture<Line> read(CompletableFuture<Line> call) {
        long seenBefore = seenPosition;
        return call.whenComplete((line, failure) -> {
            if (failure == null) {
                observed(seenBefore, line);
            } else if (!isExplainedByFaults(causeOf(failure))) {
                unexpectedFailures.add(failure);
            }
        });
    }

    /** Records the end of a query whose handler returns only after it was abandoned. */
    boolean stalled(Object result, Throwable failure) {
        if (failure == null) {
            unexpectedFailures.add(new IllegalStateException("An abandoned query has returned " + result));
        }
        return true;
    }

    private void observed(long seenBefore, Line last) {
        observations.add(new Observation(seenBefore, last));
        saw(last);
    }

    private void saw(Line line) {
        seenPosition = Math.max(seenPosition, line.position());
        completed++;
    }

    private static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** A member that cannot write its record of applied commands halts every state machine, and then stops. */
    static boolean isHaltByFault(String message) {
        if (message.contains("A deliberate mismatch.")) {
            return true;
        }
        return message.contains("the record of applied commands could not be written") && message.contains("Injected:");
    }

    private static boolean isExplainedByFaults(Throwable cause) {
        if (cause instanceof MachineHaltedException) {
            return isHaltByFault(cause.getMessage());
        }
        boolean blamesApplication = cause instanceof CommandRejectedException || cause instanceof QueryFailedException;
        return cause instanceof RaftException && !blamesApplication;
    }

    void addState(CompletableFuture<List<Line>> state) {
        states.add(state);
    }

    boolean hasStates() {
        return !states.isEmpty() && states.stream().allMatch(CompletableFuture::isDone);
    }

    boolean hasSeenLine() {
        return seenPosition > 0;
    }

    long completed() {
        return completed;
    }

    /** Throws a violation for the first check that fails. */
    void verify() {
        if (!unexpectedFailures.isEmpty()) {
            Throwable first = unexpectedFailures.get(0);
            throw new Violation("FailuresStayLocal", "a call failed without a cause: " + first, first);
        }
        check(hasStates(), "SameState", "a member returned no state: %s", states);
        List<Line> lines = states.get(0).join();
        for (CompletableFuture<List<Line>> state : states) {
            check(state.join().equals(lines), "SameState", "members hold %s and %s", lines, state.join());
        }
        checkChain(lines);
        checkWrites(lines);
        checkObservations(lines);
    }

    /** Returns the final lines whose receipts have not reached the receiver. */
    List<Line> undelivered() {
        return states.get(0).join().stream()
                .filter(line -> evidence.promised.contains(line.nonce()))
                .filter(line -> !evidence.delivered.containsKey(new Ledger.Receipt(line.position(), line.nonce())))
                .toList();
    }

    /** @param isOnlyLedger whether all receipts come from this one */
    void verifyReceipts(boolean isOnlyLedger) {
        check(undelivered().isEmpty(), "AtLeastOnce", "no receipt has arrived for %s", undelivered());
        List<Line> lines = states.get(0).join();
        for (Ledger.Receipt receipt : evidence.delivered.keySet()) {
            boolean isComparable = isOnlyLedger && receipt.position() > 0 && receipt.position() <= lines.size();
            check(
                    !isComparable || lines.get((int) receipt.position() - 1).nonce() == receipt.nonce(),
                    "OnlyCommittedMessages",
                    "%s was never committed",
                    receipt);
        }
    }

    private void checkChain(List<Line> lines) {
        Line previous = Line.START;
        for (Line line : lines) {
            boolean follows = line.position() == previous.position() + 1 && line.previousNonce() == previous.nonce();
            check(follows, "EffectsFollowTheirState", "%s was not computed after %s", line, previous);
            check(!evidence.failedRuns.contains(line.nonce()), "FailedRunsChangeNothing", "%s took effect", line);
            evidence.reachedIf(line.id() == Line.DEADLINE, Goal.DEADLINE_APPLIED);
            evidence.reachedIf(line.id() == Line.MIGRATION, Goal.MIGRATION_APPLIED);
            previous = line;
        }
    }

    private void checkWrites(List<Line> lines) {
        Map<Long, Line> byId = new HashMap<>();
        for (Line line : lines) {
            Line earlier = byId.put(line.id(), line);
            check(earlier == null || line.id() == Line.DEADLINE, "ExactlyOnce", "%s duplicates %s", line, earlier);
            check(line.id() < 0 || writes.containsKey(line.id()), "ExactlyOnce", "%s was never submitted", line);
        }

        Map<Object, Line> latestByCaller = new HashMap<>();
        writes.forEach((id, write) -> {
            Line line = byId.get(id);
            for (Line result : write.results) {
                check(
                        result.equals(line),
                        "AcknowledgedResults",
                        "a caller got %s, but the state has %s",
                        result,
                        line);
            }
            if (line == null) {
                return;
            }
            check(write.callsWithoutEffect < write.calls, "FailedCallsChangeNothing", "%s took effect", line);
            check(
                    line.position() > write.seenBefore,
                    "Linearizability",
                    "%s began after line %s",
                    line,
                    write.seenBefore);
            if (write.calls == 1) {
                Line earlier = latestByCaller.put(write.caller, line);
                check(
                        earlier == null || earlier.position() < line.position(),
                        "CallOrder",
                        "%s overtook %s",
                        line,
                        earlier);
            }
        });
    }

    private void checkObservations(List<Line> lines) {
        Set<Line> committed = new HashSet<>(lines);
        committed.add(Line.START);
        for (Observation seen : observations) {
            check(committed.contains(seen.last()), "Linearizability", "%s never took effect", seen);
            check(seen.last().position() >= seen.seenBefore(), "Linearizability", "%s is stale", seen);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not among the dependencies
    private static void check(boolean holds, String name, String problem, Object... values) {
        if (!holds) {
            throw new Violation(name, problem.formatted(values));
        }
    }
}
