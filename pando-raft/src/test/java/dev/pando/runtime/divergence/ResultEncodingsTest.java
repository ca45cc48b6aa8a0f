package dev.pando.runtime.divergence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.evolution.JsonStructure;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.json.Jackson3Codec;
import dev.pando.json.JsonCodec;
import dev.pando.transport.Packet;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another encoding is no divergence, and another result is one wherever that can be proven. */
final class ResultEncodingsTest {
    private static final Codec<JsonNode> TREES = JsonCodec.of(JsonNode.class);
    private static final String REJECTED = "rejected";

    public record Receipt(long sum, List<Line> lines) {}

    public record Line(String note) {}

    public record NewReceipt(long sum, List<Line> lines, String currency) {}

    public record WithMap(Map<String, Long> details) {}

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

    private static final class NewBinary extends Binary {}

    /** Returns an instance with a result at index 100, which is a checkpoint only if it is the last index. */
    private static ResultChecksums instance(Codec<?> codec, int version, String result, int lastIndex) {
        MachineType<?, ?> type = new MachineType<>("m", Codec.longs(), codec).withVersion(version);
        ResultChecksums checksums = new ResultChecksums("m", ResultFormat.of(type), null);
        byte[] encoded = result.replace('\'', '"').getBytes(UTF_8);
        for (int index = 1; index <= lastIndex; index++) {
            if (index != 100 || result.equals(REJECTED)) {
                checksums.add(index, ResultChecksums.REJECTED);
            } else {
                checksums.add(index, 0, codec.resultChecksum(encoded), encoded);
            }
        }
        return checksums;
    }

    private static ResultChecksums last(Codec<?> codec, String result) {
        return instance(codec, 0, result, 100);
    }

    private static ResultChecksums earlier(Codec<?> codec, String result) {
        return instance(codec, 0, result, 200);
    }

    private static Packet.Checksums packetOf(ResultChecksums sender) {
        return sender.reportAfter(0).toPacket("m", 1, true);
    }

    private static boolean finds(ResultChecksums own, ResultChecksums peer) {
        return compare(own, peer).isContradicting();
    }

    private static PeerComparison compare(ResultChecksums own, ResultChecksums peer) {
        PeerComparison comparison = new PeerComparison(1);
        comparison.receive(ChecksumReport.of(packetOf(peer)));
        comparison.compare(own);
        return comparison;
    }

    private static boolean diverge(ResultChecksums one, ResultChecksums other) {
        assertThat(finds(other, one)).isEqualTo(finds(one, other));
        return finds(one, other);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {'sum':1}          | {'sum':1,'currency':'EUR'}
            {'sum':1}          | {'total':1}
            {'a':1,'b':2}      | {'b':2,'a':1}
            {'sum':1}          | { 'sum' : 1 }
            {'sum':1}          | {'sum':{'amount':1}}
            {'sum':1}          | {'sum':1.0}
            {'sum':1}          | {'sum':'1'}
            {'a':1,'b':null}   | {'a':1}
            {'a':[]}           | {'a':{'items':[]}}
            {'a':[{'b':1}]}    | {'a':[{'b':1,'c':2}]}
            [{'a':1},{'b':1}]  | [{'a':1},{'b':1,'a':2}]
            """)
    void otherJsonFieldsAreNoDivergence(String before, String after) {
        for (Codec<?> codec :
                List.of(TREES, JsonCodec.of(WithMap.class), Jackson3Codec.of(Map.class), Codec.strings())) {
            assertThat(diverge(last(codec, before), last(codec, after))).isFalse();
            assertThat(diverge(earlier(codec, before), earlier(codec, after))).isFalse();
        }
        assertThat(diverge(last(JsonCodec.of(Receipt.class), before), last(Jackson3Codec.of(NewReceipt.class), after)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {'sum':1}          | {'sum':2}
            {'a':{'b':true}}   | {'a':{'b':false}}
            {'a':[1]}          | {'a':[1,1]}
            {'a':[]}           | {'a':[1]}
            {'a':null}         | {'a':{'b':1}}
            []                 | [{'a':1}]
            {'sum':1}          | rejected
            """)
    void otherJsonValuesAreADivergence(String one, String other) {
        assertThat(diverge(last(TREES, one), last(TREES, other))).isTrue();
        assertThat(diverge(earlier(TREES, one), earlier(TREES, other))).isTrue();
    }

    @Test
    void anyDifferenceCountsBetweenEqualRecordTypes() {
        ResultChecksums one = earlier(JsonCodec.of(Receipt.class), "{'sum':1,'lines':[{'note':null}]}");
        ResultChecksums other = earlier(Jackson3Codec.of(Receipt.class), "{'sum':1,'lines':[{'note':'x'}]}");

        assertThat(diverge(one, other)).isTrue();
    }

    @Test
    void sharedFieldsOfTheLastResultAreComparedBetweenReleases() {
        ResultChecksums old = last(JsonCodec.of(Receipt.class), "{'sum':1}");

        assertThat(diverge(old, last(JsonCodec.of(NewReceipt.class), "{'sum':2,'currency':'EUR'}")))
                .isTrue();
    }

    @Test
    void binaryResultsAreComparedOnlyWithTheSameCodecAndVersion() {
        ResultChecksums own = last(new Binary(), "a");

        assertThat(diverge(own, last(new Binary(), "b"))).isTrue();
        assertThat(diverge(own, last(new NewBinary(), "b"))).isFalse();
        assertThat(compare(own, last(new NewBinary(), "b")).hasOtherEncoding()).isTrue();
        assertThat(diverge(own, instance(new Binary(), 1, "b", 100))).isFalse();
        assertThat(diverge(own, last(new NewBinary(), REJECTED))).isTrue();
    }

    @Test
    void wrappedCodecsAreComparedLikeTheCodecsInside() {
        ResultChecksums own = last(wrapped(new Binary()), "a");

        assertThat(diverge(own, last(wrapped(new NewBinary()), "b"))).isFalse();
        assertThat(diverge(own, last(new Binary(), "b"))).isTrue();
        for (Codec<?> codec : List.of(TREES, JsonCodec.of(Receipt.class), Codec.longs(), Codec.strings())) {
            assertThat(last(wrapped(codec), "a").format())
                    .isEqualTo(last(codec, "a").format());
        }
    }

    static Codec<?> wrapped(Codec<?> codec) {
        return codec.withRequiredVersion(command -> 0).withRequiredRole((request, usual) -> usual);
    }

    @Test
    void longsAreComparedBetweenVersions() {
        assertThat(diverge(last(Codec.longs(), "a"), instance(Codec.longs(), 1, "b", 100)))
                .isTrue();
    }

    @Test
    void olderPandoNeitherJudgesJsonNorIsJudgedByIt() {
        ResultChecksums withoutStructure = last(Codec.longs(), "{'sum':1}");
        for (Codec<?> codec : List.of(JsonCodec.of(Receipt.class), Codec.strings())) {
            ResultChecksums upgraded = last(codec, "{'sum':1,'currency':'EUR'}");

            assertThat(finds(upgraded, withoutStructure)).isFalse();
            assertThat(compare(upgraded, withoutStructure).hasOtherEncoding()).isTrue();
            assertThat(packetOf(upgraded).machine()).isNotEqualTo("m");
            assertThat(ChecksumReport.machineOf(packetOf(upgraded))).isEqualTo("m");
        }
        assertThat(packetOf(last(Codec.strings(), "text")).machine()).isEqualTo("m");
    }

    @Test
    void reportOfALongHistoryFitsIntoAPacket() {
        ResultChecksums checksums = last(TREES, "{'sum':1}");
        for (long index = 128; index < 20_000_000; index += 64) {
            checksums.add(index, 0);
        }

        assertThat(packetOf(checksums).checkpoints()).hasSizeLessThanOrEqualTo(Packet.Checksums.MAX_CHECKPOINTS);
        assertThat(diverge(checksums, checksums)).isFalse();
    }

    @Test
    void truncatedOrTooDeepJsonHasNoStructure() {
        ResultFormat format = last(TREES, "{}").format();
        byte[] whole = "{\"a\\\"\": [1.5, true, {\"b\":null}, []]}".getBytes(UTF_8);

        assertThat(JsonStructure.of(whole, format)).isNotNull();
        for (int length = 0; length < whole.length; length++) {
            assertThat(JsonStructure.of(Arrays.copyOf(whole, length), format)).isNull();
        }
        assertThat(JsonStructure.of("[".repeat(100_000).getBytes(UTF_8), format))
                .isNull();
    }
}
