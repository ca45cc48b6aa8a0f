package dev.pando.core.encoding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class Utf8TextTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "a", "grün\r\n", "пароль\n", "\ufffd"})
    void utf8IsDecodedWithOrWithoutAByteOrderMark(String text) {
        assertThat(Utf8Text.decode(text.getBytes(UTF_8), "It")).isEqualTo(text);
        assertThat(Utf8Text.decode(("\ufeff" + text).getBytes(UTF_8), "It")).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"UTF-16, secret", "UTF-16LE, secret", "UTF-16BE, secret", "UTF-32, secret", "ISO-8859-1, secret größe"})
    void anotherEncodingIsRejectedWithTheRemedy(Charset charset, String text) {
        assertThatThrownBy(() -> Utf8Text.decode(text.getBytes(charset), "The file a"))
                .hasMessageStartingWith("The file a is not UTF-8 text")
                .hasMessageEndingWith("Save it as UTF-8.")
                .hasMessageNotContaining("secret");
    }
}
