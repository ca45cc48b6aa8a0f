package dev.pando.runtime.local;

import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Log;
import dev.pando.OutcomeUnknownException;
import dev.pando.Sync;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.node.SessionProxy;
import dev.pando.runtime.session.Session;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks once whether a request's sequence numbers were used for other payloads. The session table, which is replicated
 * and part of every snapshot, gives the log index of each number, and the entry at that index gives the payload. Runs
 * on the callback loop.
 */
final class ReuseCheck {
    private final Request request;
    private final SessionProxy proxy;
    private final Log log;
    private final Sync sync;
    private final Executor callbacks;
    private final CompletableFuture<Boolean> result;

    /**
     * @param first the sequence number of the first payload
     * @param machine the id of the state machine that the payloads are commands for; 0 for none
     */
    record Request(long session, long opened, long first, int machine, List<byte[]> payloads) {
        long last() {
            return first + payloads.size() - 1;
        }
    }

    ReuseCheck(
            Request request,
            SessionProxy proxy,
            Log log,
            Sync sync,
            Executor callbacks,
            CompletableFuture<Boolean> result) {
        this.request = request;
        this.proxy = proxy;
        this.log = log;
        this.sync = sync;
        this.callbacks = callbacks;
        this.result = result;
    }

    /** May be called from any thread. */
    void begin() {
        proxy.lookUp(request.session(), request.opened(), session -> {
            if (session.isPresent() && session.get().lastSequence() >= request.last()) {
                compare(session);
            } else {
                catchUp();
            }
        });
    }

    /** Applies everything that is committed before comparing, because this member may lag behind an earlier request. */
    private void catchUp() {
        Runnable lookUp = () -> proxy.lookUp(request.session(), request.opened(), this::compare);
        CompletableFuture<Long> barrier = sync.barrierAsync();
        CompletableFuture<?> unused = result.whenComplete((done, failure) -> barrier.cancel(false));
        unused = barrier.whenComplete((index, failure) -> {
            if (failure != null) {
                fail(failure);
                return;
            }
            Consumer<Throwable> onError = cause -> {
                if (cause instanceof CompactedException) {
                    lookUp.run(); // a compacted entry has been applied
                } else {
                    fail(cause);
                }
            };
            log.publisher(index, callbacks).subscribe(new Reader(1, entry -> true, lookUp, onError));
        });
    }

    private void compare(Optional<Session> session) {
        if (session.isEmpty()) {
            cannotTell("the session is not open: it was closed, expired or was evicted", null);
        } else if (request.first() <= session.get().lastSequence() - Session.WINDOW) {
            cannotTell(
                    "the session has reached sequence number " + session.get().lastSequence(), null);
        } else {
            compare(session.get().find(request.first(), request.last()).iterator());
        }
    }

    private void compare(Iterator<Session.Run> runs) {
        if (!runs.hasNext()) {
            result.complete(false);
            return;
        }
        Session.Run run = runs.next();
        log.publisher(run.firstIndex(), callbacks)
                .subscribe(new Reader(run.count(), this::matches, () -> compare(runs), this::fail));
    }

    private boolean matches(Entry entry) {
        if (entry.machine() == OperatorEntries.MACHINE) {
            return true; // a rejection replaced the payload, so the number's outcome is that rejection for any request
        }
        byte[] payload = request.payloads().get((int) (entry.sequence() - request.first()));
        return entry.machine() == request.machine() && Arrays.equals(entry.payload(), payload);
    }

    private void fail(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        cannotTell(
                cause instanceof CompactedException
                        ? "this member has compacted the entry, which another member may still have"
                        : "this member could not read the entry (" + cause.getMessage() + ")",
                cause);
    }

    private void cannotTell(String reason, @Nullable Throwable cause) {
        String message = "Cannot tell whether sequence number " + request.first()
                + " was used for this request or for a different one, because " + reason
                + ". Check the outcome before sending the request under a new number.";
        result.completeExceptionally(
                cause == null ? new OutcomeUnknownException(message) : new OutcomeUnknownException(message, cause));
    }

    /** Reads a number of entries. An entry that fails the test completes the check. */
    private final class Reader implements Flow.Subscriber<Entry> {
        private final Predicate<Entry> test;
        private final Runnable onPassed;
        private final Consumer<Throwable> onError;
        private int left;
        private Flow.@Nullable Subscription subscription;

        Reader(int count, Predicate<Entry> test, Runnable onPassed, Consumer<Throwable> onError) {
            this.left = count;
            this.test = test;
            this.onPassed = onPassed;
            this.onError = onError;
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            begun.request(left);
        }

        @Override
        public void onNext(Entry entry) {
            if (!test.test(entry)) {
                cancel();
                result.complete(true);
            } else if (--left == 0) {
                cancel();
                onPassed.run();
            }
        }

        private void cancel() {
            if (subscription != null) {
                subscription.cancel();
            }
        }

        @Override
        public void onError(Throwable cause) {
            onError.accept(cause);
        }

        @Override
        public void onComplete() {}
    }
}
