package dev.pando.service.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class KeyCodecTest {
    private final Random random = new Random(1);

    record Line(String customer, long number) {}

    record Nested(Line line, boolean isPaid) {}

    record Everything(
            String text,
            int number,
            double real,
            BigDecimal decimal,
            boolean flag,
            UUID id,
            Instant at,
            LocalDate day) {}

    record Endless(String name, Endless parent) {}

    private <K> void checkOrder(Class<K> type, Comparator<? super K> order, Supplier<K> randomKey, List<K> extremes) {
        KeyCodec<K> codec = new KeyCodec<>("t", type);
        List<K> keys = new ArrayList<>(extremes);
        for (int i = 0; i < 500; i++) {
            keys.add(randomKey.get());
        }
        keys.sort(order);
        for (int i = 1; i < keys.size(); i++) {
            K lower = keys.get(i - 1);
            K key = keys.get(i);
            int byteOrder = Arrays.compareUnsigned(codec.encode(lower), codec.encode(key));
            assertThat(Integer.signum(byteOrder))
                    .as("%s and %s", lower, key)
                    .isEqualTo(Integer.signum(order.compare(lower, key)));
            assertThat(order.compare(codec.decode(codec.encode(key)), key))
                    .as("%s", key)
                    .isZero();
        }
    }

    private <K extends Comparable<? super K>> void checkOrder(Class<K> type, Supplier<K> randomKey, List<K> extremes) {
        checkOrder(type, Comparator.naturalOrder(), randomKey, extremes);
    }

    private long randomLong() {
        return random.nextLong() >> random.nextInt(64);
    }

    private String randomText() {
        String units = "\0\1\2a\177\200\u07ff\u0800\ud83d\ude00\ue000\uffff";
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(4), 0, units.length()).forEach(i -> text.append(units.charAt(i)));
        return text.toString();
    }

    @Test
    void numbersKeepTheirNaturalOrder() {
        checkOrder(Long.class, this::randomLong, List.of(Long.MIN_VALUE, Long.MAX_VALUE));
        checkOrder(Integer.class, () -> (int) randomLong(), List.of(Integer.MIN_VALUE, Integer.MAX_VALUE));
        checkOrder(Short.class, () -> (short) randomLong(), List.of());
        checkOrder(Byte.class, () -> (byte) randomLong(), List.of());
        checkOrder(Float.class, () -> Float.intBitsToFloat(random.nextInt()), List.of(-0f, 0f, Float.NaN));
        checkOrder(
                Double.class,
                () -> Double.longBitsToDouble(random.nextLong()),
                List.of(-0d, 0d, Double.NaN, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY));
        checkOrder(BigInteger.class, () -> BigInteger.valueOf(randomLong()).shiftLeft(random.nextInt(70)), List.of());
        checkOrder(
                BigDecimal.class,
                () -> BigDecimal.valueOf(random.nextInt(-200, 200), random.nextInt(-3, 4)),
                List.of(BigDecimal.ZERO, new BigDecimal("-1E+900000"), new BigDecimal("1E-900000")));
    }

    @Test
    void otherScalarsKeepTheirNaturalOrder() {
        checkOrder(String.class, this::randomText, List.of(""));
        checkOrder(
                LocalDateTime.class,
                () -> LocalDateTime.of(1970, 1, 1, 0, 0).plusNanos(randomLong()),
                List.of(LocalDateTime.MIN, LocalDateTime.MAX));
        checkOrder(Boolean.class, random::nextBoolean, List.of());
        checkOrder(UUID.class, () -> new UUID(random.nextInt(-2, 2), random.nextLong()), List.of());
        checkOrder(
                Instant.class,
                () -> Instant.ofEpochSecond(random.nextInt(-3, 3), random.nextInt(1_000_000_000)),
                List.of(Instant.MIN, Instant.MAX));
        checkOrder(
                LocalDate.class, () -> LocalDate.ofEpochDay(random.nextInt()), List.of(LocalDate.MIN, LocalDate.MAX));
    }

    @Test
    void enumsSortByNameAndRecordsByTheirComponents() {
        checkOrder(
                DayOfWeek.class,
                Comparator.comparing(DayOfWeek::name),
                () -> DayOfWeek.of(1 + random.nextInt(7)),
                List.of());
        Comparator<Line> lines = Comparator.comparing(Line::customer).thenComparing(Line::number);
        checkOrder(
                Nested.class,
                Comparator.comparing(Nested::line, lines).thenComparing(Nested::isPaid),
                () -> new Nested(new Line(randomText(), random.nextInt(-2, 2)), random.nextBoolean()),
                List.of());
    }

    @Test
    void wholeDecimalComesBackWithoutAnExponent() {
        KeyCodec<BigDecimal> codec = new KeyCodec<>("t", BigDecimal.class);
        assertThat(codec.decode(codec.encode(new BigDecimal("100")))).hasToString("100");
    }

    @Test
    void keyHasAFixedFormat() {
        Everything key = new Everything(
                "\0\u00e9",
                -1,
                1.0,
                new BigDecimal("-1.50"),
                true,
                new UUID(1, 2),
                Instant.ofEpochSecond(3, 4),
                LocalDate.ofEpochDay(5));

        assertThat(HexFormat.of().formatHex(new KeyCodec<>("t", Everything.class).encode(key)))
                .isEqualTo("7400" + "730101c3a900" + "697fffffffffffffff" + "66bff0000000000000"
                        + "64007ffffffffffffffececaff" + "6201" + "7580000000000000018000000000000002"
                        + "74800000000000000380000004" + "798000000000000005");
    }

    @Test
    void integerKeyCanWidenButNotNarrowOrChangeItsParts() {
        KeyCodec<Long> longs = new KeyCodec<>("t", Long.class);
        KeyCodec<Integer> ints = new KeyCodec<>("t", int.class);
        KeyCodec<String> strings = new KeyCodec<>("t", String.class);
        KeyCodec<Line> lines = new KeyCodec<>("t", Line.class);

        assertThat(longs.decode(ints.encode(-7))).isEqualTo(-7);
        assertThatIllegalStateException().isThrownBy(() -> ints.decode(longs.encode(1L << 40)));
        assertThatIllegalStateException().isThrownBy(() -> strings.decode(longs.encode(1L)));
        assertThatIllegalStateException().isThrownBy(() -> strings.decode(lines.encode(new Line("a", 1))));
        assertThatIllegalStateException().isThrownBy(() -> lines.decode(strings.encode("a")));
    }

    @Test
    void unsupportedTypeOrValueIsNamed() {
        for (Class<?> type : List.of(Object.class, List.class, byte[].class, Endless.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new KeyCodec<>("t", type))
                    .withMessageContaining("A key cannot hold a " + type.getTypeName());
        }
        KeyCodec<Line> lines = new KeyCodec<>("t", Line.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> lines.encode(new Line(null, 1)))
                .withMessage("The key does not fit table 't'. It has null in place of a String.");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> lines.encodePrefix(List.of(1L)))
                .withMessageContainingAll("The prefix or bound", "table 't'. It has a Long in place of a String.");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> lines.encodePrefix(List.of("a", 1, 2)))
                .withMessageContaining("has 3 components");
    }
}
