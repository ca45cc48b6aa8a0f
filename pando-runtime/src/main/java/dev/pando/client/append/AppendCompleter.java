package dev.pando.client.append;

import dev.pando.Appended;
import dev.pando.RaftException;
import dev.pando.internal.command.SendQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Completes the futures of a client's appends and releases their share of the {@link ClientAppendLimiter}. Called on
 * the client's event loop. Actions that callers attach to a future run on the callback executor, never on the loop, so an
 * action that blocks on the client delays only other such actions.
 */
public final class AppendCompleter {
    private final ClientAppendLimiter limiter;
    private final Executor callbacks;
    private final IntConsumer beforeSuccess;

    /** The completions for the callback executor. */
    private List<Runnable> batch = new ArrayList<>();

    /** The successful completions of blocking calls, which run on the loop. */
    private final List<Runnable> blocking = new ArrayList<>();

    /** The appends that have succeeded since the last {@link #flush}. */
    private int successes;

    /** @param beforeSuccess receives the number of appends that are about to succeed, before any caller can return */
    public AppendCompleter(ClientAppendLimiter limiter, Executor callbacks, IntConsumer beforeSuccess) {
        this.limiter = limiter;
        this.callbacks = callbacks;
        this.beforeSuccess = beforeSuccess;
    }

    void succeed(ClientPayload append, Appended where) {
        succeed(append, () -> {
            release(append);
            append.result().complete(where);
        });
    }

    void succeed(ClientCommand<?> command, byte[] outcome) {
        succeed(command, () -> {
            release(command);
            command.complete(outcome);
        });
    }

    private void succeed(ClientAppend append, Runnable completion) {
        successes++;
        (append.isPrivate() ? blocking : batch).add(completion);
    }

    void fail(ClientAppend append, RaftException why) {
        Runnable completion = () -> {
            release(append);
            append.fail(why);
        };
        if (append.isPrivate()) {
            completion.run();
        } else {
            batch.add(completion);
        }
    }

    /** Fails an append that has no sequence number, unless its caller has withdrawn it. */
    void failUnsent(ClientAppend append, RaftException why) {
        boolean isWithdrawn = append.withdraw();
        if (isWithdrawn) {
            fail(append, why);
        }
    }

    /** Empties a queue of appends that have no sequence number, and fails each of them. */
    void failAllUnsent(SendQueue<ClientAppend> unsent, String why, Function<String, RaftException> notDone) {
        for (ClientAppend append = unsent.poll(); append != null; append = unsent.poll()) {
            failUnsent(append, notDone.apply(why));
        }
    }

    /** Runs or hands over the batched completions. Called at the end of each loop task that completed appends. */
    public void flush() {
        if (successes > 0) {
            int count = successes;
            successes = 0;
            beforeSuccess.accept(count); // may send a batch; if that throws, the flush at shutdown does the rest
        }
        blocking.forEach(Runnable::run);
        blocking.clear();
        if (!batch.isEmpty()) {
            List<Runnable> full = batch;
            batch = new ArrayList<>();
            callbacks.execute(() -> full.forEach(Runnable::run));
        }
    }

    /** Must precede the completion of the future, because a dependent action may append again. */
    private void release(ClientAppend append) {
        append.releaseFrom(limiter);
    }
}
