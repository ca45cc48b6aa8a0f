package dev.pando.jdbc.internal.connection;

import dev.pando.RaftException;
import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverService.Afterwards;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.store.WriteLock;
import dev.pando.service.ServiceClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's side of the replicated {@link WriteLock}. The member keeps the lock between its transactions, so that
 * they need no request of their own. Thread-safe. The {@link LockQueue} lets one thread at a time change the member's
 * place, so the leader receives the commands in the order of the decisions.
 */
final class MemberLock {
    /** For how long after its grant the member starts further transactions while another one waits. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final String NO_MAJORITY =
            "The transaction changed nothing, because its member cannot reach a majority or has stopped.";

    final Duration lease;

    private final ServiceClient client;
    private final PendingCommits pending;
    private final String owner;

    /** Returns the store that the member has opened last. */
    private final Supplier<DriverStore> stores;

    private final BooleanSupplier canServe;

    /** Null unless the member has the lock or waits for it, once the leader has received all its commands. */
    private final AtomicReference<@Nullable Ticket> ticket = new AtomicReference<>();

    /** Whether a failed command may have left the member in the queue. */
    private final AtomicBoolean mayBeListed = new AtomicBoolean();

    /** Null unless a transaction waits for the grant. */
    private volatile @Nullable Waiter waiter;

    private record Waiter(BooleanSupplier hasNews, CompletableFuture<Boolean> news) {}

    MemberLock(
            ServiceClient client,
            PendingCommits pending,
            String owner,
            Duration lease,
            Supplier<DriverStore> stores,
            BooleanSupplier canServe) {
        this.client = client;
        this.pending = pending;
        this.owner = owner;
        this.lease = lease;
        this.stores = stores;
        this.canServe = canServe;
    }

    private WriteLock applied() {
        return stores.get().lock();
    }

    boolean hasTicket() {
        return ticket.get() != null;
    }

    /** Returns whether the member has the lock, as far as it has applied the log. */
    boolean isHeld() {
        Ticket current = ticket.get();
        return current != null && current.isApplied() && applied().holder().equals(owner);
    }

    /** Returns whether, by this member's clock, no other one can have taken the lock. */
    boolean isWithinLease() {
        Ticket current = ticket.get();
        return current != null && current.isWithinLease();
    }

    /** Returns whether a transaction may start without a request. Without a majority, a request fails more clearly. */
    boolean isKept() {
        return isWithinLease() && isHeld() && canServe.getAsBoolean();
    }

    /** Returns whether a commit is likely to be accepted without a request. */
    boolean isUncontended() {
        return !isWantedByOthers() && canServe.getAsBoolean();
    }

    boolean isWantedByOthers() {
        return applied().isWantedByOthers(owner);
    }

    /**
     * Decides what becomes of the lock after a transaction. Members that write in turn at a low rate release it, because
     * taking it from an idle holder costs one more commit.
     *
     * @param hasWaiters whether further transactions of this member wait
     */
    Afterwards afterTransaction(boolean hasWaiters) {
        if (isWantedByOthers()) {
            Ticket current = ticket.get();
            boolean hasTime = current != null && current.turnLengthNanos() < TURN_NANOS;
            return hasWaiters && hasTime ? Afterwards.KEEP : Afterwards.PASS;
        }
        return hasWaiters || pending.areLatest(stores.get()) ? Afterwards.KEEP : Afterwards.RELEASE;
    }

    // Waiting for the lock

    /**
     * Waits for the place that the member has in the queue already, if it has one.
     *
     * @param cancellation ends the wait when it completes
     * @return whether a transaction may now start without a request
     */
    boolean awaitPlace(long endNanos, CompletableFuture<?> cancellation) throws SQLException {
        Ticket queued = ticket.get();
        if (queued == null || isHeld() || !isWantedByOthers()) {
            return isKept();
        }
        awaitGrant(queued, /* hadHandlers= */ false, lease, endNanos, cancellation);
        return isKept();
    }

    /** Returns once the leader has granted the lock. The local store then has all commits before the grant. */
    void acquire(long endNanos, CompletableFuture<?> cancellation) throws SQLException {
        while (true) {
            long sentNanos = System.nanoTime();
            Ticket requested = new Ticket(lease, sentNanos);
            ticket.set(requested);
            DriverService.Turn turn = request(endNanos);
            requested.confirm(sentNanos);
            if (!turn.holder().equals(owner)) {
                Duration leaseLeft = Duration.ofMillis(Math.max(1, turn.remainingMs()));
                awaitGrant(requested, WriteLock.areHandlers(turn.holder()), leaseLeft, endNanos, cancellation);
            }
            if (turn.holder().equals(owner) || isHeld()) {
                return;
            }
            requireTime(endNanos);
        }
    }

    private DriverService.Turn request(long endNanos) throws SQLException {
        pending.flush();
        try {
            return client.submit(new DriverService.Lock(owner, lease.toMillis()), until(endNanos));
        } catch (RaftException e) {
            String holder = applied().holder();
            if ((!holder.isEmpty() && !holder.equals(owner))
                    || !pending.on(stores.get()).isEmpty()) {
                requireTime(endNanos);
            }
            throw Errors.unavailable(NO_MAJORITY, e);
        }
    }

    /**
     * Returns once the member has the lock, or another request is worthwhile.
     *
     * @param hadHandlers whether the lease is that of a turn of the handlers
     * @param leaseLeft the rest of the holder's lease. Only a later request removes a holder that has expired
     */
    private void awaitGrant(
            Ticket queued, boolean hadHandlers, Duration leaseLeft, long endNanos, CompletableFuture<?> cancellation)
            throws SQLException {
        DriverStore store = stores.get();
        BooleanSupplier hasNews = () -> {
            String holder = store.lock().activeHolder();
            // A turn of the handlers has a shorter lease than the one for which this member waits.
            boolean hasChanged =
                    holder.isEmpty() || holder.equals(owner) || (WriteLock.areHandlers(holder) && !hadHandlers);
            return (queued.isApplied() && hasChanged) || !queued.equals(ticket.get()) || store.writer.isClosed();
        };
        CompletableFuture<Boolean> news = new CompletableFuture<>();
        waiter = new Waiter(hasNews, news);
        onChange();
        try {
            awaitEither(news, cancellation, Collections.min(List.of(leaseLeft, until(endNanos))));
        } finally {
            waiter = null;
        }
        queued.beginTurn();
    }

    /** Called by any thread after the applied lock or the member's ticket may have changed. Never blocks. */
    void onChange() {
        Waiter current = waiter;
        if (current != null && current.hasNews.getAsBoolean()) {
            current.news.complete(true);
        }
    }

    /** Returns once the leader has decided some commits. To a transaction, that is a wait for the lock. */
    void awaitDecision(Chain chain, long endNanos, CompletableFuture<?> cancellation) throws SQLException {
        CompletableFuture<Boolean> decided = chain.isAccepted().exceptionally(failure -> false);
        awaitEither(decided, cancellation, until(endNanos));
        if (!decided.isDone()) {
            throw timedOut();
        }
    }

    /** Returns after an event, or after a time. */
    private static void awaitEither(CompletableFuture<?> event, CompletableFuture<?> cancellation, Duration time)
            throws SQLException {
        try {
            CompletableFuture.anyOf(event, cancellation).get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw Errors.interrupted("the write lock", e);
        } catch (ExecutionException | TimeoutException e) {
            // The caller checks what has happened.
        }
        if (cancellation.isDone()) {
            throw Errors.cancelledWait();
        }
    }

    // Keeping and leaving it

    /** Never blocks. The commit notices a lost lock. */
    void renewIfDue(long nowNanos) {
        Ticket current = ticket.get();
        if (current == null || !current.needsRenewal(nowNanos)) {
            return;
        }
        current.noteRenewal(nowNanos);
        pending.flush();
        CompletableFuture<?> unused = client.submitAsync(new DriverService.Lock(owner, lease.toMillis()))
                .thenAccept(turn -> current.confirm(nowNanos));
    }

    /** Gives up the lock, or the place in its queue. Never blocks. */
    void release() {
        Ticket left = ticket.getAndSet(null);
        boolean wasListed = mayBeListed.getAndSet(false);
        pending.flush();
        if (left != null || wasListed) {
            CompletableFuture<?> unused = client.submitAsync(new DriverService.Unlock(owner));
        }
    }

    /** Adds a commit to the pending ones. See {@link PendingCommits#add}. */
    CompletableFuture<Boolean> commit(Proposal proposal, Afterwards afterwards) {
        long sentNanos = System.nanoTime();
        Ticket next =
                switch (afterwards) {
                    case RELEASE -> null;
                    case KEEP -> Objects.requireNonNullElseGet(ticket.get(), () -> new Ticket(lease, sentNanos));
                    case PASS -> new Ticket(lease, sentNanos);
                };
        if (next != null) {
            next.noteRenewal(sentNanos);
        }
        ticket.set(next);
        DriverService.Commit commit = proposal.toCommit(owner, afterwards, lease.toMillis());
        return pending.add(commit, proposal.workNanos(), isAccepted -> {
            if (!isAccepted) {
                mayBeListed.set(true);
                ticket.compareAndSet(next, null);
            } else if (next != null) {
                next.confirm(sentNanos);
            }
            onChange();
        });
    }

    // Timeouts

    private static Duration until(long endNanos) {
        return Duration.ofNanos(Math.max(TimeUnit.MILLISECONDS.toNanos(1), endNanos - System.nanoTime()));
    }

    /** @throws SQLException if a wait for the lock has lasted until its end */
    void requireTime(long endNanos) throws SQLException {
        if (endNanos - System.nanoTime() <= 0) {
            throw timedOut();
        }
    }

    private SQLException timedOut() {
        if (!canServe.getAsBoolean()) {
            return Errors.unavailable(NO_MAJORITY, null);
        }
        String member = applied().holdingMember();
        String holder = member.isEmpty() ? "other writers" : "a transaction on " + member;
        return Errors.conflict("The database is locked by " + holder + ", and busy_timeout has passed.");
    }
}
