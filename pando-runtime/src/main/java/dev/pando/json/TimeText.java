package dev.pando.json;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.function.Function;

/**
 * The JSON form of a {@code java.time} type: the ISO 8601 text of its {@code toString}, as a value and as a map key.
 * Jackson's own form depends on its line, its modules and its settings, and drops time zones by default. This form is
 * stored in logs, so it never changes.
 */
record TimeText<T>(Class<T> type, Function<String, T> parser) {
    static final List<TimeText<?>> ALL = List.of(
            new TimeText<>(Duration.class, Duration::parse),
            new TimeText<>(Instant.class, Instant::parse),
            new TimeText<>(LocalDate.class, LocalDate::parse),
            new TimeText<>(LocalDateTime.class, LocalDateTime::parse),
            new TimeText<>(LocalTime.class, LocalTime::parse),
            new TimeText<>(MonthDay.class, MonthDay::parse),
            new TimeText<>(OffsetDateTime.class, OffsetDateTime::parse),
            new TimeText<>(OffsetTime.class, OffsetTime::parse),
            new TimeText<>(Period.class, Period::parse),
            new TimeText<>(Year.class, text -> Year.of(Integer.parseInt(text))),
            new TimeText<>(YearMonth.class, TimeText::parseYearMonth),
            new TimeText<>(ZonedDateTime.class, ZonedDateTime::parse),
            new TimeText<>(ZoneId.class, ZoneId::of),
            new TimeText<>(ZoneOffset.class, ZoneOffset::of));

    /** {@link YearMonth#parse} rejects what {@code toString} writes for a year of more than four digits. */
    private static YearMonth parseYearMonth(String text) {
        int dash = text.lastIndexOf('-');
        return YearMonth.of(Integer.parseInt(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1)));
    }

    /** Returns the error message for a JSON value that is not a string. */
    String notText() {
        return "A " + type.getName() + " must be ISO 8601 text. To read numbers or arrays, pass the codec a mapper like"
                + " the one that wrote them.";
    }

    /** @throws IllegalArgumentException if the text is not of this form */
    T parse(String text) {
        try {
            return parser.apply(text);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("'" + text + "' is not the ISO 8601 text of a " + type.getName(), e);
        }
    }
}
