package dev.pando.testkit.trace;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Records trace events in bounded memory. A violation ends its run, so the latest events are the ones that explain it.
 * Beyond the limit, the oldest messages and instantaneous events (marks) are discarded, while machines, role changes
 * and events with a duration (spans) are kept. Use it only on the thread that runs the simulation.
 *
 * @apiNote Application API.
 */
public final class TraceRecorder implements Trace {
    /** Holds about 200,000 messages in about 50 MB. A minute of virtual time produces a quarter of that. */
    public static final int DEFAULT_LIMIT = 400_000;

    private final int limit;

    /** The lasting events that are older than the first event in {@link #latest}. */
    private final List<TraceEvent> lasting = new ArrayList<>();

    /** The most recent events, at most {@link #limit}. */
    private final Deque<TraceEvent> latest = new ArrayDeque<>();

    private long lastNanos;
    private long leftOut;
    private long leftOutBeforeNanos;

    public TraceRecorder() {
        this(DEFAULT_LIMIT);
    }

    /** Creates a recorder that keeps the latest {@code limit} events, and the older events needed to interpret them. */
    public TraceRecorder(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("The recorder's limit must be at least 1 event, but was " + limit + ".");
        }
        this.limit = limit;
    }

    /** Returns the events recorded so far. */
    public Recording recording() {
        List<TraceEvent> events = new ArrayList<>(lasting.size() + latest.size());
        events.addAll(lasting);
        events.addAll(latest);
        return new Recording(events, leftOut, leftOutBeforeNanos);
    }

    @Override
    public void machine(long atNanos, int machine, String name) {
        add(new TraceEvent.Machine(atNanos, machine, name));
    }

    @Override
    public void role(long atNanos, int machine, String role, long term) {
        add(new TraceEvent.Role(atNanos, machine, role, term));
    }

    @Override
    public void sent(long atNanos, long message, int from, int to, String text) {
        add(new TraceEvent.Sent(atNanos, message, from, to, text));
    }

    @Override
    public void arrived(long atNanos, long message) {
        add(new TraceEvent.Arrived(atNanos, message));
    }

    @Override
    public void mark(long atNanos, int machine, Mark mark, String text) {
        add(new TraceEvent.Marked(atNanos, machine, mark, text));
    }

    @Override
    public void begin(long atNanos, long span, int machine, String text) {
        add(new TraceEvent.Begun(atNanos, span, machine, text));
    }

    @Override
    public void end(long atNanos, long span) {
        add(new TraceEvent.Ended(atNanos, span));
    }

    @Override
    public void violation(long atNanos, int machine, String text) {
        add(new TraceEvent.Violated(atNanos, machine, text));
    }

    private void add(TraceEvent event) {
        if (event.atNanos() < lastNanos) {
            throw new IllegalArgumentException("Time goes backwards, from " + lastNanos + " ns to " + event + ".");
        }
        lastNanos = event.atNanos();
        latest.addLast(event);
        if (latest.size() > limit) {
            evictOldest();
        }
    }

    private void evictOldest() {
        TraceEvent oldest = latest.removeFirst();
        if (oldest.lasts()) {
            lasting.add(oldest);
        } else {
            leftOut++;
            leftOutBeforeNanos = latest.getFirst().atNanos();
        }
    }
}
