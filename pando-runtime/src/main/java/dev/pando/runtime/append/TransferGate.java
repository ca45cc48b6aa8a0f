package dev.pando.runtime.append;

import java.util.ArrayList;
import java.util.List;

/**
 * Delays a leadership transfer until the leader's <em>side tasks</em>, such as an outbox's deliveries, have ended and
 * their results are in the log. The next leader then neither overlaps nor repeats a delivery. The wait is limited,
 * because a delivery may hang. Runs on the node's loop.
 */
final class TransferGate {
    private final EffectSource source;
    private final int maxTicks;
    private final List<Runnable> transfers = new ArrayList<>();
    private int ticksLeft;
    private boolean isClosing;

    TransferGate(EffectSource source, int maxTicks) {
        this.source = source;
        this.maxTicks = maxTicks;
    }

    boolean isWaiting() {
        return !transfers.isEmpty();
    }

    /**
     * Starts a transfer at once if this leadership has had no side task. Otherwise the transfer waits for
     * {@link #openIfSettled}, even if no task is running, because a batch in flight may still hold a task's results.
     */
    void add(Runnable transfer) {
        if (!isWaiting()) {
            ticksLeft = maxTicks;
        }
        transfers.add(transfer);
        boolean _ = source.windDownSideTasks();
        if (!source.hasHadSideTasks()) {
            open();
        }
    }

    /** Called when the member is about to close. */
    void keepSideTasksEnded() {
        isClosing = true;
    }

    /**
     * Called while no batch is in flight, so that the results of the settled tasks are in the log. A transfer sends them
     * to the next leader, but a member that closes without one must wait for their commit.
     */
    void openIfSettled(boolean areResultsCommitted) {
        if (!isWaiting() || (isClosing && !areResultsCommitted)) {
            return;
        }
        boolean areSettled = source.windDownSideTasks();
        if (areSettled) {
            open();
        }
    }

    void tick() {
        ticksLeft = Math.max(0, ticksLeft - 1);
        if (isWaiting() && ticksLeft == 0) {
            open();
        }
    }

    /** No batch runs during a transfer, so no side task can start unless the transfer fails. */
    private void open() {
        List<Runnable> ready = List.copyOf(transfers);
        transfers.clear();
        if (!isClosing) {
            source.resumeSideTasks();
        }
        ready.forEach(Runnable::run);
    }

    /** Drops the transfers, because the leadership has ended. */
    void clear() {
        transfers.clear();
        isClosing = false;
    }
}
