package dev.pando.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.pando.Codec;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixes the default codec's JSON, which is stored in logs, for both Jackson lines. Never change the expected text. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
@SuppressWarnings("JavaUtilDate")
@Tag("extended")
final class DefaultFormatTest {
    private final int line;

    DefaultFormatTest(int line) {
        this.line = line;
    }

    enum Colour {
        GREEN;

        @Override
        public String toString() {
            return "not the name";
        }
    }

    record Order(String item, int count, boolean paid, Colour colour) {}

    record Names(String URL, String xCoord, boolean isOpen) {}

    record Values(Date date, Locale locale, Month month, DayOfWeek day, BigDecimal price, double ratio, UUID id) {}

    record Keys(Map<Colour, Integer> colours, Map<Month, Integer> months, Map<Date, Integer> dates) {}

    record Timed(Instant at, Optional<String> note) {}

    record Optionals(Optional<LocalDate> day, OptionalInt count, OptionalLong id, OptionalDouble ratio) {}

    record Days(Map<LocalDate, Integer> days) {}

    record Holder(Object value) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Add.class, name = "add"),
        @JsonSubTypes.Type(value = Reset.class, name = "reset")
    })
    sealed interface Command {}

    record Add(long amount) implements Command {}

    record Reset() implements Command {}

    static final class Bean {
        public int zebra;
        public final List<String> fixed = new ArrayList<>();
        private String url = "";

        public String getURL() {
            return url;
        }

        public void setURL(String url) {
            this.url = url;
        }
    }

    static final class LowerCaseGetter {
        public int getxCoord() {
            return 1;
        }
    }

    static final class GetterOnly {
        private final List<String> hidden = new ArrayList<>();

        public List<String> getTags() {
            return hidden;
        }
    }

    static final class Id {
        @JsonValue
        final String text;

        private Id(String text) {
            this.text = text;
        }
    }

    private <T> Codec<T> codec(Class<T> type) {
        return line == 2 ? Jackson2Codec.withDefaults(type) : Jackson3Codec.of(type);
    }

    /** The JSON in this class has single quotes, for readability. */
    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private <T> void assertWrites(Class<T> type, T value, String text) {
        assertThat(codec(type).encode(value)).asString(UTF_8).isEqualTo(new String(json(text), UTF_8));
    }

    private <T> void assertFormat(Class<T> type, T value, String text) {
        assertWrites(type, value, text);
        assertThat(codec(type).decode(json(text))).usingRecursiveComparison().isEqualTo(value);
    }

    @Test
    void propertiesKeepTheirOrderAndEnumsAreWrittenByName() {
        assertFormat(
                Order.class,
                new Order("tree", 3, true, Colour.GREEN),
                "{'item':'tree','count':3,'paid':true,'colour':'GREEN'}");
        assertFormat(
                Order.class, new Order(null, 0, false, null), "{'item':null,'count':0,'paid':false,'colour':null}");
    }

    @Test
    void propertiesKeepTheirNames() {
        assertFormat(Names.class, new Names("u", "x", true), "{'URL':'u','xCoord':'x','isOpen':true}");
        Bean bean = new Bean();
        bean.zebra = 1;
        bean.fixed.add("f");
        bean.setURL("u");
        assertFormat(Bean.class, bean, "{'zebra':1,'fixed':['f'],'url':'u'}");
        assertWrites(LowerCaseGetter.class, new LowerCaseGetter(), "{'xCoord':1}");
    }

    @Test
    void gettersOfCollectionsAndPrivateConstructorsAreUsed() {
        GetterOnly tagged = new GetterOnly();
        tagged.getTags().add("t");
        assertFormat(GetterOnly.class, tagged, "{'tags':['t']}");
        assertFormat(Id.class, new Id("a"), "'a'");
    }

    @Test
    void jdkTypesKeepTheirFormat() {
        assertFormat(
                Values.class,
                new Values(
                        new Date(5),
                        Locale.UK,
                        Month.MAY,
                        DayOfWeek.MONDAY,
                        new BigDecimal("1.50"),
                        0.1,
                        new UUID(1, 2)),
                "{'date':5,'locale':'en_GB','month':'MAY','day':'MONDAY','price':1.50,'ratio':0.1,"
                        + "'id':'00000000-0000-0001-0000-000000000002'}");
        assertFormat(
                Keys.class,
                new Keys(Map.of(Colour.GREEN, 1), Map.of(Month.MAY, 2), Map.of(new Date(5), 3)),
                "{'colours':{'GREEN':1},'months':{'MAY':2},'dates':{'1970-01-01T00:00:00.005+00:00':3}}");
        assertFormat(byte[].class, new byte[] {-1, -2}, "'//4='");
        assertFormat(String.class, "a/é\n🌲", "'a/é\\n\\uD83C\\uDF32'");
    }

    @Test
    void subtypesAreTagged() {
        assertFormat(Command.class, new Add(2), "{'@type':'add','amount':2}");
        assertFormat(Command.class, new Reset(), "{'@type':'reset'}");
    }

    @Test
    void olderAndNewerDocumentsAreRead() {
        for (String text : List.of("{}", "{'count':null,'paid':null}", "{'added':{'a':[1]}}", "{} {}")) {
            assertThat(codec(Order.class).decode(json(text))).as(text).isEqualTo(new Order(null, 0, false, null));
        }
    }

    @Test
    void documentsMayNestAThousandLevels() {
        String deepest = "[".repeat(1_000) + "]".repeat(1_000);
        assertWrites(Object.class, codec(Object.class).decode(json(deepest)), deepest);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(Object.class).decode(json("[" + deepest + "]")));
    }

    private <T> void assertTime(Class<T> type, T value, String text) {
        assertFormat(type, value, "'" + text + "'");
        assertWrites(Holder.class, new Holder(Map.of(value, value)), "{'value':{'" + text + "':'" + text + "'}}");
    }

    @Test
    void timesAreIso8601Text() {
        LocalDateTime noon = LocalDateTime.of(2030, 10, 27, 12, 0);
        ZoneId paris = ZoneId.of("Europe/Paris");
        ZoneOffset offset = ZoneOffset.ofHours(-3);
        assertTime(Instant.class, Instant.ofEpochSecond(1, 2), "1970-01-01T00:00:01.000000002Z");
        assertTime(Instant.class, Instant.MAX, "+1000000000-12-31T23:59:59.999999999Z");
        assertTime(Duration.class, Duration.ofMillis(-500), "PT-0.5S");
        assertTime(Period.class, Period.of(1, 2, 3), "P1Y2M3D");
        assertTime(LocalDate.class, noon.toLocalDate(), "2030-10-27");
        assertTime(LocalTime.class, noon.toLocalTime(), "12:00");
        assertTime(LocalDateTime.class, noon, "2030-10-27T12:00");
        assertTime(OffsetTime.class, noon.toLocalTime().atOffset(offset), "12:00-03:00");
        assertTime(OffsetDateTime.class, noon.atOffset(offset), "2030-10-27T12:00-03:00");
        assertTime(
                ZonedDateTime.class,
                noon.withHour(2).atZone(paris).withLaterOffsetAtOverlap(),
                "2030-10-27T02:00+01:00[Europe/Paris]");
        assertTime(ZoneId.class, paris, "Europe/Paris");
        assertTime(ZoneOffset.class, offset, "-03:00");
        assertTime(Year.class, Year.of(5), "5");
        assertTime(YearMonth.class, YearMonth.of(10_000, 1), "10000-01");
        assertTime(YearMonth.class, YearMonth.of(-1, 1), "-0001-01");
        assertTime(MonthDay.class, MonthDay.of(2, 29), "--02-29");
        assertFormat(Days.class, new Days(Map.of(noon.toLocalDate(), 1)), "{'days':{'2030-10-27':1}}");
    }

    @Test
    void aTimeInAnotherFormIsRejected() {
        for (String text : List.of("1", "[2030,1,1]", "'noon'")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec(Instant.class).decode(json(text)))
                    .withMessageStartingWith("Cannot decode java.time.Instant from JSON: ")
                    .withMessageContaining("ISO 8601");
        }
    }

    @Test
    @SuppressWarnings("NullOptional") // an application can pass one
    void anOptionalIsItsValueOrNull() {
        Optionals empty =
                new Optionals(Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty());
        assertFormat(Optionals.class, empty, "{'day':null,'count':null,'id':null,'ratio':null}");
        assertFormat(
                Optionals.class,
                new Optionals(
                        Optional.of(LocalDate.EPOCH), OptionalInt.of(1), OptionalLong.of(2), OptionalDouble.of(0.5)),
                "{'day':'1970-01-01','count':1,'id':2,'ratio':0.5}");
        assertThat(codec(Optionals.class).decode(json("{}"))).isEqualTo(empty);
        assertFormat(Optional.class, Optional.empty(), "null");
        assertWrites(Holder.class, new Holder(List.of(Optional.of(1), OptionalInt.empty())), "{'value':[1,null]}");
        assertWrites(Timed.class, new Timed(null, null), "{'at':null,'note':null}");
    }

    @Test
    void invalidDocumentsAreRejected() {
        for (String text : List.of("", "{", "null", "[1]", "{'count':'many'}", "{'colour':'not the name'}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec(Order.class).decode(json(text)))
                    .withMessageStartingWith("Cannot decode " + Order.class.getName() + " from JSON: ");
        }
    }
}
