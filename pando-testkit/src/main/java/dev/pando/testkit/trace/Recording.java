package dev.pando.testkit.trace;

import java.util.List;

/**
 * The events of a run that a {@link TraceRecorder} retained.
 *
 * @param events the events, in recording order
 * @param leftOut the number of oldest message events and marks that were discarded because of the recorder's limit
 * @param leftOutBeforeNanos the time from which the recording is complete, or 0 if nothing was discarded
 * @apiNote Application API.
 */
public record Recording(List<TraceEvent> events, long leftOut, long leftOutBeforeNanos) {
    public Recording {
        events = List.copyOf(events);
    }

    /** Replays all events to {@code trace}. */
    public void replay(Trace trace) {
        events.forEach(event -> event.tell(trace));
    }
}
