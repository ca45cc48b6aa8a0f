package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverService.Verdict;
import dev.pando.jdbc.internal.transaction.Proposal;
import dev.pando.sqlite.internal.changes.Spool;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the changes of a large or slow transaction in chunks, and waits until the members have prepared them. Nothing
 * that it sends changes the database, so no failure leaves an unknown outcome. Runs on the committing thread, while its
 * transaction has the lock.
 */
final class StagedSender {
    /** Bounds the heap that chunks take, and how long a renewal of the lock or a read waits behind them. */
    private static final int CHUNKS_IN_FLIGHT = 4;

    private static final int MAX_CHUNK_BYTES = 512 << 10;

    /** Each request for the verdict takes a log entry, so the pause between two grows with the wait. */
    private static final int WAIT_PER_PAUSE = 20;

    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final MemberDatabase database;
    private final CallLimits limits;
    private final Proposal proposal;

    /** Keeps the transaction's turn and lock. */
    private final Runnable touch;

    StagedSender(MemberDatabase database, CallLimits limits, Proposal proposal, Runnable touch) {
        this.database = database;
        this.limits = limits;
        this.proposal = proposal;
        this.touch = touch;
    }

    /** Returns whether the proposal can be published. If not, the transaction has lost the lock. */
    boolean send(Spool changes) throws SQLException {
        try {
            boolean isStaged = sendChunks(changes);
            return isStaged && awaitVerdict() == Verdict.VERIFIED;
        } catch (SQLException e) {
            abandon();
            throw e;
        } catch (UncheckedIOException e) {
            abandon();
            throw new SQLException(e.getMessage(), "58030", e);
        }
    }

    /** Stops the members' preparations. If the command is lost, the next change of the lock does so. */
    private void abandon() {
        CompletableFuture<?> _ = database.client.submitAsync(new DriverService.Unstage(proposal.tag()));
    }

    private boolean sendChunks(Spool changes) throws SQLException {
        int chunkBytes = Math.min(MAX_CHUNK_BYTES, database.maxChangeBytes);
        Queue<CompletableFuture<Boolean>> inFlight = new ArrayDeque<>();
        long offset = 0;
        while (offset < changes.size() || !inFlight.isEmpty()) {
            if (offset < changes.size() && inFlight.size() < CHUNKS_IN_FLIGHT) {
                byte[] chunk = changes.read(offset, (int) Math.min(chunkBytes, changes.size() - offset));
                inFlight.add(database.client.submitAsync(new DriverService.Stage(
                        database.owner,
                        proposal.base(),
                        proposal.tag(),
                        proposal.dateMs(),
                        changes.size(),
                        offset,
                        chunk)));
                offset += chunk.length;
            } else {
                boolean isAccepted = database.await(inFlight.remove(), limits, touch);
                if (!isAccepted) {
                    return false;
                }
            }
        }
        return true;
    }

    private Verdict awaitVerdict() throws SQLException {
        DriverEnvironment environment = database.environment;
        long startNanos = environment.nowNanos();
        while (true) {
            long waitedNanos = environment.nowNanos() - startNanos;
            CompletableFuture<Boolean> pause = new CompletableFuture<>();
            environment.schedule(
                    Math.clamp(waitedNanos / WAIT_PER_PAUSE, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS),
                    () -> pause.complete(true));
            boolean _ = database.await(pause, limits, touch);
            Verdict verdict = database.await(
                    database.client.submitAsync(new DriverService.Verify(proposal.tag())), limits, touch);
            if (verdict != Verdict.PREPARING) {
                return verdict;
            }
        }
    }
}
