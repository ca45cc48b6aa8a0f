package dev.pando.internal.evolution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.json.JsonCodec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The codec and the declared version decide which results differ. JSON is written with single quotes. */
final class ResultComparisonTest {
    private static final List<Codec<?>> ANY_CODECS = List.of(Codec.strings(), Codec.bytes(), new Binary());

    private static class Binary implements Codec<byte[]> {
        @Override
        public byte[] encode(byte[] value) {
            return value;
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    }

    private static final class LengthOnly extends Binary {
        @Override
        public long resultChecksum(byte[] encoded) {
            return encoded.length;
        }
    }

    private static MachineType<?, ?> type(Codec<?> results, int version) {
        return new MachineType<>("m", Codec.longs(), results).withVersion(version);
    }

    /** Also checks that both members reach the same verdict. */
    private static boolean differ(MachineType<?, ?> a, String resultA, MachineType<?, ?> b, String resultB) {
        byte[] bytesA = resultA.replace('\'', '"').getBytes(UTF_8);
        byte[] bytesB = resultB.replace('\'', '"').getBytes(UTF_8);
        boolean verdict = ResultComparison.differ(a, bytesA, b, bytesB);
        assertThat(ResultComparison.differ(b, bytesB, a, bytesA)).isEqualTo(verdict);
        return verdict;
    }

    private static void assertJsonVerdict(String one, String other, boolean expected) {
        for (Codec<?> codec : ANY_CODECS) {
            assertThat(differ(type(codec, 0), one, type(codec, 0), other)).isEqualTo(expected);
            assertThat(differ(type(Codec.strings(), 0), one, type(codec, 1), other))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':1,'b':2}             | {'b':2,'a':1}
            {'sum':1}                 | ` { 'sum' : 1 } `
            {'a':'é/😀\\n'}           | {'\\u0061':'\\u00E9\\/\\ud83d\\ude00\\u000a'}
            [1.0E10,0.002,-0.0,1]     | [10000000000,2.0E-3,0,1.00]
            [1.0E23,2.82879384806159008E17] | [9.999999999999999E22,282879384806159000]
            [9007199254740993]        | [9007199254740993.0]
            {'sum':1}                 | {'sum':1,'currency':'EUR'}
            {'sum':1}                 | {'total':2}
            {'a':1,'b':null}          | {'a':1}
            {'a':{'b':{}}}            | {'a':{'b':{'c':[1]}}}
            {'a':[{'b':1},{'b':2}]}   | {'a':[{'b':2,'c':3},{'b':1,'c':4}]}
            [{'a':1},{'b':1}]         | [{'a':1},{'b':1,'a':2}]
            [[1,2],[3]]               | [[3],[2,1]]
            """)
    void spellingOrderAndUnsharedFieldsDoNotCount(String one, String other) {
        assertJsonVerdict(one, other, false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'sum':1}                 | {'sum':2}
            {'sum':1}                 | {'currency':'EUR','sum':2}
            {'sum':1}                 | {'sum':'1'}
            {'sum':16777216}          | {'sum':16777217,'c':0}
            {'sum':0.1}               | {'sum':0.10000000000000002,'c':0}
            {'id':9007199254740992}   | {'id':9007199254740993,'c':0}
            [0.12345678901234567890123] | [0.12345678901234567890124]
            {'a':'ab'}                | {'a':'ba','c':0}
            {'a':1,'b':2}             | {'a':2,'b':1,'c':0}
            {'a':{'b':true}}          | {'a':{'b':false,'c':0}}
            {'a':[1]}                 | {'a':[1,1],'c':0}
            {'a':[]}                  | {'a':[1],'c':0}
            {'a':null}                | {'a':{'b':1},'c':0}
            [{'b':1},{'b':2}]         | [{'b':1,'c':0},{'b':3,'c':0}]
            [{'a':1,'b':1},{'a':2,'b':2}] | [{'a':1,'b':2},{'a':2,'b':1}]
            """)
    void aChangedValueInASharedFieldCounts(String one, String other) {
        assertJsonVerdict(one, other, true);
    }

    @Test
    void longsAndTextAreComparedBetweenVersionsAndBehindWrappers() {
        for (Codec<?> codec : List.of(Codec.longs(), Codec.strings())) {
            Codec<?> wrapped = codec.withRequiredVersion(command -> 0).withRequiredRole((request, usual) -> usual);

            assertThat(differ(type(codec, 0), "12345678", type(wrapped, 1), "12345679"))
                    .isTrue();
            assertThat(differ(type(codec, 0), "12345678", type(wrapped, 1), "12345678"))
                    .isFalse();
        }
    }

    @Test
    void otherBytesAreComparedOnlyAtTheSameVersion() {
        assertThat(differ(type(Codec.bytes(), 2), "1", type(new Binary(), 2), "2"))
                .isTrue();
        assertThat(differ(type(new Binary(), 1), "1", type(new Binary(), 2), "2"))
                .isFalse();
    }

    @Test
    void anOverriddenChecksumDecidesAtTheSameVersion() {
        MachineType<?, ?> type = type(new LengthOnly(), 1);

        assertThat(differ(type, "{'a':1}", type, "{'a':2}")).isFalse();
        assertThat(differ(type, "{'a':1}", type, "{'a':1,'b':2}")).isTrue();
        assertThat(differ(type, "{'a':1}", type(new LengthOnly(), 2), "{'a':22}"))
                .isFalse();
    }

    @Test
    @SuppressWarnings("ReferenceEquality")
    void resultsOfDifferentKindsOfCodecAreNotCompared() {
        List<Codec<?>> kinds =
                List.of(Codec.longs(), Codec.strings(), Codec.bytes(), new LengthOnly(), JsonCodec.of(Long.class));
        for (Codec<?> one : kinds) {
            for (Codec<?> other : kinds) {
                assertThat(differ(type(one, 0), "1", type(other, 0), "22")).isEqualTo(one == other);
            }
        }
    }

    @Test
    void textAndJsonDifferOnlyWithTheSameBuiltInCodecAndVersion() {
        assertThat(differ(type(Codec.strings(), 0), "none", type(Codec.strings(), 0), "{}"))
                .isTrue();
        assertThat(differ(type(Codec.strings(), 0), "none", type(Codec.strings(), 1), "{}"))
                .isFalse();
        assertThat(differ(type(Codec.bytes(), 0), "none", type(new Binary(), 0), "{}"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1,]", "[1 2]", "[1]x", "[-]", "[1.]", "[1e]", "[tru]", "{a:1}", "['\\x']", "['\\u12']"})
    void malformedJsonIsText(String text) {
        MachineType<?, ?> type = type(Codec.strings(), 0);

        assertThat(differ(type, text, type, " " + text)).isTrue();
    }

    @Test
    void truncatedOrTooDeepJsonIsText() {
        MachineType<?, ?> type = type(Codec.strings(), 0);
        String whole = "{'a\\'é': [-1.5e+3, true, {'b':null}, []]}";
        for (int length = 0; length < whole.length(); length++) {
            String truncated = whole.substring(0, length);
            assertThat(differ(type, truncated, type, " " + truncated)).isTrue();
        }
        String deep = "[".repeat(100_000) + "]".repeat(100_000);
        assertThat(differ(type, deep, type, " " + deep)).isTrue();
    }
}
