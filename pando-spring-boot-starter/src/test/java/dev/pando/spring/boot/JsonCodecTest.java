package dev.pando.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.json.JsonCodec;
import org.junit.jupiter.api.Test;

/** {@link JsonCodec} compiles and runs with the Jackson that Spring Boot brings: 2 on Boot 3, and 3 on Boot 4. */
final class JsonCodecTest {
    record Order(String item, int count) {}

    @Test
    void jsonIsTheSameWithJackson2And3() {
        JsonCodec<Order> codec = JsonCodec.of(Order.class);
        byte[] json = "{\"item\":\"tree\",\"count\":3}".getBytes(UTF_8);
        assertThat(codec.encode(new Order("tree", 3))).isEqualTo(json);
        assertThat(codec.decode(json)).isEqualTo(new Order("tree", 3));
    }
}
