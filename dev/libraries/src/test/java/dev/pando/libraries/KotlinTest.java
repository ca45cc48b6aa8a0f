package dev.pando.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.module.kotlin.ExtensionsKt;
import dev.pando.Codec;
import dev.pando.json.JsonCodec;
import dev.pando.libraries.app.Orders;
import java.time.Instant;
import kotlin.Pair;
import org.junit.jupiter.api.Test;

/** Uses {@link Pair}, a data class of Kotlin's standard library, so that the build needs no Kotlin compiler. */
final class KotlinTest {
    @Test
    void aDataClassWithoutTheKotlinModuleFailsToDecodeWithTheRemedy() {
        byte[] json = "{\"first\":1,\"second\":2}".getBytes(UTF_8);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(Pair.class).decode(json))
                .withMessageEndingWith("needs jackson-module-kotlin: pass jacksonObjectMapper() to the codec.");
    }

    @Test
    void kotlinsMapperGainsTimesAndSealedTypes() {
        Codec<Pair<Instant, Orders.Command>> codec =
                JsonCodec.of(new TypeReference<>() {}, ExtensionsKt.jacksonObjectMapper());
        Pair<Instant, Orders.Command> pair = new Pair<>(Instant.EPOCH, Orders.SAMPLE);

        assertThat(codec.decode(codec.encode(pair))).isEqualTo(pair);
    }
}
