package dev.pando.runtime.divergence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two instances are compared correctly wherever they start and however far one lags. */
final class PeerComparisonTest {
    private final ResultChecksums own = new ResultChecksums("m", ResultFormat.STABLE, null);
    private final ResultChecksums peer = new ResultChecksums("m", ResultFormat.STABLE, null);
    private final PeerComparison comparison = new PeerComparison(1);
    private final List<Mismatch> found = new ArrayList<>();
    private long sentIndex;

    private static void apply(ResultChecksums instance, long from, long to, long wrongIndex) {
        for (long index = from; index <= to; index++) {
            instance.add(index, index == wrongIndex ? 1 : 0);
        }
    }

    private void exchange() {
        List<Checkpoint> checkpoints = peer.after(sentIndex);
        assertThat(checkpoints).hasSizeLessThanOrEqualTo(Packet.Checksums.MAX_CHECKPOINTS);
        sentIndex = peer.lastIndex();
        comparison.receive(new ChecksumReport(0, CodeId.UNKNOWN, checkpoints, Map.of()));
        Mismatch mismatch = comparison.compare(own);
        if (mismatch != null) {
            found.add(mismatch);
        }
    }

    private void assertFoundOnly(long index) {
        assertThat(found).singleElement().satisfies(range -> assertThat(index)
                .isBetween(range.fromIndex(), range.toIndex()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 64, 4_097, 1_999_999, 2_000_000})
    void anyWrongResultIsFoundInOneExchange(long wrongIndex) {
        apply(own, 1, 2_000_000, 0);
        apply(peer, 1, 2_000_000, wrongIndex);
        exchange();
        assertFoundOnly(wrongIndex);
    }

    @Test
    void instancesThatStartAndAdvanceDifferentlyAgreeExceptOnTheWrongResult() {
        SplittableRandom random = new SplittableRandom(1);
        apply(own, 1, 1_000, 0);
        apply(peer, 777, 1_000, 0);
        for (int round = 0; round < 300; round++) {
            exchange();
            apply(own, own.lastIndex() + 1, own.lastIndex() + random.nextInt(1 << random.nextInt(16)), 0);
            apply(peer, peer.lastIndex() + 1, peer.lastIndex() + random.nextInt(1 << random.nextInt(16)), 100_001);
        }
        assertFoundOnly(100_001);
    }

    @Test
    void aMemberThatLagsBeyondThePendingLimitStillFindsAWrongResult() {
        for (int round = 0; round < 100; round++) {
            apply(peer, 100 * round + 1, 100 * round + 100, 5_000);
            exchange();
        }
        apply(own, 1, 10_000, 0);
        exchange();
        assertFoundOnly(5_000);
    }

    @Test
    void swappedResultsDoNotCancel() {
        apply(own, 1, 1_000, 10);
        apply(peer, 1, 1_000, 11);
        exchange();
        assertFoundOnly(10);
    }

    /** Members of different versions compare these values. */
    @Test
    void theChecksumsNeverChange() {
        own.add(7, Codec.strings().resultChecksum("more than eight bytes".getBytes(UTF_8)));
        own.add(9, ResultChecksums.REJECTED);
        assertThat(own.reportAfter(0).toPacket("m", 1, true).checkpoints())
                .containsExactly(
                        new Packet.Checkpoint(7, 0x29F8387078FE387L, 0x29F8387078FE387L),
                        new Packet.Checkpoint(9, 0x846BA898023AD881L, 0x870B2C1F09CABC08L));
    }

    private PeerComparison compareWithOwn(long from, long to, long wrongIndex) {
        ResultChecksums other = new ResultChecksums("m", ResultFormat.STABLE, null);
        apply(other, from, to, wrongIndex);
        PeerComparison result = new PeerComparison(1);
        result.receive(other.reportAfter(0));
        result.compare(own);
        return result;
    }

    @Test
    void peersSideWithEachOtherOnlyIfAllTheirDifferencesAreEqual() {
        apply(own, 1, 200, 128);
        PeerComparison right = compareWithOwn(1, 200, 0);

        assertThat(right.sidesWith(compareWithOwn(1, 170, 0))).isTrue();
        assertThat(right.sidesWith(compareWithOwn(1, 200, 10))).isFalse();
        assertThat(right.sidesWith(compareWithOwn(1, 200, 128))).isFalse();
    }

    @Test
    void peerThatStartedAfterTheFirstDifferenceSidesWithAnotherOnASingleResult() {
        for (long index = 1; index <= 200; index++) {
            own.add(index, 1);
        }

        assertThat(compareWithOwn(1, 200, 0).sidesWith(compareWithOwn(100, 200, 0)))
                .isTrue();
    }
}
