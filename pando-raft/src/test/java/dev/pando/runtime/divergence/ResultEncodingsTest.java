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

/**
 * Members compare checksums of their results to detect divergence. During an upgrade, they may encode the same result
 * differently, which must not count. A different result must count wherever the difference can be proven.
 *
 * <p>Each member here has one result that matters, and has rejected all other commands. JSON is written with single
 * quotes.
 */
final class ResultEncodingsTest {
    private static final Codec<JsonNode> TREES = JsonCodec.of(JsonNode.class);
    private static final String REJECTED = "rejected";
    private static final int RESULT_INDEX = 100;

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

    /** Returns the checksums of a member that has applied up to {@code lastIndex}, with the result at RESULT_INDEX. */
    private static ResultChecksums instance(Codec<?> codec, int version, String result, int lastIndex) {
        MachineType<?, ?> type = new MachineType<>("m", Codec.longs(), codec).withVersion(version);
        ResultChecksums checksums = new ResultChecksums("m", ResultFormat.of(type), null);
        byte[] encoded = result.replace('\'', '"').getBytes(UTF_8);
        for (int index = 1; index <= lastIndex; index++) {
            if (index != RESULT_INDEX || result.equals(REJECTED)) {
                checksums.add(index, ResultChecksums.REJECTED);
            } else {
                checksums.add(index, 0, codec.resultChecksum(encoded), encoded);
            }
        }
        return checksums;
    }

    private static ResultChecksums withLastResult(Codec<?> codec, String result) {
        return instance(codec, 0, result, RESULT_INDEX);
    }

    private static ResultChecksums withEarlierResult(Codec<?> codec, String result) {
        return instance(codec, 0, result, 2 * RESULT_INDEX);
    }

    private static Packet.Checksums packetOf(ResultChecksums sender) {
        return sender.reportAfter(0).toPacket("m", 1, true);
    }

    private static boolean findsDivergence(ResultChecksums own, ResultChecksums peer) {
        return compare(own, peer).isContradicting();
    }

    private static PeerComparison compare(ResultChecksums own, ResultChecksums peer) {
        PeerComparison comparison = new PeerComparison(1);
        comparison.receive(ChecksumReport.of(packetOf(peer)));
        comparison.compare(own);
        return comparison;
    }

    /** Whether the members diverge. Also checks that both reach the same verdict. */
    private static boolean diverge(ResultChecksums one, ResultChecksums other) {
        assertThat(findsDivergence(other, one)).isEqualTo(findsDivergence(one, other));
        return findsDivergence(one, other);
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
            assertThat(diverge(withLastResult(codec, before), withLastResult(codec, after)))
                    .isFalse();
            assertThat(diverge(withEarlierResult(codec, before), withEarlierResult(codec, after)))
                    .isFalse();
        }
        assertThat(diverge(
                        withLastResult(JsonCodec.of(Receipt.class), before),
                        withLastResult(Jackson3Codec.of(NewReceipt.class), after)))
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
        assertThat(diverge(withLastResult(TREES, one), withLastResult(TREES, other)))
                .isTrue();
        assertThat(diverge(withEarlierResult(TREES, one), withEarlierResult(TREES, other)))
                .isTrue();
    }

    @Test
    void anyDifferenceCountsBetweenEqualRecordTypes() {
        ResultChecksums one = withEarlierResult(JsonCodec.of(Receipt.class), "{'sum':1,'lines':[{'note':null}]}");
        ResultChecksums other = withEarlierResult(Jackson3Codec.of(Receipt.class), "{'sum':1,'lines':[{'note':'x'}]}");

        assertThat(diverge(one, other)).isTrue();
    }

    @Test
    void sharedFieldsOfTheLastResultAreComparedBetweenReleases() {
        ResultChecksums old = withLastResult(JsonCodec.of(Receipt.class), "{'sum':1}");

        assertThat(diverge(old, withLastResult(JsonCodec.of(NewReceipt.class), "{'sum':2,'currency':'EUR'}")))
                .isTrue();
    }

    @Test
    void binaryResultsAreComparedOnlyWithTheSameCodecAndVersion() {
        ResultChecksums own = withLastResult(new Binary(), "a");

        assertThat(diverge(own, withLastResult(new Binary(), "b"))).isTrue();
        assertThat(diverge(own, withLastResult(new NewBinary(), "b"))).isFalse();
        assertThat(compare(own, withLastResult(new NewBinary(), "b")).hasOtherEncoding())
                .isTrue();
        assertThat(diverge(own, instance(new Binary(), /* version= */ 1, "b", RESULT_INDEX)))
                .isFalse();
        assertThat(diverge(own, withLastResult(new NewBinary(), REJECTED))).isTrue();
    }

    @Test
    void wrappedCodecsAreComparedLikeTheCodecsInside() {
        ResultChecksums own = withLastResult(wrapped(new Binary()), "a");

        assertThat(diverge(own, withLastResult(wrapped(new NewBinary()), "b"))).isFalse();
        assertThat(diverge(own, withLastResult(new Binary(), "b"))).isTrue();
        for (Codec<?> codec : List.of(TREES, JsonCodec.of(Receipt.class), Codec.longs(), Codec.strings())) {
            assertThat(withLastResult(wrapped(codec), "a").format())
                    .isEqualTo(withLastResult(codec, "a").format());
        }
    }

    static Codec<?> wrapped(Codec<?> codec) {
        return codec.withRequiredVersion(command -> 0).withRequiredRole((request, usual) -> usual);
    }

    @Test
    void longsAreComparedBetweenVersions() {
        assertThat(diverge(
                        withLastResult(Codec.longs(), "a"),
                        instance(Codec.longs(), /* version= */ 1, "b", RESULT_INDEX)))
                .isTrue();
    }

    @Test
    void olderPandoNeitherJudgesJsonNorIsJudgedByIt() {
        ResultChecksums withoutStructure = withLastResult(Codec.longs(), "{'sum':1}");
        for (Codec<?> codec : List.of(JsonCodec.of(Receipt.class), Codec.strings())) {
            ResultChecksums upgraded = withLastResult(codec, "{'sum':1,'currency':'EUR'}");

            assertThat(findsDivergence(upgraded, withoutStructure)).isFalse();
            assertThat(compare(upgraded, withoutStructure).hasOtherEncoding()).isTrue();
            assertThat(packetOf(upgraded).machine()).isNotEqualTo("m");
            assertThat(ChecksumReport.machineOf(packetOf(upgraded))).isEqualTo("m");
        }
        assertThat(packetOf(withLastResult(Codec.strings(), "text")).machine()).isEqualTo("m");
    }

    @Test
    void reportOfALongHistoryFitsIntoAPacket() {
        ResultChecksums checksums = withLastResult(TREES, "{'sum':1}");
        for (long index = 128; index < 20_000_000; index += 64) {
            checksums.add(index, 0);
        }

        assertThat(packetOf(checksums).checkpoints()).hasSizeLessThanOrEqualTo(Packet.Checksums.MAX_CHECKPOINTS);
        assertThat(diverge(checksums, checksums)).isFalse();
    }

    @Test
    void truncatedOrTooDeepJsonHasNoStructure() {
        ResultFormat format = withLastResult(TREES, "{}").format();
        byte[] whole = "{\"a\\\"\": [1.5, true, {\"b\":null}, []]}".getBytes(UTF_8);

        assertThat(JsonStructure.of(whole, format)).isNotNull();
        for (int length = 0; length < whole.length; length++) {
            assertThat(JsonStructure.of(Arrays.copyOf(whole, length), format)).isNull();
        }
        assertThat(JsonStructure.of("[".repeat(100_000).getBytes(UTF_8), format))
                .isNull();
    }
}
