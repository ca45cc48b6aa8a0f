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
import java.time.Month;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixes the default codec's JSON, which is stored in logs, for both Jackson lines. Never change the expected text. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
@SuppressWarnings("JavaUtilDate")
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

    @Test
    void typesThatJackson2CannotReadAreRejectedUnlessNull() {
        for (Object value :
                List.of(Instant.EPOCH, Duration.ZERO, ZoneId.of("Europe/Paris"), Optional.of(1), OptionalInt.of(1))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec(Holder.class).encode(new Holder(value)))
                    .withMessageStartingWith("Cannot encode " + Holder.class.getName() + " as JSON: ");
        }
        for (String text : List.of("{'at':1}", "{'note':'a'}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec(Timed.class).decode(json(text)));
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(Days.class).decode(json("{'days':{'1970-01-01':1}}")));
        assertWrites(Timed.class, codec(Timed.class).decode(json("{'at':null}")), "{'at':null,'note':null}");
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
