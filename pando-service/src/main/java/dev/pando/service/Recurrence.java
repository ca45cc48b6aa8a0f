package dev.pando.service;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/** The times at which a repeating job runs, in milliseconds since the epoch. Immutable. */
sealed interface Recurrence {
    /** Returns the first run after a time. */
    long firstAfter(long timeMs);

    /** Returns the usual time between two runs. */
    long intervalMs();

    /** Each multiple of an interval. */
    record Every(long intervalMs) implements Recurrence {
        @Override
        public long firstAfter(long timeMs) {
            return (timeMs / intervalMs + 1) * intervalMs;
        }
    }

    /** Once on each date. A time that the zone skips moves by the length of the gap, and a repeated one counts once. */
    record Daily(LocalTime time, ZoneId zone) implements Recurrence {
        @Override
        public long firstAfter(long timeMs) {
            // A gap may have moved the previous date's run past midnight.
            LocalDate date =
                    LocalDate.ofInstant(Instant.ofEpochMilli(timeMs), zone).minusDays(1);
            while (runOn(date) <= timeMs) {
                date = date.plusDays(1);
            }
            return runOn(date);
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
