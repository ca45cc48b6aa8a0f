package dev.pando.testkit.trace;

/**
 * One recorded call to a {@link Trace}. Events are values, so recordings can be compared for equality.
 *
 * @apiNote Application API.
 */
public sealed interface TraceEvent {
    /** Returns the virtual time since the start of the run. */
    long atNanos();

    /** Replays this event to {@code trace}. */
    void tell(Trace trace);

    /**
     * Returns whether the event is needed to display later events correctly, however old it is. Such events are rare:
     * for example, a role holds until the next role, and a partition until it ends.
     */
    default boolean lasts() {
        return true;
    }

    /** A call to {@link Trace#machine}. */
    record Machine(long atNanos, int machine, String name) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.machine(atNanos, machine, name);
        }
    }

    /** A call to {@link Trace#role}. */
    record Role(long atNanos, int machine, String role, long term) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.role(atNanos, machine, role, term);
        }
    }

    /** A call to {@link Trace#sent}. */
    record Sent(long atNanos, long message, int from, int to, String text) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.sent(atNanos, message, from, to, text);
        }

        @Override
        public boolean lasts() {
            return false;
        }
    }

    /** A call to {@link Trace#arrived}. */
    record Arrived(long atNanos, long message) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.arrived(atNanos, message);
        }

        @Override
        public boolean lasts() {
            return false;
        }
    }

    /** A call to {@link Trace#mark}. */
    record Marked(long atNanos, int machine, Trace.Mark mark, String text) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.mark(atNanos, machine, mark, text);
        }

        @Override
        public boolean lasts() {
            return false;
        }
    }

    /** A call to {@link Trace#begin}. */
    record Begun(long atNanos, long span, int machine, String text) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.begin(atNanos, span, machine, text);
        }
    }

    /** A call to {@link Trace#end}. */
    record Ended(long atNanos, long span) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.end(atNanos, span);
        }
    }

    /** A call to {@link Trace#violation}. */
    record Violated(long atNanos, int machine, String text) implements TraceEvent {
        @Override
        public void tell(Trace trace) {
            trace.violation(atNanos, machine, text);
        }
    }
}
