package dev.pando.testkit.trace;

/**
 * Receives all events of a simulation run in time order. Machines (simulated hosts) are numbered from 0. Times are
 * virtual, in nanoseconds since the start of the run.
 *
 * @apiNote Application API.
 */
public interface Trace {
    /** A trace that ignores all events. */
    Trace NONE = new Trace() {};

    /** The kinds of instantaneous event. */
    enum Mark {
        CRASH,
        START,
        STOP,
        SYNC,
        COMMIT,
        FAULT,
        CLIENT,
        MEMBERSHIP,
        SITUATION
    }

    /** Reports that a machine was added. */
    default void machine(long atNanos, int machine, String name) {}

    /**
     * Reports a member's new role.
     *
     * @param role {@code leader}, {@code candidate}, {@code pre-candidate}, {@code follower}, {@code learner}, or
     *     {@code down}
     */
    default void role(long atNanos, int machine, String role, long term) {}

    /**
     * Reports that a message was sent.
     *
     * @param message the message's number, which is passed to {@link #arrived} on delivery. A message that never
     *     arrives was lost
     */
    default void sent(long atNanos, long message, int from, int to, String text) {}

    /** Reports that a message arrived. Called twice for a duplicated message. */
    default void arrived(long atNanos, long message) {}

    /**
     * Reports an instantaneous event.
     *
     * @param machine the affected machine, or -1 for the whole cluster
     */
    default void mark(long atNanos, int machine, Mark mark, String text) {}

    /**
     * Reports the start of a span, such as a partition, a pause or a slow disk.
     *
     * @param span the span's number, which is passed to {@link #end} when it ends
     * @param machine the affected machine, or -1 for the whole cluster
     */
    default void begin(long atNanos, long span, int machine, String text) {}

    /** Reports the end of a span. */
    default void end(long atNanos, long span) {}

    /** Reports a violation. This is the last event of the run. */
    default void violation(long atNanos, int machine, String text) {}
}
