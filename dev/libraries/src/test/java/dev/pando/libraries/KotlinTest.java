package dev.pando.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.module.kotlin.ExtensionsKt;
import dev.pando.Codec;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.json.JsonCodec;
import dev.pando.libraries.app.Orders;
import dev.pando.service.Command;
import dev.pando.service.Service;
import java.time.Instant;
import kotlin.Pair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses {@link Pair}, a data class of Kotlin's standard library, so that the build needs no Kotlin compiler. */
final class KotlinTest {
    record Echo(Pair<String, Instant> pair) implements Command<Pair<String, Instant>> {}

    record NoState() {}

    @Test
    @Tag("slow")
    @Tag("real-clock")
    void aServiceWithKotlinsMapperTakesAndReturnsDataClasses() {
        Service service =
                Service.named("echo", ExtensionsKt.jacksonObjectMapper()).command("echo", Echo.class);
        RaftOptions options = service.onHeap(NoState::new)
                .onCommand(Echo.class, (state, echo) -> echo.pair())
                .register(Raft.options().ephemeral());
        Pair<String, Instant> pair = new Pair<>("start", Instant.EPOCH);

        try (Member member = options.start(":0")) {
            assertThat(service.of(member).withKey("key").submit(new Echo(pair))).isEqualTo(pair);
        }
    }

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
