package dev.pando.service.snapshot;

import static dev.pando.service.snapshot.Snapshots.assertUnwritable;
import static dev.pando.service.snapshot.Snapshots.restoredAfter;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot fails if its restore would give another state, and only then. */
final class SnapshotTrialTest {
    private static Function<String, Long> counterOn(Map<String, Long> counts) {
        return new Function<>() {
            @Override
            public Long apply(String key) {
                return counts.merge(key, 1L, Long::sum);
            }
        };
    }

    @Test
    void changedCapturedVariableFailsTheSnapshot() {
        assertUnwritable(
                () -> counterOn(new TreeMap<>()),
                state -> assertThat(state.apply("a")).isOne(),
                "val$counts",
                "captured");
    }

    private static LongSupplier counterWith(List<Long> steps, List<Long> initial) {
        return new LongSupplier() {
            private final List<Long> taken = initial;

            @Override
            public long getAsLong() {
                initial.add(steps.get(0));
                return taken.stream().mapToLong(step -> step).sum();
            }
        };
    }

    @Test
    void capturedVariableMayBeUnchangedOrAlsoInAField() throws IOException {
        LongSupplier restored = restoredAfter(
                () -> counterWith(new ArrayList<>(List.of(5L)), new ArrayList<>()),
                state -> assertThat(state.getAsLong()).isEqualTo(5));
        assertThat(restored.getAsLong()).isEqualTo(10);
    }

    record Bid(long cents, long time) {}

    static final class Auction {
        Set<Bid> bids;

        private Auction() {
            this(false, 1);
        }

        Auction(boolean isReversed, int sign) {
            Comparator<Bid> byPrice = Comparator.comparingLong(bid -> sign * bid.cents());
            bids = new TreeSet<>((isReversed ? byPrice.reversed() : byPrice).thenComparingLong(Bid::time));
        }
    }

    static final class House {
        final List<Auction> auctions = new ArrayList<>();
        Set<Bid> all = new TreeSet<>(Comparator.comparing(Bid::cents));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void comparatorThatAConstructorChoseFailsTheSnapshotAtAnySize(int size) throws IOException {
        for (Auction auction : List.of(new Auction(true, 1), new Auction(false, -1))) {
            IntStream.range(0, size).forEach(i -> auction.bids.add(new Bid(i, i)));
            assertUnwritable(House::new, state -> state.auctions.add(auction), "Auction.bids", "comparator");
        }
        assertThat(restoredAfter(House::new, state -> state.auctions.add(new Auction(false, 1))).auctions)
                .hasSize(1);
    }

    private static Consumer<House> sortedBy(Function<Bid, Long> key, Bid... bids) {
        return house -> {
            house.all = new TreeSet<>(Comparator.comparing(key));
            house.all.addAll(List.of(bids));
        };
    }

    @Test
    void otherSortKeyFunctionMustGiveTheSameKeys() throws IOException {
        Bid[] bids = {new Bid(10, 1), new Bid(20, 2)};
        assertThat(restoredAfter(House::new, sortedBy(Bid::cents, bids)).all).containsExactly(bids);
        assertUnwritable(House::new, sortedBy(Bid::time, bids), "House.all", "comparator");
        assertUnwritable(House::new, sortedBy(Bid::time), "House.all", "comparator");
    }

    static final class Board {
        Map<String, Integer> scores = new TreeMap<>();
        final Set<String> ranking = new TreeSet<>(Comparator.comparing(scores::get));
    }

    @Test
    void comparatorThatIsBoundToAReplacedFieldFailsTheSnapshot() {
        assertUnwritable(Board::new, state -> state.scores = new TreeMap<>(), "Board.ranking");
    }

    @Test
    void changedSortKeyFailsTheSnapshot() {
        assertUnwritable(
                Board::new,
                state -> {
                    state.scores.putAll(Map.of("ann", 1, "bob", 2));
                    state.ranking.addAll(List.of("ann", "bob"));
                    state.scores.put("ann", 3);
                },
                "Board.ranking",
                "another order");
    }

    record Price(long cents) {
        Price {
            cents *= 100;
        }
    }

    record Sorted(List<Integer> numbers) {
        Sorted {
            Collections.sort(numbers);
        }
    }

    record Copied(List<Integer> numbers) {
        Copied {
            numbers = new ArrayList<>(numbers);
        }
    }

    enum Size {
        SMALL,
        SHORT;

        @JsonValue
        String letter() {
            return name().substring(0, 1);
        }
    }

    static final class Mixed {
        Price price;
        Sorted sorted;
        Copied copied;
        Date date;
        List<Size> sizes;
        List<Integer> numbers = new ArrayList<>();
        Collection<Integer> view = Arrays.asList(1, 2);
        Map<Integer, Integer> recent;
        Queue<Integer> bounded = new ArrayBlockingQueue<>(2);
        final Set<List<Integer>> hashed = new HashSet<>();
    }

    @Test
    void constructorThatChangesAComponentFailsTheSnapshotAndLeavesTheState() {
        assertUnwritable(Mixed::new, state -> state.price = new Price(1), "Price.cents");
        Sorted sorted = new Sorted(new ArrayList<>(List.of(2)));
        sorted.numbers().add(1);
        assertUnwritable(Mixed::new, state -> state.sorted = sorted, "Sorted.numbers");
        assertThat(sorted.numbers()).containsExactly(2, 1);
    }

    @Test
    void constructorThatCopiesASharedListFailsTheSnapshot() {
        assertUnwritable(
                Mixed::new,
                state -> {
                    state.copied = new Copied(List.of());
                    state.numbers = state.copied.numbers();
                },
                "Mixed.numbers",
                "shares an object");
    }

    @Test
    void viewFailsTheSnapshotOnlyIfTheStateHoldsWhatItShows() throws IOException {
        assertUnwritable(Mixed::new, state -> state.view = Collections.unmodifiableList(state.numbers), "Mixed.view");
        List<Integer> ofACopy = Collections.unmodifiableList(new ArrayList<>(List.of(1, 2)).subList(0, 1));
        assertUnwritable(
                Mixed::new,
                state -> {
                    state.recent = new TreeMap<>();
                    state.view = Collections.unmodifiableSet(state.recent.keySet());
                },
                "Mixed.view");
        assertThat(restoredAfter(Mixed::new, state -> state.view = ofACopy).view)
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void lostAccessOrderFailsTheSnapshotAndLeavesTheMap(int size) {
        Map<Integer, Integer> recent = new LinkedHashMap<>(4, 1, true);
        IntStream.range(0, size).forEach(key -> recent.put(key, key));
        assertUnwritable(Mixed::new, state -> state.recent = recent, "Mixed.recent", "access order");
        assertThat(List.copyOf(recent.keySet())).hasSize(size).isSorted();
    }

    @Test
    void valueThatWouldComeBackAsAnotherFailsTheSnapshot() {
        assertUnwritable(Mixed::new, state -> state.date = new java.sql.Timestamp(1), "Mixed.date");
        assertUnwritable(Mixed::new, state -> state.sizes = List.of(Size.values()), "Mixed.sizes");
        assertUnwritable(Mixed::new, state -> state.bounded = new ArrayBlockingQueue<>(3), "Mixed.bounded");
        assertUnwritable(
                Mixed::new,
                state -> {
                    state.hashed.add(state.numbers);
                    state.numbers.add(1);
                },
                "Mixed.hashed",
                "hash code");
    }
}
