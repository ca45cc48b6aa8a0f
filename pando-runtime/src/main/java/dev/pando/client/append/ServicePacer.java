package dev.pando.client.append;

import dev.pando.RaftException;
import dev.pando.internal.command.CallShedder;
import dev.pando.internal.command.InflightWindow;
import dev.pando.internal.command.OverloadRule;
import dev.pando.internal.command.PacedWindow;
import dev.pando.internal.loop.EventLoop;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Limits a client's service commands in flight with a {@link PacedWindow}, while the client may hold a lock or the
 * leader is overloaded. It covers all services, as a client cannot tell the transactional ones. Runs on its loop.
 */
final class ServicePacer {
    private final EventLoop loop;
    private final InflightWindow<ClientAppend> window;
    private final PacedWindow pace;
    private final CallShedder<ClientAppend> shedder;

    /** Whether the client has used a state machine other than a service. */
    private boolean mayHoldLock;

    /** The shortest time in which a service's command has completed. */
    private long quickestNanos = Long.MAX_VALUE;

    ServicePacer(
            EventLoop loop,
            InflightWindow<ClientAppend> window,
            int maxInFlight,
            CallShedder.Sender<ClientAppend> sender) {
        this.loop = loop;
        this.window = window;
        this.pace = new PacedWindow(maxInFlight);
        this.shedder = new CallShedder<>(loop, window, pace, sender);
    }

    /** See {@link CallShedder#start}. Called on the caller's thread. */
    void startCall(ClientAppend append, long timeoutNanos) {
        shedder.start(append, timeoutNanos);
    }

    void queued(ClientAppend append) {
        if (isForService(append)) {
            shedder.queued();
        } else if (!mayHoldLock) {
            mayHoldLock = true;
            pace.protectLocks();
        }
    }

    /** @param next the next queued append, or null if there is none */
    boolean admits(@Nullable ClientAppend next) {
        if (!isForService(next)) {
            return true;
        }
        boolean isWithinPace = pace.admits(window.size(), loop.nanoTime());
        if (isWithinPace) {
            return true;
        }
        return !mayHoldLock && !shedder.isOverloaded();
    }

    /** Returns whether the client may hold a lock, and its oldest append in flight is a service's command. */
    boolean mayHoldUpLock() {
        return mayHoldLock && !window.isEmpty() && isForService(window.get(window.first()));
    }

    /** @param failure why the append was not done, or null if it was */
    void completed(ClientAppend command, @Nullable RaftException failure) {
        if (!isForService(command)) {
            return;
        }
        long nowNanos = loop.nanoTime();
        if (failure != null) {
            if (OverloadRule.LATE.equals(failure.getMessage())) {
                shedder.rejectedByLeader(command);
            }
            return; // the command has not run, so it says nothing about the service's rate
        }
        pace.completed(nowNanos);
        shedder.completed(1);
        if (!mayHoldLock) {
            quickestNanos = Math.min(
                    quickestNanos, Objects.requireNonNull(command.times()).waitedNanos(nowNanos));
            pace.allowLatency(quickestNanos);
        }
    }

    private static boolean isForService(@Nullable ClientAppend append) {
        return append != null && append.times() != null;
    }
}
