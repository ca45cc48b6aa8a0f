package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.calls.QueryCodec;
import dev.pando.service.tools.Frame;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.RequestJson;
import dev.pando.service.values.RowJson;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that {@link Exponents} rejects a request with a number such as 1e99999999, on which arithmetic would take too
 * long. The JSON in this class has single quotes in place of double ones.
 */
final class ExponentsTest {
    private static final BigDecimal ABSURD = new BigDecimal("1e99999999");
    private static final RequestJson ANY = new RequestJson(Any.class, JsonType.newMapper());

    record Any(
            @Nullable BigDecimal decimal,
            @Nullable BigInteger integer,
            @Nullable Number number,
            @Nullable Object object,
            @Nullable JsonNode tree,
            @Nullable Duration time,
            @Nullable Map<BigDecimal, String> keys,
            @Nullable List<BigDecimal> list,
            @Nullable String text) {}

    /** Stands for a record whose constructor computes with its amount, and so must never receive an absurd one. */
    record Rounded(BigDecimal amount) {
        Rounded {
            assertThat(amount).isNotEqualTo(ABSURD);
        }
    }

    record Pay(BigDecimal amount) implements Command<Void> {}

    record Above(BigDecimal amount) implements Query<Long> {}

    record AsText(
            @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal amount) {}

    record AsKey(Map<BigDecimal, String> amounts) {}

    record Untyped(Object amount) {}

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e99999999", "-1.5E-99999999", "0e+10001", "1e00010001", "1e99999999999999999999"})
    void absurdExponentIsRejectedInEveryPlaceThatHoldsANumber(String absurd) {
        for (String field : List.of("decimal", "integer", "number", "object", "tree", "time")) {
            assertRejected("{'" + field + "':" + absurd + "}", field);
        }
        assertRejected("{'decimal':' " + absurd + "'}", "decimal");
        assertRejected("{'number':'" + absurd + "'}", "number");
        assertRejected("{'keys':{'" + absurd + "':''}}", "keys");
        assertRejected("{'list':[1,'" + absurd + "']}", "list[1]");
    }

    private static void assertRejected(String request, String field) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ANY.decodeTyped(json(request), false))
                .withMessage("The field '" + field + "' has an exponent outside -10000 to 10000.");
    }

    @Test
    void escapesAndOtherScriptsDoNotHideAnExponent() {
        assertRejected("{'decimal':'1\\u006599999999'}", "decimal");
        assertRejected("{'decimal':'1e٩٩٩٩٩٩٩٩'}", "decimal");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e308", "1e-400", "1e5000", "1e10000", "1e-10000", "1e0000001"})
    void largeExponentsAndTextThatLooksLikeOneAreAccepted(String large) {
        Any request = (Any)
                ANY.decodeTyped(json("{'decimal':" + large + ",'text':'1e99999999','object':'1e99999999'}"), false);

        assertThat(request.decimal()).isEqualTo(new BigDecimal(large));
        assertThat(ANY.decode(ANY.encode(request), 6)).isEqualTo(request);
    }

    @Test
    void constructorNeverSeesAnAbsurdDecimal() {
        RequestJson rounded = new RequestJson(Rounded.class, JsonType.newMapper());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> rounded.decodeTyped(json("{'amount':'1e99999999'}"), false))
                .withMessageContaining("exponent");
    }

    @Test
    void javaCallerCannotEncodeAnAbsurdDecimal() {
        for (Object request : List.of(
                new Pay(ABSURD),
                new Pay(new BigDecimal("1e-99999999")),
                new AsText(ABSURD),
                new AsKey(Map.of(ABSURD, "")),
                new Untyped(List.of(new DecimalNode(ABSURD))))) {
            RequestJson type = new RequestJson(request.getClass(), JsonType.newMapper());

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> type.encode(request))
                    .withMessageContaining("exponent");
        }
    }

    @Test
    void memberRejectsNewRequestsButReadsLoggedCommandsAndStoredRows() {
        Service service = Service.named("bank").command("pay", Pay.class).query("above", Above.class);
        CommandCodec commands = new CommandCodec(service.definition());
        byte[] amount = json("{'amount':1E+99999999}");
        byte[] command = Frame.encode(Frame.PLAIN, "pay", amount);

        assertThatIllegalArgumentException().isThrownBy(() -> commands.checkNew(command, 7));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new QueryCodec(service.definition()).decode(Frame.encode(Frame.PLAIN, "above", amount)));
        assertThat(commands.decode(command)).isEqualTo(new Pay(ABSURD));
        assertThat(new RowJson<>(Pay.class, JsonType.newMapper()).decode(amount).value())
                .isEqualTo(new Pay(ABSURD));
    }
}
