package dev.pando.service.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks how {@link RequestJson} decodes JSON from outside the application. A request is either decoded without a
 * change of meaning, or rejected with the name of the offending field.
 *
 * <p>The first column of each table names one of the nested types. The JSON has backticks in place of double quotes.
 */
final class TypedJsonTest {
    /** The first protocol level at which members do not round the decimals in a {@link JsonNode} to doubles. */
    private static final int EXACT_TREES_LEVEL = 6;

    static class Line {
        long cents;
        int count = 1;
        boolean isGift = false;

        @Nullable String note;
    }

    static class Order {
        @JsonAlias("no")
        @JsonProperty("order-id")
        int id;

        List<Line> lines = List.of();
    }

    static class Preset {
        int size;

        Preset() {
            reset();
        }

        private void reset() {
            size = 0;
        }
    }

    static class Delegating {
        int size;

        Delegating() {
            this(0);
        }

        private Delegating(int size) {
            this.size = size;
        }
    }

    static class Mixed {
        final String item;
        long cents;

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        int version;

        @JsonCreator
        Mixed(@JsonProperty("item") String item) {
            this.item = item;
        }
    }

    record Partial(@JsonIgnoreProperties("cents") Line line) {}

    record Wrapped(@JsonValue JsonNode tree) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Wrapped {}
    }

    record Boxed(Wrapped box) {}

    static class Flat {
        @JsonUnwrapped(prefix = "first_")
        Line first;
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    record Labelled(String itemName, List<String> allLabels) {
        Labelled {
            allLabels = List.copyOf(allLabels);
        }
    }

    record Shelf(List<Labelled> items, List<String> extras) {
        Shelf {
            extras = extras == null ? List.of() : extras;
        }
    }

    enum Wrap {
        @JsonProperty("gift-box")
        GIFT_BOX
    }

    static class Numbers {
        Byte level = null;
        Float gain = null;
        Double ratio = null;
        Boolean on = null;
        Map<Byte, String> names = null;
        float[] gains = null;
        byte[] bytes = null;
        Object any = null;
        Wrap wrap = null;
        Date day = null;
        Number amount = null;
    }

    static class Address {
        String city;
        Optional<String> floor;
        Labelled label = null;
    }

    record Ship(Address to) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static class Sparse {
        String city;
    }

    @JsonIgnoreProperties("removed")
    static class Open {
        @JsonUnwrapped
        Order order;
    }

    record Free(JsonNode data) {}

    private static RequestJson jsonOf(String type) throws ClassNotFoundException {
        return new RequestJson(Class.forName(TypedJsonTest.class.getName() + "$" + type), JsonType.newMapper());
    }

    private static byte[] bytesOf(String json) {
        return json.replace('`', '"').getBytes(UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Line    | {}                                               | cents               | has no default
        Order   | {`lines`: []}                                    | order-id            | has no default
        Order   | {`no`: 1, `lines`: [{`cents`: 1}, {}]}           | lines[1].cents      | has no default
        Order   | {`no`: 1, `lines`: [{`count`: 2}]}               | lines[0].cents      | has no default
        Shelf   | {`items`: [{`item_name`: `a`}]}                  | items[0].all_labels | is missing
        Shelf   | {`items`: [{`all_labels`: []}]}                  | items[0].item_name  | is missing
        Labelled| {`item_name`: `a`, `all_labels`: [null]}         | all_labels          | contains null
        Ship    | {`to`: {}}                                       | to.city             | has no default
        Address | {`city`: `a`, `label`: {`all_labels`: []}}       | label.item_name     | is missing
        Mixed   | {`cents`: 1}                                     | item                | has no default
        Flat    | {`first_cents`: 5, `first_cuont`: 2}             | first_cuont         | first_count
        Numbers | {`ratio`: `NaN`}                                 | ratio               | must be a number
        Numbers | {`amount`: `Infinity`}                           | amount              | must be a number
        Numbers | {`level`: ``}                                    | level               | must be an integer
        Mixed   | {`item`: `tea`}                                  | cents               | has no default
        Numbers | {`day`: `2020-02-31T00:00:00Z`}                  | day                 | must be
        Numbers | {`names`: {`1`: `a`, `01`: `b`}}                 | names               | twice
        Numbers | {`level`: 200}                                   | level               | out of range
        Numbers | {`level`: `200`}                                 | level               | out of range
        Numbers | {`names`: {`200`: `a`}}                          | names               | out of range
        Numbers | {`gain`: 1e39}                                   | gain                | out of range
        Numbers | {`gain`: 1e-60}                                  | gain                | out of range
        Numbers | {`gains`: [1, 1e39]}                             | gains[1]            | out of range
        Numbers | {`ratio`: 1e999}                                 | ratio               | out of range
        Numbers | {`ratio`: 9007199254740993}                      | ratio               | more digits
        Numbers | {`on`: 2}                                        | on                  | true or false
        Numbers | {`any`: {`a`: [1.234567890123456789]}}           | any                 | more digits
        Numbers | {`wrap`: `box`}                                  | wrap                | [gift-box]
        """)
    void requestThatWouldChangeNamesItsField(String type, String json, String field, String problem) {
        assertThatThrownBy(() -> jsonOf(type).decodeTyped(bytesOf(json), /* isRounded= */ false))
                .hasMessageContaining(problem)
                .isInstanceOfSatisfying(
                        InvalidJsonException.class, e -> assertThat(e.field()).isEqualTo(field));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Line    | {`cents`: 0}                       | {`cents`:0,`count`:1,`isGift`:false,`note`:null}
        Ship    | {`to`: {`city`: null}}             | `city`:null
        Sparse  | {}                                 | {}
        Open    | {`no`: 7, `removed`: 1}            | `order-id`:7
        Numbers | {`ratio`: `2.5`, `any`: `NaN`}     | `ratio`:2.5
        Preset  | {}                                 | {`size`:0}
        Numbers | {`names`: {`1`: `a`, `2`: `b`}}    | {`1`:`a`,`2`:`b`}
        Delegating | {}                              | {`size`:0}
        Mixed   | {`cents`: 0, `item`: `tea`}        | `cents`:0
        Partial | {`line`: {}}                       | `count`:1
        Boxed   | {`box`: {`a`: 19.90, `b`: {}}}     | {`a`:19.90,`b`:{}}
        Numbers | {`day`: `2020-02-29`}              | `day`:1582934400000
        Flat    | {`first_cents`: 5}                 | `first_cents`:5
        Shelf   | {`items`: []}                      | `extras`:[]
        Numbers | {`gain`: 0.30000000000000004}      | `gain`:0.3
        Numbers | {`ratio`: 3.14159265358979323846}  | `ratio`:3.141592653589793
        Numbers | {`on`: 1, `level`: -128}           | `on`:true
        Numbers | {`bytes`: [200], `gains`: [0.0]}   | `bytes`:`yA==`
        Numbers | {`any`: [19.90, 12345678901234567890]} | `any`:[19.9,12345678901234567890]
        Free    | {`data`: [19.90, 1.234567890123456789]} | [19.90,1.234567890123456789]
        """)
    void requestWithAClearMeaningIsAccepted(String type, String json, String expected) throws Exception {
        RequestJson request = jsonOf(type);

        byte[] logged = request.encode(request.decodeTyped(bytesOf(json), /* isRounded= */ false));

        assertThat(request.encode(request.decode(logged, EXACT_TREES_LEVEL)))
                .asString(UTF_8)
                .contains(expected.replace('`', '"'));
    }

    @Test
    void treeIsRoundedBelowLevelSixSoARequestThatWouldChangeIsRejected() throws Exception {
        RequestJson request = jsonOf("Free");
        byte[] precise = bytesOf("{`data`: 1.234567890123456789}");

        assertThat(((Free) request.decode(precise, EXACT_TREES_LEVEL - 1)).data.isDouble())
                .isTrue();
        assertThatThrownBy(() -> request.decodeTyped(precise, /* isRounded= */ true))
                .hasMessageContaining("'data' has a number with more digits");
        assertThat(request.decodeTyped(bytesOf("{`data`: 19.90}"), /* isRounded= */ true))
                .isNotNull();
    }
}
