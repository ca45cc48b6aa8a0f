package dev.pando.testkit.oracle;

import dev.pando.testkit.oracle.Operation.CompareAndSet;
import dev.pando.testkit.oracle.Verdict.Answer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of the calls on one key that explains all results and respects each call's {@link Window}, the
 * interval in which it must take effect. This is Wing and Gong's depth-first search with Lowe's memoization of visited
 * configurations. Single use.
 *
 * <p>A call may be placed next if no unplaced window closes before its own opens. The search therefore tries only the
 * openings before the first closing. Reaching a closing is a dead end, because that call had to be placed earlier.
 */
final class Search<S> {
    private static final int NOTHING = -1;

    private final Model<S> model;
    private final List<Window> windows;
    private final int limit;
    private final Timeline timeline;
    private final LinearizedSet placed;

    /** The visited configurations. Stays empty if the search is greedy. */
    private final Set<SearchConfiguration<S>> known = new HashSet<>();

    /**
     * Whether each result depends only on the call that it follows and is placed with. If so, it is always safe to
     * place a call and its followers as soon as they fit: they are also adjacent in any order that has them later, and
     * can be moved here. The search then never backtracks past them.
     */
    private final boolean isGreedy;

    /** The windows placed so far, in order. The first {@code depth} elements are valid. */
    private final int[] path;

    private int depth;

    /** The state before each placed window that is not read-only. */
    private final List<S> earlier = new ArrayList<>();

    private S state;

    /** The number of windows that must still be placed. The other remaining windows are optional. */
    private int certain;

    /** The number of configurations visited. Only increases. */
    private int visited;

    /** Creates a search over windows that are sorted by opening. */
    Search(Model<S> model, List<Window> windows, int limit) {
        this.model = model;
        this.windows = windows;
        this.limit = limit;
        timeline = new Timeline(windows);
        placed = new LinearizedSet(windows.size());
        isGreedy = windows.stream().allMatch(window -> isReadOnly(window) || window.followers() != Window.ANY);
        path = new int[windows.size()];
        state = model.initial();
        certain = (int) windows.stream().filter(Window::isCertain).count();
    }

    Answer run() {
        placeReads();
        placeFirst();
        int event = timeline.first();
        while (certain > 0) {
            if (!timeline.isOpening(event)) {
                int undone = isGreedy ? NOTHING : stepBack();
                if (undone == NOTHING) {
                    return Answer.VIOLATION;
                }
                event = timeline.after(timeline.openingOf(undone));
            } else if (stepTo(timeline.windowOf(event))) {
                if (known.size() > limit) {
                    return Answer.UNDECIDED;
                }
                event = timeline.first();
            } else {
                event = timeline.after(event);
            }
        }
        return Answer.OK;
    }

    /**
     * Places all read-only calls that fit now. No alternative needs trying: they do not change the state, so any valid
     * order that has one of them later stays valid with it here.
     */
    private void placeReads() {
        for (int event = timeline.first(); timeline.isOpening(event); event = timeline.after(event)) {
            int window = timeline.windowOf(event);
            if (isReadOnly(windows.get(window)) && stateAfter(window) != null) {
                place(window);
            }
        }
    }

    /** In a greedy search, places the followers of the initial state first. If they do not fit now, they never will. */
    private void placeFirst() {
        int follower = isGreedy ? follower() : NOTHING;
        if (follower != NOTHING) {
            stepTo(follower);
        }
    }

    /** Places a modifying call and its followers, if they fit and lead to an unvisited configuration. */
    private boolean stepTo(int window) {
        int from = depth;
        int next = window;
        while (next != NOTHING && change(next)) {
            int changed = depth;
            placeReads();
            int missing = windows.get(next).followers() - (depth - changed);
            if (missing <= 0) {
                visited++;
                return true;
            }
            // No more reads fit, so the missing follower can only be a compare-and-set.
            next = missing == 1 ? follower() : NOTHING;
            visited += next == NOTHING ? 0 : 1;
        }
        while (depth > from) {
            stepBack();
        }
        return false;
    }

    /** Returns a compare-and-set that fits now and changes the state, or {@link #NOTHING}. */
    private int follower() {
        for (int event = timeline.first(); timeline.isOpening(event); event = timeline.after(event)) {
            int window = timeline.windowOf(event);
            Call call = windows.get(window).call();
            if (call.operation() instanceof CompareAndSet && !call.isReadOnly() && stateAfter(window) != null) {
                return window;
            }
        }
        return NOTHING;
    }

    /** Places the window if it is not read-only, fits, and leads to an unvisited configuration. */
    private boolean change(int window) {
        S after = isReadOnly(windows.get(window)) ? null : stateAfter(window);
        if (after == null) {
            return false;
        }
        place(window);
        if (!isGreedy && !known.add(placed.with(after, firstMissing()))) {
            takeBack();
            return false;
        }
        earlier.add(state);
        state = after;
        return true;
    }

    private int firstMissing() {
        return timeline.isEmpty() ? windows.size() : timeline.windowOf(timeline.first());
    }

    /** Undoes the last modifying call and the reads after it. Returns its window, or {@link #NOTHING}. */
    private int stepBack() {
        while (depth > 0) {
            int window = takeBack();
            if (!isReadOnly(windows.get(window))) {
                state = earlier.remove(earlier.size() - 1);
                return window;
            }
        }
        return NOTHING;
    }

    private void place(int window) {
        timeline.lift(window);
        placed.add(window);
        path[depth++] = window;
        certain -= windows.get(window).isCertain() ? 1 : 0;
    }

    private int takeBack() {
        int window = path[--depth];
        timeline.putBack(window);
        placed.remove(window);
        certain += windows.get(window).isCertain() ? 1 : 0;
        return window;
    }

    private @Nullable S stateAfter(int window) {
        Call call = windows.get(window).call();
        return model.step(state, call.operation(), call.result());
    }

    private static boolean isReadOnly(Window window) {
        return window.call().isReadOnly();
    }

    int visited() {
        return visited;
    }

    /** After {@link Answer#OK}, returns the calls in a valid order. */
    List<Call> order() {
        List<Call> order = new ArrayList<>(depth);
        for (int i = 0; i < depth; i++) {
            order.add(windows.get(path[i]).call());
        }
        return order;
    }

    /** After {@link Answer#OK}, returns the final state. */
    S state() {
        return state;
    }
}
