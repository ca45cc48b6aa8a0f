package dev.pando.service.snapshot;

import static dev.pando.service.snapshot.Snapshots.assertUnwritable;
import static dev.pando.service.snapshot.Snapshots.restoredAfter;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A restored state has the same singletons and constants, and shares what the original shared. */
final class SnapshotSharingTest {
    private static final List<String> DEFAULT_ROLES = List.of("reader");
    private static final List<Seat> FRONT_ROW = List.of(new Held("mayor"));

    sealed interface Seat {}

    static final class Free implements Seat {
        static final Free INSTANCE = new Free();

        private Free() {}
    }

    /** A Kotlin {@code object} with a {@code var}. */
    static final class Standing implements Seat {
        static final Standing INSTANCE = new Standing();
        static int count;

        private Standing() {}
    }

    record Held(String by) implements Seat {
        static final Held STAFF = new Held("house");
        static final Held PRESS = new Held("house");
    }

    record Notice(int id, String text, List<String> tags) {
        Notice {
            tags = List.copyOf(tags);
        }
    }

    record Ranked(List<String> names) {
        Ranked {
            Collections.sort(names);
            names = List.copyOf(names);
        }
    }

    static final class Hall {
        final List<Seat> seats = new ArrayList<>();
        final List<Notice> unread = new ArrayList<>();
        final List<Notice> archive = new ArrayList<>();
        List<String> roles;
        Ranked ranked;
    }

    private static Hall restore(String json) throws IOException {
        return Snapshots.read(Hall::new, json.replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void constantsAreRestoredAsThemselvesAndEqualValuesAreNot() throws IOException {
        List<Seat> constants = List.of(Free.INSTANCE, Held.PRESS, Held.STAFF, Standing.INSTANCE, Free.INSTANCE);
        Hall restored = restoredAfter(Hall::new, state -> {
            state.seats.addAll(constants);
            state.seats.addAll(List.of(new Free(), new Held("house")));
            state.roles = DEFAULT_ROLES;
        });
        assertThat(restored.seats.subList(0, 5))
                .zipSatisfy(constants, (seat, constant) -> assertThat(seat).isSameAs(constant));
        assertThat(restored.seats.get(5)).isNotSameAs(Free.INSTANCE);
        assertThat(restored.seats.get(6)).isNotSameAs(Held.PRESS).isNotSameAs(Held.STAFF);
        assertThat(restored.roles).isSameAs(DEFAULT_ROLES);
    }

    @Test
    void unmarkedSingletonOfAnOlderSnapshotIsTheInstance() throws IOException {
        assertThat(restore("[0,{'seats':[1,['ArrayList',['Free',[2,{}]]]]}]").seats)
                .containsExactly(Free.INSTANCE);
    }

    @Test
    void constantThatAReleaseHasChangedKeepsItsStoredValue() throws IOException {
        String json = new String(Snapshots.after(Hall::new, state -> state.seats.add(Held.STAFF)), UTF_8);
        assertThat(restore(json.replace("house", "former")).seats).containsExactly(new Held("former"));
    }

    @Test
    void singletonWhoseDataHasChangedFailsTheSnapshot() {
        assertUnwritable(
                Hall::new,
                state -> {
                    state.seats.add(Standing.INSTANCE);
                    Standing.count++;
                },
                "Hall.seats",
                "Standing.INSTANCE");
    }

    @Test
    void sharedRecordIsWrittenOnceForEachFieldAndRestoredOnce() throws IOException {
        Notice notice = new Notice(1, "x".repeat(4_000), List.of("a"));
        byte[] snapshot = Snapshots.after(Hall::new, state -> {
            state.unread.addAll(Collections.nCopies(100, notice));
            state.archive.addAll(state.unread);
        });
        Hall restored = Snapshots.read(Hall::new, snapshot);
        assertThat(snapshot.length).isBetween(8_000, 10_000);
        assertThat(restored.unread.get(99))
                .isEqualTo(notice)
                .isSameAs(restored.unread.get(0))
                .isSameAs(restored.archive.get(99));
    }

    @Test
    void differentRecordsKeepSharingTheirTextAndList() throws IOException {
        List<String> tags = List.of("a", "b");
        Hall restored = restoredAfter(
                Hall::new,
                state -> IntStream.range(0, 2_000)
                        .forEach(id -> state.unread.add(new Notice(id, "text " + id % 1_000, tags))));
        for (int id = 0; id < 1_000; id++) {
            assertThat(restored.unread.get(id).text())
                    .isSameAs(restored.unread.get(id + 1_000).text());
            assertThat(restored.unread.get(id).tags())
                    .isSameAs(restored.unread.get(0).tags());
        }
    }

    @Test
    void constructorMaySortAListBeforeItMakesItImmutable() throws IOException {
        Hall restored = restoredAfter(Hall::new, state -> {
            state.ranked = new Ranked(new ArrayList<>(List.of("b", "a")));
            state.roles = state.ranked.names();
        });
        assertThat(restored.ranked.names()).containsExactly("a", "b").isEqualTo(restored.roles);
    }

    @Test
    void partOfAConstantIsRestoredAsItself() throws IOException {
        assertThat(restoredAfter(Hall::new, state -> state.seats.addAll(FRONT_ROW))
                        .seats
                        .get(0))
                .isSameAs(FRONT_ROW.get(0));
    }
}
