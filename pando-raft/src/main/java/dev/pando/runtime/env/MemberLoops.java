package dev.pando.runtime.env;

import dev.pando.StorageFailedException;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.node.RaftNode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The loops of one member. */
public final class MemberLoops {
    public final EventLoop node;
    public final EventLoop writer;
    public final EventLoop reader;
    public final EventLoop delivery;
    public final EventLoop filler;
    public final EventLoop snapshots;
    public final EventLoop machines;
    private volatile @Nullable RaftNode owner;

    /** @param withMachines whether machines are to run, which have a loop of their own then */
    public MemberLoops(Environment environment, String name, boolean withMachines) {
        this.node = environment.loop(name + "-node", this::broke);
        this.writer = environment.loop(name + "-writer", this::broke);
        this.reader = environment.loop(name + "-reader", this::broke);
        this.delivery = environment.loop(name + "-delivery", this::userCodeBroke);
        this.filler = environment.loop(name + "-filler", this::broke);
        this.snapshots = environment.loop(name + "-snapshots", this::broke);
        this.machines = withMachines ? environment.loop(name + "-machines", this::broke) : snapshots;
    }

    public void node(RaftNode node) {
        owner = node;
    }

    /** A broken invariant stops the member, with what it knew. */
    private void broke(Throwable failure) {
        RaftNode broken = owner;
        if (broken != null) {
            node.execute(() -> broken.fail(failure));
        }
    }

    /** That harms nobody but the program. */
    public void userCodeBroke(Throwable failure) {
        RaftNode caller = owner;
        if (caller != null) {
            caller.log().say(Level.WARN, failure, "What the program does when it is called back has failed.");
        }
    }

    public void diskFailed(IOException failure) {
        broke(storageFailed(failure));
    }

    /** Something that is stored could not be read: see {@code RepairCoordinator#found}. */
    public void unreadable(IOException failure, Runnable again) {
        RaftNode reader = owner;
        if (reader != null) {
            reader.upkeep().found(failure, again);
        }
    }

    /** What a member stops with when its disk has failed. */
    public static StorageFailedException storageFailed(IOException failure) {
        return new StorageFailedException(
                "The member's storage failed, and the member has stopped: " + failure.getMessage()
                        + " See to the disk, then resume it.",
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
