package dev.pando.runtime.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.json.JsonCodec;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members of two releases compare the fields that both have, in every command of a range. */
@Tag("extended")
final class FieldComparisonTest {
    private static final long NONE = 0;

    public record Receipt(long sum, List<Line> lines, Map<String, Line> byName) {}

    public record Line(long count) {}

    public record NewReceipt(String currency, long sum, List<NewLine> lines, Map<String, NewLine> byName) {}

    public record NewLine(String note, long count) {}

    private static Instance<Receipt> oldRelease(long from, long to, long wrongIndex) {
        return Instance.of(JsonCodec.of(Receipt.class)).apply(from, to, index -> {
            Line line = new Line(index == wrongIndex ? -1 : index);
            return new Receipt(index, List.of(new Line(0)), Map.of("k" + index, line));
        });
    }

    private static Instance<NewReceipt> newRelease(long from, long to, long wrongIndex) {
        return Instance.of(JsonCodec.of(NewReceipt.class), /* version= */ 1).apply(from, to, index -> {
            NewLine line = new NewLine("n", index == wrongIndex ? -1 : index);
            return new NewReceipt("EUR", index, List.of(new NewLine("n", 0)), Map.of("k" + index, line));
        });
    }

    private static void assertBothFind(long index, Instance<?> one, Instance<?> other) {
        for (PeerComparison view : List.of(one.compareWith(other), other.compareWith(one))) {
            assertThat(view.firstMismatch())
                    .isNotNull()
                    .satisfies(range -> assertThat(index).isBetween(range.fromIndex(), range.toIndex()));
        }
    }

    @Test
    void addedFieldsAreComparedInPartWithoutAMismatch() {
        PeerComparison view = oldRelease(1, 500, NONE).compareWith(newRelease(77, 500, NONE));

        assertThat(view.agreesUpTo(500)).isTrue();
        assertThat(view.isPartlyCompared()).isTrue();
    }

    @Test
    void equalReleasesAreComparedInFull() {
        assertThat(oldRelease(1, 500, NONE)
                        .compareWith(oldRelease(77, 500, NONE))
                        .isPartlyCompared())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 10", "1, 1, 2000", "1, 777, 2000", "1001, 1500, 2000", "1991, 1991, 2000", "1971, 1985, 2000"})
    void oneChangedValueInAReplayIsFoundDespiteAddedFields(long replayFrom, long wrongIndex, long last) {
        assertBothFind(wrongIndex, oldRelease(1, last, NONE), newRelease(replayFrom, last, wrongIndex));
    }

    @Test
    void twoMembersOfOneReleaseOutvoteOneOfTheOtherWhereverTheyStarted() {
        Instance<NewReceipt> faultyNew = newRelease(1, 600, 333);
        Instance<Receipt> faultyOld = oldRelease(1, 600, 333);

        assertThat(faultyNew
                        .compareWith(oldRelease(1, 600, NONE))
                        .sidesWith(faultyNew.compareWith(oldRelease(101, 571, NONE))))
                .isTrue();
        assertThat(faultyOld
                        .compareWith(newRelease(1, 600, NONE))
                        .sidesWith(faultyOld.compareWith(newRelease(101, 571, NONE))))
                .isTrue();
        assertThat(faultyOld
                        .compareWith(newRelease(1, 600, NONE))
                        .sidesWith(faultyOld.compareWith(newRelease(1, 600, 200))))
                .isFalse();
    }

    @Test
    void twoMembersOfOneReleaseOutvoteAnotherWhicheverCheckpointsTheyHaveKept() {
        Instance<NewReceipt> faulty = newRelease(1, 600, 333);
        Instance<Receipt> idle = oldRelease(1, 600, NONE);
        idle.checksums.trim();

        assertThat(faulty.compareWith(oldRelease(1, 600, NONE)).sidesWith(faulty.compareWith(idle)))
                .isTrue();
    }

    @Test
    void aRejectionIsFoundBetweenAnyCodecsAndVersions() {
        Instance<byte[]> bytes = Instance.of(Codec.bytes(), /* version= */ 1)
                .apply(1, 3_000, index -> index == 777 ? null : new byte[1]);

        assertBothFind(777, Instance.of(Codec.longs()).apply(1, 3_000, index -> index), bytes);
    }

    @Test
    void changedTextIsFoundAmongJsonResultsWithAnAddedField() {
        LongFunction<String> before = index -> index == 777 ? "old" : "{\"a\":1}";
        LongFunction<String> after = index -> index == 777 ? "new" : "{\"a\":1,\"b\":2}";

        assertBothFind(
                777,
                Instance.of(Codec.strings()).apply(1, 3_000, before),
                Instance.of(Codec.strings(), /* version= */ 1).apply(1, 3_000, after));
    }

    @Test
    void fieldsBeyondTheLimitAreComparedBetweenResultsWithTheSameFields() {
        String fields =
                IntStream.range(0, 200).mapToObj(i -> "\"f" + i + "\":true,").collect(Collectors.joining());

        assertBothFind(
                33,
                Instance.of(Codec.strings()).apply(1, 100, index -> "{" + fields + "\"last\":true}"),
                Instance.of(Codec.strings()).apply(1, 100, index -> "{" + fields + "\"last\":" + (index != 33) + "}"));
    }
}
