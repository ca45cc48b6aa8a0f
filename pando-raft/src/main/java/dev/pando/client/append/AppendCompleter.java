package dev.pando.client.append;

import dev.pando.Appended;
import dev.pando.RaftException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Tells callers how their appends ended, and gives their room back. What callers have attached to a future runs on the
 * executor, never on the loop: code that waits there for the client delays other such code, and nothing else.
 */
public final class AppendCompleter {
    private final PendingLimiter room;
    private final Executor callbacks;
    private List<Runnable> batch = new ArrayList<>();

    public AppendCompleter(PendingLimiter room, Executor callbacks) {
        this.room = room;
        this.callbacks = callbacks;
    }

    void succeed(ClientAppend append, Appended where) {
        end(append, () -> append.result().complete(where));
    }

    void succeed(ClientCommand command, byte[] outcome) {
        end(command, () -> command.outcome().complete(outcome));
    }

    void fail(ClientAppend append, RaftException why) {
        end(append, () -> append.fail(why));
    }

    /** Hands over what has gathered. Called at the end of each task that ended appends. */
    public void flush() {
        if (!batch.isEmpty()) {
            List<Runnable> full = batch;
            batch = new ArrayList<>();
            callbacks.execute(() -> full.forEach(Runnable::run));
        }
    }

    private void end(ClientAppend append, Runnable completion) {
        if (append.isPrivate()) {
            complete(append, completion);
        } else {
            batch.add(() -> complete(append, completion));
        }
    }

    /** Room first: what follows on the future may want to append. */
    private void complete(ClientAppend append, Runnable completion) {
        room.giveBack(append.payload().length);
        completion.run();
    }
}
