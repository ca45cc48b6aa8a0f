package dev.pando.service.handlers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks when a daily job runs next, around daylight saving changes and after missed runs. A <i>mark</i> is what a job
 * stores about its last run: see {@link Recurrence#markOf}.
 */
final class RecurrenceTest {
    @ParameterizedTest(name = "{4}")
    @CsvSource(textBlock = """
            Europe/Berlin, 09:00, 2026-03-28T08:00:00Z, 2026-03-29T07:00:00Z, a day of 23 hours
            Europe/Berlin, 02:30, 2026-03-28T01:30:00Z, 2026-03-29T01:30:00Z, a skipped time
            Europe/Berlin, 02:30, 2026-03-29T01:30:00Z, 2026-03-30T00:30:00Z, the day after a skipped time
            Europe/Berlin, 02:30, 2026-10-24T00:30:00Z, 2026-10-25T00:30:00Z, the first of a repeated time
            Europe/Berlin, 02:30, 2026-10-25T00:30:00Z, 2026-10-26T01:30:00Z, not the second of a repeated time
            America/Nuuk,  23:30, 2026-03-29T01:30:00Z, 2026-03-30T00:30:00Z, the run after one that was moved
            America/Nuuk,  23:30, 2026-03-29T01:10:00Z, 2026-03-29T01:30:00Z, a time that a gap moves past midnight
            """)
    void dailyJobRunsOnceOnEachDate(ZoneId zone, LocalTime time, Instant after, Instant expected, String name) {
        Recurrence daily = new Recurrence.Daily(time, zone);

        long nextMs = daily.nextRun(daily.markOf(after.toEpochMilli()), after.toEpochMilli());

        assertThat(Instant.ofEpochMilli(nextMs)).as(name).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(textBlock = """
            09:00, 2026-02-05T08:50:00Z, 2026-02-05T09:00:00Z, today's run is nearer
            09:00, 2026-02-05T23:00:00Z, 2026-02-05T09:00:00Z, today's run was missed
            23:00, 2026-02-05T02:00:00Z, 2026-02-04T23:00:00Z, yesterday's run is nearer
            """)
    void dailyJobMakesUpForItsLastMissedRunUnlessTodaysIsNearer(
            LocalTime time, Instant now, Instant expected, String name) {
        Recurrence daily = new Recurrence.Daily(time, ZoneId.of("UTC"));
        long lastMs = daily.markOf(Instant.parse("2026-02-01T12:00:00Z").toEpochMilli());

        assertThat(Instant.ofEpochMilli(daily.nextRun(lastMs, now.toEpochMilli())))
                .as(name)
                .isEqualTo(expected);
    }
}
