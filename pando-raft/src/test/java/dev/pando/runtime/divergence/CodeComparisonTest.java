package dev.pando.runtime.divergence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.evolution.MachineCode;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.json.JsonCodec;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Members compare checksums of their results to detect divergence. Between members with the same code, any difference
 * counts. Members with different code, as in an upgrade, compare only the JSON fields that they share.
 *
 * <p>The records below stand for two releases of a state machine class. JSON is written with single quotes.
 */
final class CodeComparisonTest {
    private static final Codec<?> MAPS = JsonCodec.of(Map.class);
    private static final String OLD = "{'a':1}";
    private static final String NEW = "{'a':1,'b':2}";

    record Machine(Object setting) {}

    record NewMachine() {}

    /** Returns the checksums of a member whose state machine has produced these results. */
    private static ResultChecksums instance(Object machine, Codec<?> codec, String... results) {
        ResultFormat format = ResultFormat.of(new MachineType<>("m", Codec.longs(), codec));
        ResultChecksums checksums = new ResultChecksums("m", format, new MachineCode(machine, codec));
        for (String result : results) {
            apply(checksums, result, 1);
        }
        return checksums;
    }

    /** Applies one command per millisecond. */
    private static ResultChecksums apply(ResultChecksums checksums, String result, int count) {
        byte[] encoded = result.replace('\'', '"').getBytes(UTF_8);
        for (int i = 0; i < count; i++) {
            long index = checksums.lastIndex() + 1;
            checksums.add(index, index, MAPS.resultChecksum(encoded), encoded);
        }
        return checksums;
    }

    private static PeerComparison compare(ResultChecksums own, ResultChecksums peer) {
        PeerComparison comparison = new PeerComparison(1);
        comparison.receive(ChecksumReport.of(peer.reportAfter(0).toPacket("m", 1, true)));
        comparison.compare(own);
        return comparison;
    }

    private static boolean diverge(ResultChecksums own, ResultChecksums peer) {
        return compare(own, peer).isContradicting();
    }

    /** Whether two state machines diverge if both return the first result, and then only one adds a JSON key. */
    private static boolean newKeyCounts(Object one, Object other, String firstResult) {
        return diverge(instance(one, MAPS, firstResult, OLD), instance(other, MAPS, firstResult, NEW));
    }

    @Test
    void otherKeysAreADivergenceWithTheSameCode() {
        assertThat(newKeyCounts(new Machine(true), new Machine(true), "{}")).isTrue();
    }

    @Test
    void lambdasOfCodecWrappersAreNoSettings() {
        Codec<?> wrapped = ResultEncodingsTest.wrapped(MAPS);

        assertThat(diverge(instance(new NewMachine(), wrapped, OLD), instance(new NewMachine(), wrapped, NEW)))
                .isTrue();
    }

    @Test
    void otherKeysAreNoDivergenceWithAnotherClass() {
        assertThat(newKeyCounts(new Machine(true), new NewMachine(), OLD)).isFalse();
    }

    @Test
    void flagOrLambdaMaySelectAnotherEncoding() {
        Supplier<String> before = () -> OLD;
        Supplier<String> after = () -> NEW;

        assertThat(newKeyCounts(new Machine(false), new Machine(true), "{}")).isFalse();
        assertThat(newKeyCounts(new Machine(before), new Machine(after), "[]")).isFalse();
    }

    @Test
    void otherSettingsAreTheSameCodeAfterAnEqualResult() {
        assertThat(newKeyCounts(new Machine("east"), new Machine("west"), OLD)).isTrue();
    }

    @Test
    void mappersAreTheSameCodeOnlyWithTheSameSettings() {
        ObjectMapper sparse = new ObjectMapper().setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);
        ResultChecksums own = withMapper(new ObjectMapper(), NEW);

        assertThat(diverge(own, withMapper(new ObjectMapper(), OLD))).isTrue();
        assertThat(diverge(own, withMapper(sparse, OLD))).isFalse();
    }

    private static ResultChecksums withMapper(ObjectMapper mapper, String result) {
        return instance(new NewMachine(), JsonCodec.of(Map.class, mapper), OLD, result);
    }

    @Test
    void peersOfTwoReleasesOutvoteAWrongFieldUnderLoad() {
        ResultChecksums wrong = apply(instance(new Machine(1), MAPS), "{'a':7}", 5_500);
        ResultChecksums old = apply(instance(new Machine(1), MAPS), OLD, 3_300);
        ResultChecksums upgraded = apply(instance(new NewMachine(), MAPS), NEW, 3_100);

        assertThat(diverge(old, upgraded)).isFalse();
        assertThat(compare(old, upgraded).hasOtherEncoding()).isTrue();
        assertThat(diverge(wrong, upgraded)).isTrue();
        assertThat(compare(wrong, upgraded).sidesWith(compare(wrong, old))).isTrue();
    }
}
