package dev.pando.service.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that {@link RowJson} reads back exactly the value that it wrote, or else fails and names the field.
 * {@code JsonType.newMapper()} is the default mapper, and a plain {@code ObjectMapper} plays an application's custom
 * one.
 */
@SuppressWarnings("JavaUtilDate") // an application's values may hold dates
final class ExactValuesTest {
    record Seats(BitSet sold) {}

    record Times(Timestamp stamp, Date date, Calendar calendar) {}

    record Places(Path path, File file, Locale locale, Pattern pattern) {}

    record Holders(
            AtomicLong count,
            StringBuilder text,
            EnumSet<Size> sizes,
            ArrayDeque<Integer> queue,
            Map.Entry<String, Integer> pair) {}

    record Tree(JsonNode json) {}

    record Bag(Map<String, Object> things) {}

    record Best(TreeSet<Integer> scores) {}

    record Jobs(Queue<Integer> waiting) {}

    record Sku(String code) {}

    record Cart(List<Map<Sku, Integer>> lines) {}

    record Nested(Optional<Optional<String>> note) {}

    record Prefixed(String id) {
        Prefixed {
            id = "id-" + id;
        }
    }

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Sparse(List<String> tags, String note) {}

    record Day(@JsonFormat(pattern = "yyyy-MM-dd") Date date) {}

    enum Size {
        SMALL,
        LARGE
    }

    static final class Account {
        public String name = "ann";
        private int failures;
        private final Object lock = new Object();
        private transient int cached;

        @Override
        public String toString() {
            synchronized (lock) {
                return name + ", failures=" + failures + ", cached=" + cached;
            }
        }
    }

    static final class Person {
        private String name;
        private Optional<String> phone;
        private OptionalInt age;
    }

    record Numbers(
            int whole,
            long large,
            byte small,
            BigInteger huge,
            float single,
            double real,
            @SuppressWarnings("ArrayRecordComponent") // arrays are under test
            int[] list,
            Size size,
            boolean flag) {}

    @SuppressWarnings("unchecked")
    private static <V> V copyOf(V value, ObjectMapper mapper) {
        RowJson<V> json = new RowJson<>((Class<V>) value.getClass(), mapper);
        return json.decode(json.encode(value)).value();
    }

    /** Decodes JSON that is written with single quotes. */
    private static <V> V read(Class<V> type, String stored) {
        return new RowJson<>(type, JsonType.newMapper())
                .decode(stored.replace('\'', '"').getBytes(UTF_8))
                .value();
    }

    static Stream<Object> exactValues() {
        Calendar calendar = Calendar.getInstance(TimeZone.getTimeZone("UTC"));
        return Stream.of(
                new Seats(BitSet.valueOf(new long[] {1 << 12, 5})),
                new Times(Timestamp.from(Instant.ofEpochSecond(7, 123_456_789)), new Date(5), calendar),
                new Places(Path.of("a", "b"), new File("c"), Locale.forLanguageTag("zh-Hant-TW"), Pattern.compile("a")),
                new Places(Path.of("a").toAbsolutePath(), null, Locale.GERMANY, null),
                new Holders(
                        new AtomicLong(3),
                        new StringBuilder("a"),
                        EnumSet.of(Size.LARGE),
                        new ArrayDeque<>(List.of(2, 1)),
                        Map.entry("a", 1)),
                new Tree(JsonNodeFactory.instance
                        .arrayNode()
                        .add(new DecimalNode(new BigDecimal("0.12345678901234567890")))
                        .add(0.5)
                        .add(1L)),
                new Bag(Map.of("list", List.of(1, "a", true))),
                new Best(new TreeSet<>(List.of(2, 1))),
                new Sparse(List.of(), ""));
    }

    @ParameterizedTest
    @MethodSource("exactValues")
    void valueIsReadBackAsItWasWritten(Object value) {
        for (ObjectMapper mapper : List.of(JsonType.newMapper(), new ObjectMapper())) {
            Object copy = copyOf(value, mapper);

            if (value instanceof Times times) {
                assertThat(copy).extracting("stamp", "date").containsExactly(times.stamp, times.date);
            } else {
                assertThat(copy).hasToString(value.toString());
            }
        }
    }

    @Test
    void patternKeepsItsFlags() {
        Places places = new Places(null, null, null, Pattern.compile("a:b", Pattern.CASE_INSENSITIVE));

        assertThat(copyOf(places, JsonType.newMapper()).pattern.matcher("A:B")).matches();
    }

    static Stream<Arguments> inexactValues() {
        return Stream.of(
                Arguments.of(new Best(new TreeSet<>(Comparator.reverseOrder())), "Best.scores would lose its order"),
                Arguments.of(new Jobs(new PriorityQueue<>(List.of(1))), "Jobs.waiting would lose its order"),
                Arguments.of(
                        new Cart(List.of(Map.of(new Sku("tea"), 1))), "Cart.lines is a map whose keys would change"),
                Arguments.of(
                        new Bag(Map.of("id", 5L)), "Bag.things holds a Long, which would be read back as a Integer"),
                Arguments.of(
                        new Nested(Optional.of(Optional.empty())), "Nested.note would be read back as another value"),
                Arguments.of(new Prefixed("7"), "Prefixed.id would be read back as another value"));
    }

    @ParameterizedTest
    @MethodSource("inexactValues")
    void valueThatWouldChangeFailsAndNamesItsField(Object value, String message) {
        for (ObjectMapper mapper : List.of(JsonType.newMapper(), new ObjectMapper())) {
            assertThatThrownBy(() -> copyOf(value, mapper))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(message);
        }
    }

    @Test
    void fieldWithACustomFormatMayLosePrecision() {
        assertThat(copyOf(new Day(new Date(5)), JsonType.newMapper()).date).hasTime(0);
    }

    @Test
    void privateFieldThatACustomMapperWouldLoseIsWrittenOnlyIfItHasChanged() {
        RowJson<Account> json = new RowJson<>(Account.class, new ObjectMapper());
        Account account = new Account();
        assertThat(json.encode(account)).asString(UTF_8).isEqualTo("{\"name\":\"ann\"}");

        account.failures = 3;
        account.cached = 9;

        assertThat(json.decode(json.encode(account)).value()).hasToString("ann, failures=3, cached=0");
    }

    @Test
    void rowsInEarlierFormatsAreStillReadable() {
        assertThat(read(Seats.class, "{'sold':{}}").sold).isEqualTo(new BitSet());
        assertThat(read(Times.class, "{'stamp':5}").stamp).hasTime(5);
        assertThat(read(Numbers.class, "{'whole':3.0,'large':'12','single':0.1,'real':1.9400994884341945E25}"))
                .extracting("whole", "large", "single")
                .containsExactly(3, 12L, 0.1f);
    }

    @Test
    void optionalFieldsThatTheRowLacksAreEmptyInAPlainClass() {
        assertThat(read(Person.class, "{'name':'ann'}"))
                .extracting(person -> person.name, person -> person.phone, person -> person.age)
                .containsExactly("ann", Optional.empty(), OptionalInt.empty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"', // keeps the single quotes in the JSON
            value = {
                "whole | 2.75",
                "whole | '007'",
                "whole | ''",
                "whole | null",
                "flag | null",
                "list | [null]",
                "large | 1e30",
                "small | 200",
                "huge | 2.5",
                "single | 0.123456789012",
                "single | 1e60",
                "real | 9007199254740993",
                "list | [1.5]",
                "size | 1",
                "size | '1'",
                "flag | 5"
            })
    void storedValueThatDoesNotFitItsFieldFailsTheRead(String field, String json) {
        assertThatThrownBy(() -> read(Numbers.class, "{'" + field + "':" + json + "}"))
                .hasMessageContainingAll("Numbers." + field, "restore it or widen it");
    }

    @Test
    void mapperThatWritesEnumsAsOrdinalsStillReadsThem() {
        ObjectMapper positional = new ObjectMapper().enable(SerializationFeature.WRITE_ENUMS_USING_INDEX);

        assertThat(copyOf(new Numbers(0, 0, (byte) 0, null, 0, 0, null, Size.LARGE, true), positional).size)
                .isEqualTo(Size.LARGE);
    }

    record Basket(List<String> items) {
        Basket {
            if (items.size() > 1) {
                throw new IllegalArgumentException("The basket is full.");
            }
        }
    }

    @Test
    void recordWhoseListWasChangedToFailItsConstructorIsNeverStored() {
        RowJson<Basket> json = new RowJson<>(Basket.class, JsonType.newMapper());
        Basket basket = new Basket(new ArrayList<>(List.of("tea")));
        // RowJson reads back only the first values of such a simple type. Get past those, to test its fast path.
        for (int i = 0; i < 100; i++) {
            json.encode(basket);
        }

        basket.items.add("jam");

        assertThatThrownBy(() -> json.encode(basket))
                .hasMessageContainingAll("could not be read back", "The basket is full.");
    }
}
