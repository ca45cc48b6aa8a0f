package dev.pando.service.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Each stored document comes from another release. Single quotes stand for double ones. */
final class RowJsonTest {
    record Item(String name) {}

    record Order(int total, Optional<Item> gift, List<Item> items, Map<String, Item> byName) {
        static Order of(String... names) {
            return new Order(
                    1, Optional.empty(), List.of(names).stream().map(Item::new).toList(), Map.of());
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Lenient(int total) {}

    @JsonIgnoreProperties("removed")
    record Renamed(@JsonAlias("gift") Item present) {}

    record LenientPart(
            @JsonIgnoreProperties(value = "removed", ignoreUnknown = true)
            Item gift) {}

    record Flat(@JsonUnwrapped Item gift) {}

    record HasFlat(List<Flat> parts) {}

    @JsonIncludeProperties("total")
    record Selected(int total) {}

    enum Color {
        @JsonEnumDefaultValue
        OTHER
    }

    record Painted(Color color) {}

    record Numbers(double real, BigDecimal decimal) {}

    record Sorted(SortedSet<String> names) {}

    sealed interface State {
        record Open(int total) implements State {}

        record Paid(int total) implements State {}

        record Refunded(@JsonProperty("new") Optional<Integer> cents) implements State {}
    }

    record Moved(@JsonAlias("new") String name, Item gift) {}

    record Computed(int total) {
        @JsonProperty
        int twice() {
            return 2 * total;
        }
    }

    static class Pet {
        int age;
    }

    static final class Dog extends Pet {
        int tricks;
    }

    record Owner(Pet pet) {}

    private static <V> String overwrite(ObjectMapper mapper, Class<V> type, String stored, V value) {
        RowJson<V> json = new RowJson<>(type, mapper);
        byte[] bytes = stored.replace('\'', '"').getBytes(UTF_8);
        return new String(json.overwrite(bytes, json.decode(bytes), json.encode(value)), UTF_8).replace('"', '\'');
    }

    @SuppressWarnings("unchecked")
    private static <V> String overwrite(String stored, V value) {
        return overwrite(JsonType.newMapper(), (Class<V>) value.getClass(), stored, value);
    }

    private static void assertCannotKeep(String stored, Object value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> overwrite(stored, value))
                .withMessageContaining("fields that this release does not know, [new]");
    }

    @Test
    void missingFieldsAreEmptyAndAbsentOnesAreNotWritten() {
        RowJson<Order> json = new RowJson<>(Order.class, JsonType.newMapper());
        Order empty = new Order(0, Optional.empty(), null, null);

        assertThat(json.decode("{}".getBytes(UTF_8)).value()).isEqualTo(empty);
        assertThat(json.encode(empty)).asString(UTF_8).isEqualTo("{\"total\":0}");
    }

    @Test
    void unknownFieldsStayWithTheirObjectsAtAnyDepth() {
        String stored = "{'new':[1],'total':1,'gift':{'name':'a','new':2},'byName':{'new':{'name':'b','new':null}}}";
        Order changed = new Order(2, Optional.of(new Item("c")), null, Map.of("new", new Item("d")));

        assertThat(overwrite(stored, changed))
                .isEqualTo(
                        "{'total':2,'gift':{'name':'c','new':2},'byName':{'new':{'name':'d','new':null}},'new':[1]}");
    }

    @Test
    void removedPartTakesItsUnknownFieldsWithIt() {
        String stored = "{'gift':{'name':'a','new':2},'byName':{'new':{'name':'b','new':3}},'new':4}";

        assertThat(overwrite(stored, Order.of())).isEqualTo("{'total':1,'items':[],'byName':{},'new':4}");
    }

    @Test
    void unchangedElementsKeepTheirFieldsWhereverTheyMove() {
        String stored = "{'items':[{'name':'a','new':1},{'name':'b','new':2},{'name':'c'}]}";

        assertThat(overwrite(stored, Order.of("d", "b", "a")))
                .contains("[{'name':'d'},{'name':'b','new':2},{'name':'a','new':1}]");
        assertThat(overwrite(stored, Order.of("b"))).contains("[{'name':'b','new':2}]");
    }

    @Test
    void changedOrAmbiguousElementWithUnknownFieldsFails() {
        assertCannotKeep("{'items':[{'name':'a','new':1}]}", Order.of("changed"));
        assertCannotKeep("{'items':[{'name':'a','new':1},{'name':'a','new':2}]}", Order.of("a"));
    }

    @Test
    void settingsThatIgnoreUnknownFieldsDoNotDropThem() {
        ObjectMapper lenient = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

        assertThat(overwrite("{'total':1,'new':2}", new Lenient(3))).isEqualTo("{'total':3,'new':2}");
        assertThat(overwrite(lenient, Item.class, "{'name':'a','new':2}", new Item("b")))
                .isEqualTo("{'name':'b','new':2}");
    }

    @Test
    void mapperThatIgnoresTheUnknownFieldsOfOneClassDoesNotDropThem() {
        ObjectMapper lenient = new ObjectMapper();
        lenient.configOverride(Item.class).setIgnorals(JsonIgnoreProperties.Value.forIgnoreUnknown(true));

        assertThat(overwrite(lenient, Item.class, "{'name':'a','new':2}", new Item("b")))
                .isEqualTo("{'name':'b','new':2}");
    }

    @Test
    void componentThatIgnoresUnknownFieldsDoesNotDropThem() {
        assertThat(overwrite("{'gift':{'name':'a','removed':1,'new':2}}", new LenientPart(new Item("b"))))
                .isEqualTo("{'gift':{'name':'b','removed':1,'new':2}}");
    }

    @Test
    void annotationThatHidesUnknownFieldsIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RowJson<>(HasFlat.class, JsonType.newMapper()))
                .withMessageContainingAll("@JsonUnwrapped", "RowJsonTest$Flat");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RowJson<>(Selected.class, JsonType.newMapper()))
                .withMessageContainingAll("@JsonIncludeProperties", "Selected");
    }

    @Test
    void lenientMapperDoesNotReplaceAnUnknownConstant() {
        for (DeserializationFeature leniency : List.of(
                DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)) {
            RowJson<Painted> json = new RowJson<>(Painted.class, new ObjectMapper().enable(leniency));

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> json.decode("{\"color\":\"BLUE\"}".getBytes(UTF_8)))
                    .withMessageContaining("BLUE");
        }
    }

    @Test
    void renamedFieldLeavesTheRowAndARemovedOneStays() {
        Renamed value = new Renamed(new Item("b"));

        assertThat(overwrite("{'gift':{'name':'a'},'removed':1,'new':2}", value))
                .isEqualTo("{'present':{'name':'b'},'removed':1,'new':2}");
        assertCannotKeep("{'gift':{'name':'a','new':1}}", value);
    }

    @JsonIgnoreProperties("removed")
    record Line(int count) {}

    @JsonIgnoreProperties("blocked")
    record Cart(List<Line> lines) {}

    @Test
    void removedFieldWithoutACertainPlaceIsDropped() {
        assertThat(overwrite("{'lines':[{'count':1,'removed':7}],'blocked':true}", new Cart(List.of(new Line(2)))))
                .isEqualTo("{'lines':[{'count':2}],'blocked':true}");
    }

    @Test
    void fieldsOfASealedTypeStayWithTheirCase() {
        String stored = "{'@type':'Open','total':1,'new':2}";

        assertThat(overwrite(JsonType.newMapper(), State.class, stored, new State.Open(3)))
                .isEqualTo("{'@type':'Open','total':3,'new':2}");
        for (State other : List.of(new State.Paid(3), new State.Refunded(Optional.empty()))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> overwrite(JsonType.newMapper(), State.class, stored, other))
                    .withMessageContaining("fields that this release does not know, [new]");
        }
    }

    @Test
    void aliasWithTheNameOfAnUnknownFieldDoesNotCorruptTheRow() {
        assertCannotKeep("{'new':'a','gift':{'name':'b','new':1}}", new Moved("c", new Item("b")));
    }

    @Test
    void computedPropertyIsNotAFieldOfAnotherRelease() {
        assertThat(overwrite("{'total':1,'twice':2}", new Computed(2))).isEqualTo("{'total':2,'twice':4}");
        assertThat(overwrite("{'total':1,'twice':2,'new':3}", new Computed(2)))
                .isEqualTo("{'total':2,'twice':4,'new':3}");
    }

    @Test
    void subclassThatWouldBeReadAsItsSuperclassIsNotWritten() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RowJson<>(Owner.class, JsonType.newMapper()).encode(new Owner(new Dog())))
                .withMessageContaining("Owner.pet holds a Dog, which would be read back as a Pet");
    }

    @Test
    void numbersKeepEveryDigit() {
        assertThat(overwrite("{'new':0.12345678901234567890}", new Numbers(-0.0, new BigDecimal("1.50"))))
                .isEqualTo("{'real':-0.0,'decimal':1.50,'new':0.12345678901234567890}");
    }

    @Test
    void valueThatWouldNotDecodeIsNotWritten() {
        SortedSet<String> reversed = new TreeSet<>(Comparator.reverseOrder());
        reversed.addAll(List.of("a", "b"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RowJson<>(Sorted.class, JsonType.newMapper()).encode(new Sorted(reversed)))
                .withMessageContaining("lose its order");
    }
}
