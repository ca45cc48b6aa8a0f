package dev.pando.service.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every supported value is restored exactly. */
@Tag("extended")
final class SnapshotValuesTest {
    enum Colour {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    sealed interface Tree<T> {}

    record Leaf<T>(T value) implements Tree<T> {}

    record Fork<T>(List<Tree<T>> branches) implements Tree<T> {}

    record Seat(int row, Colour colour) {}

    static class Box<T> {
        T value;
    }

    private record Case(Supplier<Box<?>> factory, List<?> values) {}

    /** @param factory creates a subclass, which states the type of the values */
    private static <T> Case of(Supplier<Box<T>> factory, List<T> values) {
        return new Case(factory::get, values);
    }

    static Stream<Case> cases() {
        return Stream.of(
                of(() -> new Box<String>() {}, Arrays.asList(null, "", " a ", "\0\n\"\\", "\ud83d", "é😀")),
                of(() -> new Box<Character>() {}, List.of(' ', '\0', '7', '\udc00')),
                of(() -> new Box<Byte>() {}, List.of(Byte.MIN_VALUE)),
                of(() -> new Box<Long>() {}, List.of(Long.MIN_VALUE, Long.MAX_VALUE)),
                of(() -> new Box<Double>() {}, List.of(-0.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE)),
                of(() -> new Box<Float>() {}, List.of(-0f, 0.1f, Float.NaN, Float.MAX_VALUE)),
                of(() -> new Box<BigDecimal>() {}, List.of(new BigDecimal("1.50"), new BigDecimal("1E+400000"))),
                of(() -> new Box<BigInteger>() {}, List.of(BigInteger.TEN.pow(2_000))),
                of(() -> new Box<UUID>() {}, List.of(new UUID(-1, 0))),
                of(() -> new Box<URI>() {}, List.of(URI.create(""), URI.create("a:b%20c"))),
                of(() -> new Box<Currency>() {}, List.of(Currency.getInstance("EUR"))),
                of(
                        () -> new Box<Locale>() {},
                        Stream.of(
                                        "und",
                                        "de-CH",
                                        "zh-Hant-TW",
                                        "sr-Latn",
                                        "de-DE-u-co-phonebk",
                                        "und-Latn",
                                        "en-a-bb-x-c")
                                .map(Locale::forLanguageTag)
                                .toList()),
                of(() -> new Box<Locale>() {}, List.of(Locale.of("en-US"))),
                of(() -> new Box<Instant>() {}, List.of(Instant.MIN, Instant.MAX)),
                of(() -> new Box<Duration>() {}, List.of(Duration.ofNanos(-1))),
                of(() -> new Box<Year>() {}, List.of(Year.of(5), Year.of(10_000))),
                of(() -> new Box<YearMonth>() {}, List.of(YearMonth.of(5, 1), YearMonth.of(10_000, 1))),
                of(() -> new Box<ZoneId>() {}, List.of(ZoneOffset.UTC, ZoneId.of("Europe/Paris"))),
                of(
                        () -> new Box<ZonedDateTime>() {},
                        List.of(ZonedDateTime.parse("2024-10-27T02:30+01:00[Europe/Paris]"))),
                of(() -> new Box<Date>() {}, List.of(Date.from(Instant.EPOCH))),
                of(() -> new Box<Optional<String>>() {}, Arrays.asList(null, Optional.empty(), Optional.of(""))),
                of(() -> new Box<OptionalInt>() {}, Arrays.asList(null, OptionalInt.empty(), OptionalInt.of(0))),
                of(() -> new Box<byte[]>() {}, List.of(new byte[0], new byte[] {-1})),
                of(() -> new Box<char[]>() {}, List.of(new char[0], new char[] {' '})),
                of(() -> new Box<double[][]>() {}, List.of(new double[0][], new double[][] {null, {Double.NaN, -0.0}})),
                of(
                        () -> new Box<Set<Colour>>() {},
                        List.of(Set.of(), EnumSet.noneOf(Colour.class), EnumSet.allOf(Colour.class))),
                of(() -> new Box<Map<Colour, Long>>() {}, List.of(new EnumMap<>(Map.of(Colour.RED, 1L)))),
                of(
                        () -> new Box<Map<Seat, Long>>() {},
                        List.of(Map.of(new Seat(1, Colour.GREEN), 1L), Collections.singletonMap(null, null))),
                of(
                        () -> new Box<Tree<Long>>() {},
                        List.of(new Fork<Long>(List.of(new Leaf<>(1L), new Fork<>(List.of()))))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    @SuppressWarnings("unchecked") // the values have the type of the box
    void restoredValueIsEqual(Case example) throws IOException {
        for (Object value : example.values()) {
            Object restored =
                    Snapshots.restoredAfter(example.factory(), box -> ((Box<Object>) box).value = value).value;
            assertThat(restored).isEqualTo(value);
        }
    }

    static final class Holders {
        final AtomicLong count = new AtomicLong();
        final StringBuilder text = new StringBuilder();
        transient int cache;
    }

    @Test
    void holdersAreRestoredAndTransientFieldsAreNot() throws IOException {
        Holders restored = Snapshots.restoredAfter(Holders::new, state -> {
            state.count.set(Long.MAX_VALUE);
            state.text.append(" a\n");
            state.cache = 1;
        });
        assertThat(restored.count).hasValue(Long.MAX_VALUE);
        assertThat(restored.text).hasToString(" a\n");
        assertThat(restored.cache).isZero();
    }

    record Sample(Tree<Long> tree, Optional<Colour> colour, List<String> one, List<String> same) {}

    @Test
    void formatIsFixed() throws IOException {
        List<String> shared = new ArrayList<>(List.of("a"));
        Sample sample = new Sample(new Leaf<>(7L), Optional.of(Colour.GREEN), shared, shared);
        String json = "[0,{'tree':['Leaf',[1,{'value':7}]],'colour':['GREEN'],'one':[2,['ArrayList','a']],'same':[2]}]"
                .replace('\'', '"');
        assertThat(Snapshots.write(() -> sample, sample)).asString(UTF_8).isEqualTo(json);
        assertThat(Snapshots.read(() -> sample, json.getBytes(UTF_8))).isEqualTo(sample);
    }
}
