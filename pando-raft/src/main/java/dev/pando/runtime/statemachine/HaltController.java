package dev.pando.runtime.statemachine;

import dev.pando.core.membership.CatalogEntry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.NodeMonitor;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which state machines are halted, and reports each halt. A halt ends when an operator skips its entry, a
 * snapshot replaces the state, or its state machine is retired. The state machine loop changes the halts; any thread may
 * read them.
 */
public final class HaltController {
    private final NodeContext node;
    private final NodeMonitor monitor;

    /** At most one halt per state machine, sorted by index. Replaced on each change. */
    private volatile List<Halt> halts = List.of();

    /** The divergences that become halts once they are on disk. Used on the state machine loop. */
    private int recordings;

    private final RepairBackoff backoff = new RepairBackoff();

    /** The time from which a wrong state may be replaced. */
    private volatile long repairAtNanos;

    HaltController(NodeContext node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
        this.repairAtNanos = node.loop().nanoTime();
    }

    List<Halt> all() {
        return halts;
    }

    boolean isEmpty() {
        return halts.isEmpty();
    }

    /** Returns a state machine's halt, or null if it is running. */
    @Nullable Halt of(int machine) {
        List<Halt> current = halts;
        for (int i = 0; i < current.size(); i++) {
            if (current.get(i).machine() == machine) {
                return current.get(i);
            }
        }
        return null;
    }

    /** Records and reports a halt. It replaces an earlier halt of the same state machine, except a divergence. */
    void add(Halt halt) {
        Halt earlier = of(halt.machine());
        if (earlier != null && earlier.reason() == Halt.Reason.DIVERGED) {
            return;
        }
        halts = Stream.concat(halts.stream().filter(other -> other.machine() != halt.machine()), Stream.of(halt))
                .sorted(Comparator.comparingLong(Halt::index))
                .toList();
        node.loop().execute(() -> {
            // A member that no longer registers a retired state machine passes its commands in every replay.
            if (node.configuration()
                    .machine(halt.name())
                    .filter(CatalogEntry::isRetired)
                    .isEmpty()) {
                monitor.failed(halt.message(), halt.cause());
            }
        });
    }

    /** Returns whether the state of a state machine, and so perhaps the snapshot, is known to be wrong. */
    boolean isAnyStateWrong() {
        return halts.stream().anyMatch(Halt::awaitsSnapshot);
    }

    void delayRepair() {
        long now = node.loop().nanoTime();
        repairAtNanos = now + backoff.nextDelayNanos(now);
    }

    /** Returns the lowest index of a snapshot that repairs every wrong state; 0 if no repair is due. */
    long neededSnapshotIndex() {
        if (halts.isEmpty() || node.loop().nanoTime() - repairAtNanos < 0) {
            return 0;
        }
        return halts.stream()
                .filter(Halt::awaitsSnapshot)
                .mapToLong(Halt::minSnapshotIndex)
                .max()
                .orElse(0);
    }

    void beginRecording() {
        recordings++;
    }

    void endRecording() {
        recordings--;
    }

    /** Returns whether a divergence is being written to disk. Commands, reads and snapshots wait meanwhile. */
    boolean isRecording() {
        return recordings > 0;
    }

    /** Ends the halts that match, and returns them. */
    List<Halt> end(Predicate<Halt> which) {
        List<Halt> ended = halts.stream().filter(which).toList();
        if (!ended.isEmpty()) {
            halts = halts.stream().filter(which.negate()).toList();
        }
        return ended;
    }

    /** Returns why the entry at an index cannot be skipped through this member, or null if it can. */
    public @Nullable String whyNotSkippable(long index) {
        List<Halt> current = halts;
        List<Halt> there =
                current.stream().filter(halt -> halt.index() == index).toList();
        if (there.stream().anyMatch(Halt::isSkippable)) {
            return null;
        }
        if (!there.isEmpty()) {
            return "the halt is not caused by that entry. " + there.get(0).message();
        }
        return current.isEmpty()
                ? "this member's state machines are not halted."
                : current.stream()
                        .map(halt -> Long.toString(halt.index()))
                        .distinct()
                        .collect(Collectors.joining(", ", "this member's state machines are halted at ", "."));
    }
}
