package dev.pando.runtime.env;

import dev.pando.StorageFailedException;
import dev.pando.internal.EventLoop;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The event loops of one member. Any thread may submit tasks to them.
 *
 * <p>{@link #node} runs the Raft core, {@link #writer} writes the Raft log, {@link #reader} reads stored data,
 * {@link #callbacks} completes futures and calls the application's listeners, {@link #preallocator} prepares log
 * segment files, {@link #snapshots} writes and loads snapshots, and {@link #machines} runs the state machines.
 */
public final class MemberLoops {
    public final EventLoop node;
    public final EventLoop writer;
    public final EventLoop reader;
    public final EventLoop callbacks;
    public final EventLoop preallocator;
    public final EventLoop snapshots;
    public final EventLoop machines;
    private volatile @Nullable Owner owner;

    private record Owner(Consumer<Throwable> fail, BiConsumer<IOException, Runnable> readFailed, MemberLogger log) {}

    /** @param withMachines whether the member runs state machines, which then get their own loop */
    public MemberLoops(Environment environment, String name, boolean withMachines) {
        this.node = environment.loop(name + "-node", this::failMember);
        this.writer = environment.loop(name + "-writer", this::failMember);
        this.reader = environment.loop(name + "-reader", this::failMember);
        this.callbacks = environment.loop(name + "-delivery", this::callbackFailed);
        this.preallocator = environment.loop(name + "-filler", this::failMember);
        this.snapshots = environment.loop(name + "-snapshots", this::failMember);
        this.machines = withMachines ? environment.loop(name + "-machines", this::failMember) : snapshots;
    }

    /**
     * Connects the loops to their node. Failures before this call are ignored.
     *
     * @param fail stops the member; called on the node's loop
     * @param readFailed receives a failed read and its retry
     */
    public void attach(Consumer<Throwable> fail, BiConsumer<IOException, Runnable> readFailed, MemberLogger log) {
        owner = new Owner(fail, readFailed, log);
    }

    /** Stops the member because an internal task failed, such as on a broken invariant. */
    private void failMember(Throwable failure) {
        Owner broken = owner;
        if (broken != null) {
            node.execute(() -> broken.fail().accept(failure));
        }
    }

    /** Logs an exception from an application callback. The member is not affected. */
    public void callbackFailed(Throwable failure) {
        Owner caller = owner;
        if (caller != null) {
            caller.log().log(Level.WARN, failure, "An application callback threw an exception.");
        }
    }

    public void diskFailed(IOException failure) {
        failMember(storageFailed(failure));
    }

    /** Reports a failed read of stored data: see {@code CorruptionListener#found}. */
    public void readFailed(IOException failure, Runnable retry) {
        Owner reader = owner;
        if (reader != null) {
            reader.readFailed().accept(failure, retry);
        }
    }

    public static StorageFailedException storageFailed(IOException failure) {
        return new StorageFailedException(
                "The member's storage failed, and the member has stopped: " + Failures.messageOf(failure)
                        + " Fix the disk, then restart the member with its data directory (resume).",
                failure);
    }

    public void close() {
        node.close();
        reader.close();
        writer.close();
        preallocator.close();
        snapshots.close();
        machines.close();
        callbacks.close();
    }
}
