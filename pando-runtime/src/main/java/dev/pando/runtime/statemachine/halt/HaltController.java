package dev.pando.runtime.statemachine.halt;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.internal.format.Remedy;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.IncarnationListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.storage.snapshot.Runs;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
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
    private static final long NOT_REPLACED = Long.MAX_VALUE;

    private final NodeContext node;
    private final NodeMonitor monitor;

    /** At most one halt per state machine, sorted by index. Replaced on each change. */
    private volatile List<Halt> halts = List.of();

    /** The divergences that become halts once they are on disk. Used on the state machine loop. */
    private int recordings;

    /** For each state machine, the last {@link Halt.Reason#MISMATCH} whose back-off has ended. */
    private final Map<Integer, Halt> allowedRepairs = new ConcurrentHashMap<>();

    private final AppliedHistory history;

    /** The index up to which an operator has had the state replaced; {@link #NOT_REPLACED} after a divergence. */
    private long replacedIndex = NOT_REPLACED;

    public HaltController(NodeContext node, NodeMonitor monitor, AppliedHistory history) {
        this.history = history;
        this.node = node;
        this.monitor = monitor;
    }

    public List<Halt> all() {
        return halts;
    }

    public boolean isEmpty() {
        return halts.isEmpty();
    }

    /** Returns a state machine's halt, or null if it is running. */
    public @Nullable Halt of(int machine) {
        List<Halt> current = halts;
        for (int i = 0; i < current.size(); i++) {
            if (current.get(i).machine() == machine) {
                return current.get(i);
            }
        }
        return null;
    }

    /** Records and reports a halt. It replaces an earlier halt of the state machine, unless that awaits a snapshot. */
    public void add(Halt halt) {
        Halt earlier = of(halt.machine());
        if (earlier != null && earlier.awaitsSnapshot()) {
            return;
        }
        halts = Stream.concat(halts.stream().filter(other -> other.machine() != halt.machine()), Stream.of(halt))
                .sorted(Comparator.comparingLong(Halt::index))
                .toList();
        node.loop().execute(() -> {
            if (node.isStopped()) {
                return; // the shutdown may have interrupted the call
            }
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
    public boolean isAnyStateWrong() {
        return halts.stream().anyMatch(Halt::awaitsSnapshot);
    }

    /** Notes that an operator wants the state up to an index replaced, so that a later snapshot ends a divergence. */
    public void allowReplacement(long index) {
        replacedIndex = index;
    }

    /** Returns whether a snapshot is one that an operator has asked for, or a later one. */
    public boolean isReplacedBy(long snapshotIndex) {
        return snapshotIndex > replacedIndex;
    }

    /** Returns the index of each halt that a divergence has caused, by the id of its state machine. */
    public Map<Integer, Long> divergences() {
        if (halts.isEmpty()) {
            return Map.of();
        }
        return halts.stream()
                .filter(halt -> halt.reason() == Halt.Reason.DIVERGED)
                .collect(Collectors.toMap(Halt::machine, Halt::index));
    }

    /** Returns the lowest index of a snapshot that repairs every wrong state; 0 if no repair is due. */
    public long neededSnapshotIndex() {
        if (halts.isEmpty()) {
            return 0;
        }
        return halts.stream()
                .filter(halt -> halt.isRepairDue() || isRepairAllowed(halt))
                .mapToLong(Halt::minSnapshotIndex)
                .max()
                .orElse(0);
    }

    /** Lets another member's snapshot end a {@link Halt.Reason#MISMATCH}. */
    public void allowRepair(Halt mismatch) {
        allowedRepairs.put(mismatch.machine(), mismatch);
    }

    public boolean isRepairAllowed(Halt halt) {
        return halt.equals(allowedRepairs.get(halt.machine()));
    }

    public void beginRecording() {
        replacedIndex = NOT_REPLACED;
        recordings++;
    }

    public void endRecording() {
        recordings--;
    }

    /** Returns whether a divergence is being written to disk. Commands, reads and snapshots wait meanwhile. */
    public boolean isRecording() {
        return recordings > 0;
    }

    public void reportRepair(String detail) {
        node.loop().execute(() -> monitor.repaired(detail));
    }

    /** Ends the halts that match, and returns them. */
    public List<Halt> end(Predicate<Halt> which) {
        List<Halt> ended = halts.stream().filter(which).toList();
        if (!ended.isEmpty()) {
            halts = halts.stream().filter(which.negate()).toList();
        }
        return ended;
    }

    /** Notes that an instance of a state machine has applied an entry. */
    public void applied(int machine, long index) {
        history.add(machine, index);
    }

    public Runs runs() {
        return history.runs();
    }

    /** Returns the listener for other members' incarnations, which is called on the node's event loop. */
    public IncarnationListener runObserver(EventLoop machineLoop) {
        return (member, run) -> {
            if (!node.isStopped()) {
                long lastIndex = node.core().lastIndex();
                machineLoop.execute(() -> history.sawRun(member, run, lastIndex));
            }
        };
    }

    /** Must succeed before a state machine applies entries up to an index. */
    public void beforeApplying(int machine, long index) throws IOException {
        history.beforeApplying(machine, index);
    }

    /** Notes that a halted state machine has not applied an entry. */
    public void passedOver(Halt halt) {
        history.halted(halt.machine(), halt.index());
    }

    /** Returns, by id, the index up to which an earlier process may have applied each halted state machine's entries. */
    public Map<Integer, Long> inDoubtByHalted() {
        if (halts.isEmpty()) {
            return Map.of();
        }
        Map<Integer, Long> limits = new TreeMap<>();
        for (Halt halt : halts) {
            boolean isAtOtherEntry = halt.endsOnRequest() && !halt.isFailureAtEntry(); // a raw entry or a request
            long limit = history.earlierLimitOf(halt.machine());
            if (!isAtOtherEntry && limit >= halt.stopIndex()) {
                limits.put(halt.machine(), limit);
            }
        }
        return limits;
    }

    /** Returns, by id, the index up to which each halted state machine's entries have taken effect on this member. */
    public Map<Integer, Long> appliedByHalted(long snapshotIndex) {
        if (halts.isEmpty()) {
            return Map.of();
        }
        Map<Integer, Long> applied = new TreeMap<>();
        for (Halt halt : halts) {
            long inEarlierRuns = Math.max(snapshotIndex, halt.reason() == Halt.Reason.DIVERGED ? halt.index() : 0);
            applied.put(halt.machine(), Math.max(inEarlierRuns, history.highestOf(halt.machine())));
        }
        return applied;
    }

    /** Returns the halt that the entry at an index has caused, or null if there is none. */
    public @Nullable Halt causedBy(long index) {
        return halts.stream()
                .filter(halt -> halt.index() == index && halt.endsOnRequest())
                .findFirst()
                .orElse(null);
    }

    /** Returns why a skip or postponement would not end a halt at an index, or null if it would. */
    public @Nullable String whyUseless(Remedy remedy, long index) {
        Halt caused = causedBy(index);
        if (caused != null && caused.reason() == Halt.Reason.MIGRATION) {
            return "a migration has failed there, and would fail again at the next command. " + Halt.CORRECT_MIGRATION;
        }
        if (caused != null && caused.reason() == Halt.Reason.DEADLINE) {
            return remedy == Remedy.POSTPONE_DEADLINE
                    ? null
                    : "a deadline has failed there, and would fail again at the next entry. Deploy a fix, or postpone"
                            + " the deadline with postponeDeadline() (pando postpone-deadline).";
        }
        if (caused != null) {
            return remedy == Remedy.SKIP ? null : "the halt is not caused by a deadline. " + caused.message();
        }
        List<Halt> current = halts;
        for (Halt halt : current) {
            if (halt.index() == index) {
                return "the halt is not caused by that entry. " + halt.message();
            }
        }
        return current.isEmpty()
                ? "this member's state machines are not halted."
                : current.stream()
                        .map(halt -> Long.toString(halt.index()))
                        .distinct()
                        .collect(Collectors.joining(", ", "this member's state machines are halted at ", "."));
    }
}
