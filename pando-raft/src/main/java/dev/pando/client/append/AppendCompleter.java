package dev.pando.client.append;

import dev.pando.Appended;
import dev.pando.RaftException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Completes the futures of a client's appends and releases their share of the {@link ClientAppendLimiter}. Called on
 * the client's event loop. Actions that callers attach to a future run on the callback executor, never on the loop, so an
 * action that blocks on the client delays only other such actions.
 */
public final class AppendCompleter {
    private final ClientAppendLimiter limiter;
    private final Executor callbacks;
    private List<Runnable> batch = new ArrayList<>();

    public AppendCompleter(ClientAppendLimiter limiter, Executor callbacks) {
        this.limiter = limiter;
        this.callbacks = callbacks;
    }

    void succeed(ClientAppend append, Appended where) {
        finish(append, () -> append.result().complete(where));
    }

    void succeed(ClientCommand command, byte[] outcome) {
        finish(command, () -> command.outcome().complete(outcome));
    }

    void fail(ClientAppend append, RaftException why) {
        finish(append, () -> append.fail(why));
    }

    /** Passes the batched completions to the executor. Called at the end of each loop task that completed appends. */
    public void flush() {
        if (!batch.isEmpty()) {
            List<Runnable> full = batch;
            batch = new ArrayList<>();
            callbacks.execute(() -> full.forEach(Runnable::run));
        }
    }

    private void finish(ClientAppend append, Runnable completion) {
        if (append.isPrivate()) {
            complete(append, completion);
        } else {
            batch.add(() -> complete(append, completion));
        }
    }

    /** Releases capacity before completing the future, because a dependent action may append again. */
    private void complete(ClientAppend append, Runnable completion) {
        limiter.release(append.payload().length);
        completion.run();
    }
}
