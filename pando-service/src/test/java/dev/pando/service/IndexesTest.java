package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.pando.StateMachine;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.store.EffectStore;
import dev.pando.service.tables.TableReader;
import dev.pando.testsupport.Sweep;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares indexes with full scans. A log entry holds only a few rows here, so building an index takes many entries.
 */
final class IndexesTest {
    record Booking(String guest, int room, Optional<String> code) {}

    record Place(int room, String guest) {}

    /** Runs the element of {@code actions} with this number in a transaction. */
    record Act(int number) implements Command<Void> {}

    private static final Table<Long, Booking> BOOKINGS = Table.of("bookings", Long.class, Booking.class);
    private static final Index<Long, Booking> BY_GUEST = BOOKINGS.index("by-guest", String.class, Booking::guest);
    private static final Index<Long, Booking> BY_PLACE =
            BOOKINGS.index("by-place", Place.class, b -> new Place(b.room, b.guest));
    private static final Index<Long, Booking> BY_CODE =
            BOOKINGS.index("by-code", String.class, b -> b.code.orElse(null)).unique();
    private static final Service SERVICE = Service.named("hotel").command("act", Act.class);

    @TempDir
    Path dir;

    private final TestLeader leader = new TestLeader();
    private final List<Consumer<Transaction>> actions = new ArrayList<>();
    private OpenTables tables;
    private DrivenService hotel;

    @AfterEach
    void close() {
        tables.close();
    }

    /** Restarts from a checkpoint, with a release that has some indexes. */
    private void start(boolean isOnHeap, List<Index<Long, Booking>> indexes) throws Exception {
        Tables declared = (isOnHeap ? Tables.onHeap(BOOKINGS) : Tables.inRocksDb(BOOKINGS))
                .indexes(indexes.toArray(Index<?, ?>[]::new));
        if (tables == null) {
            tables = new OpenTables(dir, declared);
        } else {
            tables.restart(declared);
        }
        leader.term++;
        hotel = new DrivenService(
                SERVICE.transactional(declared)
                        .onVoidCommand(
                                Act.class, (tx, act) -> actions.get(act.number).accept(tx)),
                tables,
                leader);
    }

    private Act act(Consumer<Transaction> action) {
        actions.add(action);
        return new Act(actions.size() - 1);
    }

    private Act put(long id, String guest, int room, String code) {
        return act(tx -> tx.put(BOOKINGS, id, new Booking(guest, room, Optional.ofNullable(code))));
    }

    private List<Long> keys(Function<ReadTransaction, Scan<Long, Booking>> scan) throws Exception {
        return tables.read(tx -> scan.apply(tx).keys());
    }

    static int[] seeds() {
        return Sweep.seeds(60, 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("extended")
    void everyIndexEqualsAFullScanThroughFailuresRolloutsAndRollbacks(int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        Map<Index<Long, Booking>, Comparator<Booking>> orders = Map.of(
                BY_GUEST, Comparator.comparing(Booking::guest),
                BY_PLACE, Comparator.comparing(Booking::room).thenComparing(Booking::guest));
        List<String> wrong = new ArrayList<>();
        for (int release = 0; release < 12; release++) {
            List<Index<Long, Booking>> declared = Stream.of(BY_GUEST, BY_PLACE)
                    .filter(any -> random.nextInt(3) > 0)
                    .toList();
            Consumer<ReadTransaction> compare = tx -> declared.forEach(index -> {
                List<Map.Entry<Long, Booking>> expected = tx.scan(BOOKINGS).stream()
                        .sorted(Map.Entry.comparingByValue(orders.get(index)))
                        .toList();
                if (!tx.scan(index).stream().toList().equals(expected)) {
                    wrong.add(index.toString());
                }
            });
            start(/* isOnHeap= */ seed % 4 > 0, declared);
            for (int left = random.nextInt(25); left > 0; left--) {
                Command<?>[] commands = Stream.generate(() -> randomAct(random, compare))
                        .limit(random.nextInt(4))
                        .toArray(Command<?>[]::new);
                leader.nanosPerReading = random.nextInt(3) * 5_000_000L; // a slow chunk lets the commands in
                if (random.nextInt(6) == 0) {
                    hotel.evaluate(commands);
                } else {
                    assertThat(hotel.batch(commands)).allMatch(failure -> failure.contains("a bug"));
                }
                tables.read(tx -> {
                    compare.accept(tx);
                    return true;
                });
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(leader.failures).isEmpty();
    }

    private Act randomAct(SplittableRandom random, Consumer<ReadTransaction> compare) {
        long id = random.nextInt(60);
        Booking booking = new Booking("a".repeat(random.nextInt(4)), random.nextInt(3), Optional.empty());
        int choice = random.nextInt(8);
        return act(tx -> {
            switch (choice) {
                case 0 -> tx.remove(BOOKINGS, id);
                case 1 -> tx.removeAll(tx.scan(BOOKINGS).from(id).limit(2));
                case 2 -> tx.update(BOOKINGS, id, booking, old -> new Booking(old.guest, old.room + 1, old.code));
                default -> tx.put(BOOKINGS, id, booking);
            }
            compare.accept(tx);
            if (choice == 3) {
                throw new IllegalStateException("a bug");
            }
        });
    }

    @Test
    void boundsApplyToTheIndexKeyAndAPrefixMatchesWholeTexts() throws Exception {
        start(/* isOnHeap= */ true, List.of(BY_GUEST, BY_PLACE));
        hotel.batch(put(1, "anna", 2, null), put(2, "ann", 2, null), put(3, "ann", 1, null), put(4, "bo", 3, null));

        assertThat(keys(tx -> tx.scan(BY_GUEST).prefix("ann"))).containsExactly(2L, 3L);
        assertThat(keys(tx -> tx.scan(BY_GUEST).after("ann").descending())).containsExactly(4L, 1L);
        assertThat(keys(tx -> tx.scan(BY_PLACE).prefix(2))).containsExactly(2L, 1L);
        assertThat(keys(tx -> tx.scan(BY_PLACE).from(2L).through(new Place(2, "ann"))))
                .containsExactly(2L);
    }

    @Test
    void uniqueIndexRejectsADuplicateAndIgnoresRowsWithoutAKey() throws Exception {
        start(/* isOnHeap= */ true, List.of(BY_CODE));

        List<String> failures = hotel.batch(
                put(1, "a", 1, "x"),
                put(1, "b", 1, "x"),
                put(2, "a", 1, "x"),
                put(3, "a", 1, null),
                put(4, "a", 1, null));

        assertThat(failures)
                .containsExactly(
                        "The rows 1 and 2 cannot both have x in the unique index 'by-code' of table 'bookings'.");
        assertThat(keys(tx -> tx.scan(BY_CODE))).containsExactly(1L);
    }

    @Test
    void duplicatesStopTheBuildOfAUniqueIndexButOfNoOther() throws Exception {
        start(/* isOnHeap= */ true, List.of());
        hotel.batch(put(1, "a", 1, "x"), put(2, "a", 1, "x"));
        start(/* isOnHeap= */ true, List.of(BY_CODE, BY_GUEST));
        hotel.pass(Duration.ofSeconds(10));
        assertThat(leader.logged).last().asString().contains("The rows 1 and 2");
        assertThat(storedEntries("by-guest")).isEqualTo(2);
        assertThat(hotel.batch(put(3, "a", 1, "x"), put(2, "a", 1, "y"))).hasSize(1);

        hotel.pass(Duration.ofMinutes(2));

        assertThat(leader.failures).isEmpty();
        assertThat(storedEntries("by-code")).isEqualTo(2);
    }

    /**
     * Counts an index's stored entries on a member that lacks the index. Others would see them with local corrections.
     */
    private long storedEntries(String index) throws Exception {
        Path checkpoint = Files.createTempDirectory(dir, "store");
        tables.store.checkpoint(checkpoint).call();
        try (OpenTables bystander = new OpenTables(dir, Tables.onHeap(BOOKINGS))) {
            bystander.restartFrom(checkpoint, Tables.onHeap(BOOKINGS));
            return countRows(bystander, KeyCodec.startOf("bookings@" + index));
        }
    }

    private static long countRows(OpenTables member, byte[] start) throws Exception {
        return member.read(tx -> {
            AtomicLong count = new AtomicLong();
            ((TableReader) tx)
                    .scanRows(start, KeyCodec.endOf(start), false)
                    .forEachRemaining(row -> count.incrementAndGet());
            return count.get();
        });
    }

    @Test
    void indexIsStoredOnlyFromLevel6AndIsRemovedWithItsDeclaration() throws Exception {
        start(/* isOnHeap= */ true, List.of());
        tables.run(tx -> IntStream.range(0, 100)
                .forEach(id -> tx.put(BOOKINGS, (long) id, new Booking("g" + id, 1, Optional.empty()))));
        start(/* isOnHeap= */ true, List.of(BY_GUEST));
        leader.protocolLevel = 5;
        hotel.pass(Duration.ofSeconds(5));
        assertThat(keys(tx -> tx.scan(BY_GUEST).prefix("g7"))).containsExactly(7L);
        assertThat(storedEntries("by-guest")).isZero();

        leader.protocolLevel = 6;
        hotel.pass(Duration.ofMinutes(1));
        assertThat(storedEntries("by-guest")).isEqualTo(100);
        assertThat(keys(tx -> tx.scan(BY_GUEST).prefix("g7"))).containsExactly(7L);
        assertThat(hotel.dueMs).isEqualTo(StateMachine.NO_DEADLINE);

        start(/* isOnHeap= */ true, List.of());
        hotel.pass(Duration.ofMinutes(1));
        assertThat(storedEntries("by-guest")).isZero();
        assertThat(hotel.dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesSkipAndRepeatNoRowWhenOthersChange(boolean isDescending) throws Exception {
        start(/* isOnHeap= */ true, List.of(BY_GUEST));
        hotel.batch(
                put(1, "a", 1, null),
                put(2, "a", 1, null),
                put(3, "a", 1, null),
                put(4, "a", 1, null),
                put(5, "b", 1, null));
        Function<Optional<String>, EffectStore.Lookup<ReadTransaction, Page<Long>>> pageAt = token -> tx -> {
            Scan<Long, Booking> scan = tx.scan(BY_GUEST).prefix("a");
            return (isDescending ? scan.descending() : scan).page(token, 2, (id, booking) -> id);
        };

        Page<Long> first = tables.read(pageAt.apply(Optional.empty()));
        hotel.batch(act(tx -> first.items().forEach(id -> tx.remove(BOOKINGS, id))));
        Page<Long> second = tables.read(pageAt.apply(first.next()));

        assertThat(second).isEqualTo(new Page<>(isDescending ? List.of(2L, 1L) : List.of(3L, 4L), Optional.empty()));
        assertThatThrownBy(() -> tables.read(tx -> tx.scan(BOOKINGS).page(first.next(), 2)))
                .hasMessageContaining("token is invalid");
    }

    @Test
    void rowThatCannotBeIndexedBlocksNoOtherAndItsCorrectionIsChecked() throws Exception {
        start(/* isOnHeap= */ true, List.of());
        hotel.batch(put(1, "a", 1, null), put(2, "b", 1, "taken"));
        Index<Long, Booking> strict = BOOKINGS.index("strict", String.class, b -> b.code.orElseThrow())
                .unique();
        start(/* isOnHeap= */ true, List.of(strict));

        assertThat(hotel.batch(put(3, "c", 1, "free"))).isEmpty();
        assertThat(hotel.batch(put(1, "a", 1, "taken")))
                .singleElement()
                .asString()
                .contains("cannot both have taken");
        assertThat(hotel.batch(act(tx -> {
                    tx.put(BOOKINGS, 4L, new Booking("d", 1, Optional.of("twice")));
                    tx.put(BOOKINGS, 5L, new Booking("e", 1, Optional.of("twice")));
                })))
                .hasSize(1);
        assertThat(keys(tx -> tx.scan(strict).readable())).containsExactly(3L, 2L);
    }

    @Test
    void rowsOnWhichAChangedFunctionThrowsCanBeRemovedAndLeaveNoEntry() throws Exception {
        start(/* isOnHeap= */ true, List.of(BOOKINGS.index("fragile", String.class, Booking::guest)));
        hotel.batch(put(1, "a", 1, null), put(2, "b", 1, null), put(3, "c", 1, "x"));
        hotel.pass(Duration.ofMinutes(1));
        Index<Long, Booking> index = BOOKINGS.index("fragile", String.class, b -> b.code.orElseThrow());
        start(/* isOnHeap= */ true, List.of(index));

        tables.run(tx -> {
            tx.remove(BOOKINGS, 1L);
            tx.removeAll(tx.scan(BOOKINGS).through(2L));
        });

        assertThat(keys(tx -> tx.scan(index))).containsExactly(3L);
        hotel.pass(Duration.ofMinutes(1));
        assertThat(storedEntries("fragile")).isOne();
    }

    record Visit(
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm:ss") Date time) {}

    @Test
    void indexFollowsTheStoredFormOfAField() throws Exception {
        Table<Long, Visit> visits = Table.of("visits", Long.class, Visit.class);
        Index<Long, Visit> byTime = visits.index(
                "by-time", Long.class, visit -> visit.time.toInstant().toEpochMilli());
        Tables declared = Tables.onHeap(visits).indexes(byTime);
        tables = new OpenTables(dir, declared);
        new DrivenService(SERVICE.transactional(declared), tables, leader).pass(Duration.ofMinutes(1));

        tables.run(tx -> tx.put(visits, 1L, new Visit(Date.from(Instant.ofEpochMilli(1_500)))));
        tables.run(tx -> tx.put(visits, 1L, new Visit(Date.from(Instant.ofEpochMilli(2_500)))));

        assertThat(tables.<List<Long>>read(tx -> tx.scan(byTime).keys())).containsExactly(1L);
    }

    @Test
    void scanWithALimitHasNoPages() throws Exception {
        start(/* isOnHeap= */ true, List.of());

        assertThatThrownBy(() -> tables.read(tx -> tx.scan(BOOKINGS).limit(12).page(Optional.empty(), 5)))
                .hasMessageContaining("has no pages");
    }
}
