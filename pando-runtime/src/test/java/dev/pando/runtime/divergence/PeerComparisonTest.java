package dev.pando.runtime.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two instances are compared correctly wherever they start and however far one lags. */
@Tag("extended")
final class PeerComparisonTest {
    private final Instance<Long> own = Instance.of(Codec.longs());
    private final Instance<Long> peer = Instance.of(Codec.longs());
    private final PeerComparison comparison = new PeerComparison(1);
    private final List<Mismatch> found = new ArrayList<>();
    private long sentIndex;

    private static void apply(Instance<Long> instance, long from, long to, long wrongIndex) {
        instance.apply(from, to, index -> index == wrongIndex ? 1L : 0L);
    }

    private static void applyNext(Instance<Long> instance, long count, long wrongIndex) {
        long last = instance.checksums.lastIndex();
        apply(instance, last + 1, last + count, wrongIndex);
    }

    private void exchange() {
        peer.packetsAfter(sentIndex).forEach(packet -> comparison.receive(ChecksumReport.of(packet)));
        sentIndex = peer.checksums.lastIndex();
        Mismatch mismatch = comparison.compare(own.checksums);
        if (mismatch != null) {
            found.add(mismatch);
        }
    }

    private void assertFoundOnly(long index) {
        assertThat(found)
                .singleElement()
                .satisfies(range -> assertThat(index).isBetween(range.fromIndex(), range.toIndex()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 64, 4_097, 99_999, 100_000})
    void anyWrongResultIsFoundInOneExchange(long wrongIndex) {
        apply(own, 1, 100_000, 0);
        apply(peer, 1, 100_000, wrongIndex);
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
            applyNext(own, random.nextInt(1 << random.nextInt(16)), 0);
            applyNext(peer, random.nextInt(1 << random.nextInt(16)), 100_001);
        }
        assertFoundOnly(100_001);
    }

    @Test
    void aMemberThatLagsBeyondThePendingLimitStillFindsAWrongResult() {
        for (int round = 0; round < 500; round++) {
            applyNext(peer, 20, 5_000);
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

    private PeerComparison compareWithOwn(long from, long to, long wrongIndex) {
        Instance<Long> other = Instance.of(Codec.longs());
        apply(other, from, to, wrongIndex);
        return own.compareWith(other);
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
        own.apply(1, 200, index -> 1L);

        assertThat(compareWithOwn(1, 200, 0).sidesWith(compareWithOwn(100, 200, 0)))
                .isTrue();
    }
}
