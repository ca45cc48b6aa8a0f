package dev.pando.service.handlers;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/** The times at which a repeating job runs, in milliseconds since the epoch. Immutable. */
public sealed interface Recurrence {
    /** Returns the <i>mark</i>, the time that a job stores as its last run when it runs or is first declared. */
    long markOf(long timeMs);

    /** Returns when the run after a {@linkplain #markOf mark} is due. That may be in the past. */
    long nextRun(long markMs, long nowMs);

    /** Returns the usual time between two runs. */
    long intervalMs();

    /** Runs at each multiple of an interval since the epoch. */
    record Every(long intervalMs) implements Recurrence {
        @Override
        public long markOf(long timeMs) {
            return timeMs;
        }

        @Override
        public long nextRun(long markMs, long nowMs) {
            return (markMs / intervalMs + 1) * intervalMs;
        }
    }

    /** Runs once a day. A time that a clock change skips moves by the gap's length. A repeated one counts once. */
    record Daily(LocalTime time, ZoneId zone) implements Recurrence {
        @Override
        public long markOf(long timeMs) {
            return runOn(dateOfLastRun(timeMs));
        }

        /** After an outage, the job makes up for its last missed run, unless today's run is nearer. */
        @Override
        public long nextRun(long markMs, long nowMs) {
            long nextMs = runOn(dateOfMark(markMs).plusDays(1));
            if (nextMs > nowMs) {
                return nextMs;
            }
            long missedMs = markOf(nowMs);
            long todaysMs = runOn(dateOf(nowMs));
            return Math.abs(todaysMs - nowMs) < nowMs - missedMs ? todaysMs : missedMs;
        }

        /** The mark may come from a release with another time of day. */
        private LocalDate dateOfMark(long markMs) {
            LocalDate date = dateOfLastRun(markMs);
            return runOn(date) == markMs ? date : dateOf(markMs);
        }

        /** A gap may move a date's run past midnight. */
        private LocalDate dateOfLastRun(long timeMs) {
            LocalDate date = dateOf(timeMs).plusDays(1);
            while (runOn(date) > timeMs) {
                date = date.minusDays(1);
            }
            return date;
        }

        private LocalDate dateOf(long timeMs) {
            return LocalDate.ofInstant(Instant.ofEpochMilli(timeMs), zone);
        }

        private long runOn(LocalDate date) {
            return ZonedDateTime.of(date, time, zone).toInstant().toEpochMilli();
        }

        @Override
        public long intervalMs() {
            return Duration.ofDays(1).toMillis();
        }
    }
}
