package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.SqlFunction;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the most common calls of SQLite's time functions in Java, with SQLite's exact results. A call of SQLite's
 * own function on a second connection takes several times as long. Stateless.
 */
final class CommonDates {
    /** The functions that need only a time value. */
    static final List<String> OF_ONE_VALUE = List.of("date", "time", "datetime", "julianday", "unixepoch");

    private static final long UNKNOWN = Long.MIN_VALUE;
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final long JULIAN_EPOCH_MS = 210_866_760_000_000L;

    /** The years 1000 to 9999, which have four digits. */
    private static final long MIN_MS = LocalDate.of(1000, 1, 1).toEpochDay() * DAY_MS;

    private static final long END_MS = LocalDate.of(10_000, 1, 1).toEpochDay() * DAY_MS;

    // Where each field starts in 2001-02-03 04:05:06.789. A separator precedes each but the year.
    private static final int YEAR = 0;
    private static final int MONTH = 5;
    private static final int DAY = 8;
    private static final int HOUR = 11;
    private static final int MINUTE = 14;
    private static final int SECOND = 17;
    private static final int MILLIS = 20;

    private static final int DATE_LENGTH = "2001-02-03".length();
    private static final int SECONDS_LENGTH = "2001-02-03 04:05:06".length();
    private static final int MILLIS_LENGTH = "2001-02-03 04:05:06.789".length();

    private static final int DAYS_OF_EVERY_MONTH = 28;
    private static final int NOT_A_NUMBER = -1;
    private static final int MAX_AMOUNT_DIGITS = 6;

    /** The bounds of each character in a result of {@code datetime}. */
    private static final byte[] LOWEST = "1000-00-00 00:00:00".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] HIGHEST = "9999-19-39 29:59:59".getBytes(StandardCharsets.US_ASCII);

    private CommonDates() {}

    /** Like {@link #call(String, Object[])}, for one time value in text. */
    static @Nullable Object call(String function, byte[] value) {
        if (function.equals("datetime") && isNormal(value)) {
            return new String(value, StandardCharsets.ISO_8859_1);
        }
        long timeMs = parse(value);
        return isInRange(timeMs) ? resultOf(function, timeMs) : null;
    }

    /**
     * Returns the result of a call, or null if SQLite must compute it.
     *
     * @param arguments each a {@code Long}, or a text as a {@code byte[]}
     */
    static @Nullable Object call(String function, Object[] arguments) {
        int position = SqlFunction.firstTimeOf(function);
        long timeMs = position < arguments.length ? timeOf(arguments, position) : UNKNOWN;
        if (timeMs == UNKNOWN) {
            return null;
        }
        return position == 0 ? resultOf(function, timeMs) : format(textOf(arguments[0]), timeMs);
    }

    /** Returns true only if {@code datetime} would not change the text. For speed, false for days after the 28th. */
    private static boolean isNormal(byte[] text) {
        if (text.length != LOWEST.length) {
            return false;
        }
        int outOfRange = 0;
        for (int i = 0; i < LOWEST.length; i++) {
            outOfRange |= (text[i] - LOWEST[i]) | (HIGHEST[i] - text[i]);
        }
        if (outOfRange < 0) { // one of the differences was negative
            return false;
        }
        int month = twoDigitsAt(text, MONTH);
        int day = twoDigitsAt(text, DAY);
        return month >= 1 && month <= 12 && day >= 1 && day <= DAYS_OF_EVERY_MONTH && twoDigitsAt(text, HOUR) < 24;
    }

    /** Unlike {@link #number}, does not check that the characters are digits. */
    private static int twoDigitsAt(byte[] text, int start) {
        return 10 * (text[start] - '0') + (text[start + 1] - '0');
    }

    private static @Nullable Object resultOf(String function, long timeMs) {
        return switch (function) {
            case "julianday" -> Double.valueOf((timeMs + JULIAN_EPOCH_MS) / (double) DAY_MS);
            case "unixepoch" -> Long.valueOf(Math.floorDiv(timeMs, 1_000));
            case "date" -> format("%Y-%m-%d", timeMs);
            case "time" -> format("%H:%M:%S", timeMs);
            case "datetime" -> format("%Y-%m-%d %H:%M:%S", timeMs);
            default -> null;
        };
    }

    /** Returns a text argument, or "" for a number. This class handles only ASCII, so it need not decode UTF-8. */
    private static String textOf(Object argument) {
        return argument instanceof byte[] bytes ? new String(bytes, StandardCharsets.ISO_8859_1) : "";
    }

    /** Returns a time value after its modifiers, in milliseconds since the epoch. */
    private static long timeOf(Object[] arguments, int position) {
        int next = position + 1;
        long timeMs = UNKNOWN;
        if (arguments[position] instanceof byte[] text) {
            timeMs = parse(text);
        } else if (next < arguments.length && textOf(arguments[next]).equals("unixepoch")) {
            long seconds = (Long) arguments[position];
            timeMs = seconds >= 0 && seconds < END_MS / 1_000 ? seconds * 1_000 : UNKNOWN;
            next++;
        }
        for (; next < arguments.length && isInRange(timeMs); next++) {
            timeMs = modify(timeMs, textOf(arguments[next]));
        }
        return isInRange(timeMs) ? timeMs : UNKNOWN;
    }

    private static boolean isInRange(long timeMs) {
        return timeMs >= MIN_MS && timeMs < END_MS;
    }

    /** Parses a valid date, which a space or {@code T} and a time of day may follow. */
    private static long parse(byte[] text) {
        if (!hasValidDate(text)) {
            return UNKNOWN;
        }
        long day = LocalDate.of(number(text, YEAR, 4), number(text, MONTH, 2), number(text, DAY, 2))
                .toEpochDay();
        long msOfDay = text.length == DATE_LENGTH ? 0 : parseTimeOfDay(text);
        return msOfDay == UNKNOWN ? UNKNOWN : day * DAY_MS + msOfDay;
    }

    private static boolean hasValidDate(byte[] text) {
        if (text.length < DATE_LENGTH || text[MONTH - 1] != '-' || text[DAY - 1] != '-') {
            return false;
        }
        int year = number(text, YEAR, 4);
        int month = number(text, MONTH, 2);
        int day = number(text, DAY, 2);
        if (year < 1000 || month < 1 || month > 12 || day < 1) {
            return false;
        }
        return day <= DAYS_OF_EVERY_MONTH || day <= Month.of(month).length(Year.isLeap(year));
    }

    /** Parses the rest of {@code 2001-02-03 04:05:06}, with an optional {@code .789} and {@code Z}. */
    private static long parseTimeOfDay(byte[] text) {
        int end = text.length - (text[text.length - 1] == 'Z' ? 1 : 0);
        boolean hasFraction = end == MILLIS_LENGTH && text[MILLIS - 1] == '.';
        if ((end != SECONDS_LENGTH && !hasFraction) || text[MINUTE - 1] != ':' || text[SECOND - 1] != ':') {
            return UNKNOWN;
        }
        boolean hasSeparator = text[DATE_LENGTH] == ' ' || text[DATE_LENGTH] == 'T';
        int hour = number(text, HOUR, 2);
        int minute = number(text, MINUTE, 2);
        int second = number(text, SECOND, 2);
        int millis = hasFraction ? number(text, MILLIS, 3) : 0;
        boolean isValid = isBelow(hour, 24) && isBelow(minute, 60) && isBelow(second, 60) && isBelow(millis, 1_000);
        return hasSeparator && isValid ? hour * HOUR_MS + minute * MINUTE_MS + second * 1_000L + millis : UNKNOWN;
    }

    private static boolean isBelow(int number, int limit) {
        return number != NOT_A_NUMBER && number < limit;
    }

    /** Returns {@link #NOT_A_NUMBER} unless all the characters are digits. */
    private static int number(byte[] text, int start, int digits) {
        int number = 0;
        for (int i = start; i < start + digits; i++) {
            int digit = text[i] - '0';
            if (digit < 0 || digit > 9) {
                return NOT_A_NUMBER;
            }
            number = 10 * number + digit;
        }
        return number;
    }

    private static long modify(long timeMs, String modifier) {
        return switch (modifier) {
            case "start of day" -> dateOf(timeMs).toEpochDay() * DAY_MS;
            case "start of month" -> dateOf(timeMs).withDayOfMonth(1).toEpochDay() * DAY_MS;
            case "start of year" -> dateOf(timeMs).withDayOfYear(1).toEpochDay() * DAY_MS;
            default -> shift(timeMs, modifier);
        };
    }

    /** Applies a modifier such as {@code +30 days}. */
    private static long shift(long timeMs, String modifier) {
        int start = modifier.startsWith("+") || modifier.startsWith("-") ? 1 : 0;
        byte[] bytes = modifier.getBytes(StandardCharsets.ISO_8859_1);
        int space = modifier.indexOf(' ');
        int digits = space - start;
        int amount = digits > 0 && digits <= MAX_AMOUNT_DIGITS ? number(bytes, start, digits) : NOT_A_NUMBER;
        long unitMs = switch (modifier.substring(space + 1)) {
            case "second", "seconds" -> 1_000;
            case "minute", "minutes" -> MINUTE_MS;
            case "hour", "hours" -> HOUR_MS;
            case "day", "days" -> DAY_MS;
            default -> 0;
        };
        if (amount == NOT_A_NUMBER || unitMs == 0) {
            return UNKNOWN;
        }
        return modifier.startsWith("-") ? timeMs - amount * unitMs : timeMs + amount * unitMs;
    }

    private static LocalDate dateOf(long timeMs) {
        return LocalDate.ofEpochDay(Math.floorDiv(timeMs, DAY_MS));
    }

    /** Returns null unless the pattern has only printable ASCII and the usual substitutions. */
    private static @Nullable String format(String pattern, long timeMs) {
        LocalDate date = dateOf(timeMs);
        int secondOfDay = (int) (Math.floorMod(timeMs, DAY_MS) / 1_000);
        StringBuilder text = new StringBuilder(24);
        int next = 0;
        while (next < pattern.length()) {
            char character = pattern.charAt(next);
            next++;
            if (character != '%' && character >= ' ' && character <= '~') {
                text.append(character);
                continue;
            }
            char substitution = character == '%' && next < pattern.length() ? pattern.charAt(next) : '?';
            next++;
            switch (substitution) {
                case 'Y' -> text.append(date.getYear());
                case 'm' -> appendTwoDigits(text, date.getMonthValue());
                case 'd' -> appendTwoDigits(text, date.getDayOfMonth());
                case 'H' -> appendTwoDigits(text, secondOfDay / 3_600);
                case 'M' -> appendTwoDigits(text, secondOfDay / 60 % 60);
                case 'S' -> appendTwoDigits(text, secondOfDay % 60);
                case 's' -> text.append(Math.floorDiv(timeMs, 1_000));
                case 'w' -> text.append(date.getDayOfWeek().getValue() % 7);
                default -> {
                    return null;
                }
            }
        }
        return text.isEmpty() ? null : text.toString();
    }

    private static void appendTwoDigits(StringBuilder text, int number) {
        text.append((char) ('0' + number / 10)).append((char) ('0' + number % 10));
    }
}
