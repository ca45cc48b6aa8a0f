package dev.pando.testkit.oracle;

import java.util.Arrays;
import java.util.List;

/**
 * The opening and closing events of each {@link Window} that the {@link Search} has not linearized yet, in order, as a
 * circular doubly linked list. A window is removed and restored in constant time; windows must be restored in reverse
 * order of removal. Event 0 is the sentinel and counts as a closing.
 */
final class Timeline {
    private static final int RING = 0;

    private final int[] next;
    private final int[] previous;

    /** The window of each event. */
    private final int[] windowOf;

    /** The opening event of each window. */
    private final int[] opening;

    /** The closing event of each window, or 0 if it never closes. */
    private final int[] closing;

    /** Creates the timeline of windows that are sorted by opening. */
    Timeline(List<Window> windows) {
        int[] closed = byClosing(windows);
        int events = windows.size() + closed.length;
        next = new int[events + 1];
        previous = new int[events + 1];
        windowOf = new int[events + 1];
        opening = new int[windows.size()];
        closing = new int[windows.size()];
        number(windows, closed);
        for (int event = 0; event <= events; event++) {
            next[event] = event == events ? RING : event + 1;
            previous[event] = event == RING ? events : event - 1;
        }
    }

    private void number(List<Window> windows, int[] closed) {
        int opens = 0;
        int closes = 0;
        for (int event = 1; event < next.length; event++) {
            boolean isOpening = closes == closed.length
                    || (opens < windows.size()
                            && windows.get(opens).opens()
                                    < windows.get(closed[closes]).closes());
            if (isOpening) {
                windowOf[event] = opens;
                opening[opens++] = event;
            } else {
                windowOf[event] = closed[closes];
                closing[closed[closes++]] = event;
            }
        }
    }

    /** Returns the windows that close, sorted by closing. */
    private static int[] byClosing(List<Window> windows) {
        long[] ranks = new long[windows.size()];
        int count = 0;
        for (int window = 0; window < windows.size(); window++) {
            if (windows.get(window).isCertain()) {
                ranks[count++] = ((long) windows.get(window).closes() << 32) | window;
            }
        }
        Arrays.sort(ranks, 0, count);
        int[] closed = new int[count];
        for (int i = 0; i < count; i++) {
            closed[i] = (int) ranks[i];
        }
        return closed;
    }

    int first() {
        return next[RING];
    }

    int after(int event) {
        return next[event];
    }

    boolean isOpening(int event) {
        return event != RING && opening[windowOf[event]] == event;
    }

    int windowOf(int event) {
        return windowOf[event];
    }

    int openingOf(int window) {
        return opening[window];
    }

    boolean isEmpty() {
        return next[RING] == RING;
    }

    /** Removes a window. Its opening keeps a valid next link, so an iteration can continue from it. */
    void lift(int window) {
        if (closing[window] != RING) {
            unlink(closing[window]);
        }
        unlink(opening[window]);
    }

    void putBack(int window) {
        link(opening[window]);
        if (closing[window] != RING) {
            link(closing[window]);
        }
    }

    private void unlink(int event) {
        next[previous[event]] = next[event];
        previous[next[event]] = previous[event];
    }

    private void link(int event) {
        next[previous[event]] = event;
        previous[next[event]] = event;
    }
}
