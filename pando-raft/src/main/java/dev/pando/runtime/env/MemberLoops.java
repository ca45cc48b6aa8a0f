package dev.pando.runtime.env;

import dev.pando.StorageFailedException;
import dev.pando.internal.EventLoop;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The event loops of one member. */
public final class MemberLoops {
    public final EventLoop node;
    public final EventLoop writer;
    public final EventLoop reader;
    public final EventLoop delivery;
    public final EventLoop filler;
    public final EventLoop snapshots;
    public final EventLoop machines;
    private volatile @Nullable Owner owner;

    private record Owner(Consumer<Throwable> fail, BiConsumer<IOException, Runnable> unreadable, MemberLogger log) {}

    /** @param withMachines whether the member runs state machines, which then get their own loop */
    public MemberLoops(Environment environment, String name, boolean withMachines) {
        this.node = environment.loop(name + "-node", this::broke);
        this.writer = environment.loop(name + "-writer", this::broke);
        this.reader = environment.loop(name + "-reader", this::broke);
        this.delivery = environment.loop(name + "-delivery", this::userCodeBroke);
        this.filler = environment.loop(name + "-filler", this::broke);
        this.snapshots = environment.loop(name + "-snapshots", this::broke);
        this.machines = withMachines ? environment.loop(name + "-machines", this::broke) : snapshots;
    }

    /**
     * Connects the loops to their node. Failures before this call are ignored.
     *
     * @param fail stops the member; called on the node's loop
     * @param unreadable receives a failed read and its retry
     */
    public void attach(Consumer<Throwable> fail, BiConsumer<IOException, Runnable> unreadable, MemberLogger log) {
        owner = new Owner(fail, unreadable, log);
    }

    /** Stops the member because an internal task failed, such as on a broken invariant. */
    private void broke(Throwable failure) {
        Owner broken = owner;
        if (broken != null) {
            node.execute(() -> broken.fail().accept(failure));
        }
    }

    /** Logs an exception from an application callback. The member is not affected. */
    public void userCodeBroke(Throwable failure) {
        Owner caller = owner;
        if (caller != null) {
            caller.log().say(Level.WARN, failure, "An application callback threw an exception.");
        }
    }

    public void diskFailed(IOException failure) {
        broke(storageFailed(failure));
    }

    /** Reports a failed read of stored data: see {@code CorruptionListener#found}. */
    public void unreadable(IOException failure, Runnable again) {
        Owner reader = owner;
        if (reader != null) {
            reader.unreadable().accept(failure, again);
        }
    }

    /** Creates the exception that a member stops with when its disk has failed. */
    public static StorageFailedException storageFailed(IOException failure) {
        return new StorageFailedException(
                "The member's storage failed, and the member has stopped: " + failure.getMessage()
                        + " Fix the disk, then resume the member.",
                failure);
    }

    public void close() {
        node.close();
        reader.close();
        writer.close();
        filler.close();
        snapshots.close();
        machines.close();
        delivery.close();
    }
}
