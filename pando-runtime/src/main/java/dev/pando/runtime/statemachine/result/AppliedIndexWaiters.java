package dev.pando.runtime.statemachine.result;

import dev.pando.RaftException;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs callbacks once the state machines have applied a given index. Runs on the state machine loop. */
public final class AppliedIndexWaiters {
    private final HostedMachines machines;

    /** Waiters, keyed by the index that must be applied before they run. */
    private final TreeMap<Long, List<Waiter>> waiting = new TreeMap<>();

    private volatile long highestApplied;

    private record Waiter(Runnable onApplied, Consumer<RaftException> onFailure) {}

    public AppliedIndexWaiters(HostedMachines machines) {
        this.machines = machines;
    }

    /** The last index that was applied, or passed over for a halted state machine. Called by any thread. */
    public long highestApplied() {
        return highestApplied;
    }

    public void setHighestApplied(long index) {
        highestApplied = index;
    }

    /** Runs {@code onApplied} as soon as the index is applied, which may be at once. */
    public void await(long index, Runnable onApplied, Consumer<RaftException> onFailure) {
        if (isApplied(index)) {
            onApplied.run();
        } else {
            waiting.computeIfAbsent(index, i -> new ArrayList<>()).add(new Waiter(onApplied, onFailure));
        }
    }

    public boolean isApplied(long index) {
        AppliedState state = machines.state();
        return state != null && state.index() >= index && machines.isCaughtUp();
    }

    public void completeUpTo(long index) {
        if (!waiting.isEmpty()) {
            drain(waiting.headMap(index, true))
                    .forEach(waiter -> waiter.onApplied().run());
        }
    }

    public void failAll(RaftException failure) {
        drain(waiting).forEach(waiter -> waiter.onFailure().accept(failure));
    }

    private static List<Waiter> drain(Map<Long, List<Waiter>> range) {
        List<Waiter> waiters = new ArrayList<>();
        range.values().forEach(waiters::addAll);
        range.clear();
        return waiters;
    }
}
