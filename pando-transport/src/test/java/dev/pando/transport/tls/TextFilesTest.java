package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFilesTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void textIsDecodedWithOrWithoutAByteOrderMark(Charset charset) {
        for (String text : List.of("", "a", "grün\r\n", "пароль\r\n")) {
            assertThat(TextFiles.decode(text.getBytes(charset))).isEqualTo(text);
            assertThat(TextFiles.decode(("\ufeff" + text).getBytes(charset))).isEqualTo(text);
        }
    }

    @Test
    void trailingNulsDoNotMakeUtf8LookLikeUtf16() {
        for (String text : List.of("text\0", "text\0\0\0", "\0\0\0\0")) {
            assertThat(TextFiles.decode(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
        }
    }
}
