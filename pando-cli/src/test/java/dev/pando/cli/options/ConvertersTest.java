package dev.pando.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

@Tag("extended")
final class ConvertersTest {

    @ParameterizedTest
    @CsvSource({
        "250ms, PT0.25S",
        "10s, PT10S",
        "5m, PT5M",
        "1h, PT1H",
        "999999999999h, PT999999999999H",
        "1.5s, PT1.5S",
        ".5S, PT0.5S",
        "' 2 minutes ', PT2M",
        "1d, PT24H",
        "1h 30m15s, PT1H30M15S",
        "1_500ms, PT1.5S",
        "PT1M1.5S, PT1M1.5S",
        "0, PT0S"
    })
    void timesHaveAUnit(String text, Duration expected) {
        assertThat(new DurationConverter().convert(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "s", "pt", "-1s", "1,5s", "1m30", "1s1m", "1s1s", "1y", "99999999999999999s"})
    void invalidDurationIsRejected(String text) {
        assertRejected(() -> new DurationConverter().convert(text), "'" + text + "' is not a duration");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "65536, 65536",
        "'65,536', 65536",
        "512 B, 512",
        "64k, 65536",
        "64KiB, 65536",
        "64kB, 65536",
        "4M, 4194304",
        "4mib, 4194304",
        "4Mi, 4194304",
        "64 MB, 67108864",
        "1.5m, 1572864",
        "0.1k, 102",
        "1g, 1073741824",
        "1GiB, 1073741824",
        "2147483647, 2147483647"
    })
    void sizesMayHaveAUnit(String text, int bytes) {
        assertThat(new SizeConverter().convert(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "k", "-1", "1.5", "1.000", "1,5m", "1ib", "1Mbit", "2GiB", "9999999999", "9999999999t"})
    void invalidSizeIsRejected(String text) {
        assertRejected(() -> new SizeConverter().convert(text), "'" + text + "' is ");
    }

    @ParameterizedTest
    @CsvSource({
        "010, 10",
        "+5, 5",
        "' 7 ', 7",
        "1 000, 1000",
        "1.5k, 1500",
        "2M, 2000000",
        "-9223372036854775808, -9223372036854775808"
    })
    void countsMayHaveSeparatorsOrASuffix(String text, long expected) {
        assertThat(Counts.toLong(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "1.5", "1.000", "3,5", "1.0001k", "1KiB", "2147483648", "-2147483649"})
    void invalidCountIsRejected(String text) {
        assertRejected(() -> Counts.toInt(text), "'" + text + "' is ");
    }

    @Test
    void valuesAreRejectedRatherThanGuessedOrRounded() {
        assertRejected(() -> new DurationConverter().convert("1,500s"), "'1,500s' is ambiguous");
        assertRejected(() -> new SizeConverter().convert("1,500 MB"), "'1,500 MB' is ambiguous");
        assertRejected(() -> new DurationConverter.Seconds().convert("1,500"), "'1,500' is not a number");
        assertRejected(() -> new SizeConverter.Rate().convert("100Mb/s"), "'100Mb/s' is in bits");
        assertRejected(() -> new SizeConverter.Mebibytes().convert("100k"), "'100k' is not a whole number of MiB");
        assertRejected(() -> new DurationConverter.WholeSeconds().convert("1.5s"), "'1.5s' is not a whole number");
    }

    private static void assertRejected(ThrowingCallable conversion, String message) {
        assertThatThrownBy(conversion)
                .isInstanceOf(TypeConversionException.class)
                .hasMessageStartingWith(message);
    }
}
