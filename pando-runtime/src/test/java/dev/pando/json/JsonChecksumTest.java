package dev.pando.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checksum of a JSON result ignores order and white space, and nothing else. */
@Tag("extended")
final class JsonChecksumTest {
    private static long of(String json) {
        return JsonCodec.of(Object.class).resultChecksum(json.replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void theOrderOfPropertiesAndElementsIsIgnored() {
        assertThat(of("{'a':[1,{'x':',]\\'','y':'\\\\'},[]],'b':null}"))
                .isEqualTo(of("{'b':null,'a':[[],{'y':'\\\\','x':',]\\''},1]}"));
    }

    @Test
    void indentationAndLineSeparatorsAreIgnored() {
        assertThat(of("{\n  'a' : [ 1, 2 ],\n  'b' : 3\n}"))
                .isEqualTo(of("{\r\n\t'b' : 3,\r\n\t'a' : [ 2, 1 ]\r\n}"))
                .isEqualTo(of("{'a':[1,2],'b':3}"));
    }

    @Test
    void otherDifferencesCount() {
        assertThat(Stream.of(
                                "12",
                                "21",
                                "'12'",
                                "'1 2'",
                                "'1,2'",
                                "'2,1'",
                                "'\\n'",
                                "'n'",
                                "[]",
                                "{}",
                                "[[]]",
                                "[1,2]",
                                "[1,2,2]",
                                "[[1,2],[3,4]]",
                                "[[1,3],[2,4]]",
                                "{'a':1,'b':2}",
                                "{'a':2,'b':1}",
                                "{'a':[1],'b':[2]}",
                                "{'a':[2],'b':[1]}")
                        .map(JsonChecksumTest::of))
                .doesNotHaveDuplicates();
    }

    @Test
    void anyBytesHaveAChecksum() {
        assertThat(Stream.of("", "]", "'\\", "{'a", "[".repeat(1_000_000)).map(JsonChecksumTest::of))
                .doesNotHaveDuplicates();
    }
}
