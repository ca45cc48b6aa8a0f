package dev.pando.service.snapshot;

import static dev.pando.service.snapshot.Snapshots.assertUnwritable;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A restored state behaves like the original, or else its snapshot fails. */
final class SnapshotGraphTest {
    static final class Bags {
        final List<Collection<String>> all = new ArrayList<>();
    }

    @Test
    void collectionsKeepTheirClassAndOrder() throws IOException {
        List<String> words = List.of("c", "a", "d", "b");
        List<Collection<String>> bags = List.of(
                new ArrayDeque<>(words), new TreeSet<>(words), new LinkedHashSet<>(words), new PriorityQueue<>(words));
        Bags restored = Snapshots.restoredAfter(Bags::new, state -> state.all.addAll(bags));
        assertThat(restored.all)
                .zipSatisfy(
                        bags,
                        (copy, bag) -> assertThat(copy).hasSameClassAs(bag).containsExactlyElementsOf(bag));
    }

    static final class Ranking {
        final Set<String> players = new TreeSet<>(Comparator.comparing(this::scoreOf));
        final Queue<String> ties = new PriorityQueue<>(Comparator.comparing(String::length));
        final Map<String, Integer> scores = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

        int scoreOf(String player) {
            return scores.getOrDefault(player, 0);
        }

        void add(String player, int score) {
            scores.put(player, score);
            players.add(player);
            ties.add(player);
        }
    }

    @Test
    void comparatorMayUseALaterSortedField() throws IOException {
        Ranking restored = Snapshots.restoredAfter(Ranking::new, state -> {
            state.add("bob", 3);
            state.add("ann", 1);
        });
        restored.add("eve", 2);
        assertThat(restored.players).containsExactly("ann", "eve", "bob");
        assertThat(restored.ties).containsExactly("bob", "ann", "eve");
        assertThat(restored.scoreOf("BOB")).isEqualTo(3);
    }

    record Season(Ranking ranking) {
        Season {
            if (ranking.players.isEmpty()) {
                throw new IllegalArgumentException("A season needs a player.");
            }
        }
    }

    static final class League {
        Season season;
        final Node node = new Node();
    }

    @Test
    void objectIsCompleteBeforeItsOwnerReceivesIt() throws IOException {
        Ranking ranking = new Ranking();
        ranking.add("ann", 1);
        League restored = Snapshots.restoredAfter(League::new, state -> state.season = new Season(ranking));
        assertThat(restored.season.ranking().players).containsExactly("ann");
    }

    @Test
    void recordThatRejectsItsChangedComponentsFailsTheSnapshot() {
        Ranking ranking = new Ranking();
        ranking.add("ann", 1);
        Season season = new Season(ranking);
        ranking.players.clear();
        assertUnwritable(League::new, state -> state.season = season, "League.season", "needs a player");
    }

    static final class Recent {
        int capacity = 1;

        @SuppressWarnings("serial")
        final Map<String, Integer> entries = new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Integer> eldest) {
                return size() > capacity;
            }
        };
    }

    @Test
    void boundedMapKeepsItsEntriesAndAccessOrder() throws IOException {
        Recent restored = Snapshots.restoredAfter(Recent::new, state -> {
            state.capacity = 2;
            state.entries.put("a", 1);
            state.entries.put("b", 2);
        });
        assertThat(restored.entries.get("a")).isEqualTo(1);
        restored.entries.put("c", 3);
        assertThat(restored.entries.keySet()).containsExactly("a", "c");
    }

    record Cart(List<String> items) {
        Cart {
            items = new ArrayList<>(items);
        }
    }

    static class Node {
        Node next;
        Node other;
        final List<Cart> carts = new ArrayList<>();
    }

    @Test
    void sharedObjectStaysShared() throws IOException {
        Node restored = Snapshots.restoredAfter(Node::new, state -> {
            state.next = new Node();
            state.other = state.next;
        });
        assertThat(restored.other).isNotNull().isSameAs(restored.next);
    }

    @Test
    void sharedRecordThatCopiesItsListStaysShared() throws IOException {
        Cart cart = new Cart(List.of());
        Node restored = Snapshots.restoredAfter(Node::new, state -> state.carts.addAll(List.of(cart, cart)));
        restored.carts.get(0).items().add("tea");
        assertThat(restored.carts.get(1).items()).containsExactly("tea");
    }

    private static Node chain(int length) {
        Node first = new Node();
        first.next = length == 1 ? null : chain(length - 1);
        return first;
    }

    @Test
    void deepestChainThatCanBeWrittenIsRestored() throws IOException {
        byte[] deepest = Snapshots.write(Node::new, chain(400));
        assertThat(Snapshots.write(Node::new, Snapshots.read(Node::new, deepest)))
                .isEqualTo(deepest);
        assertUnwritable(Node::new, state -> state.next = chain(400), "400 levels");
    }

    @Test
    void unsupportedValueFailsTheSnapshotWithItsField() {
        assertUnwritable(Node::new, state -> state.next = state, "Node.next refers back");
        assertUnwritable(Node::new, state -> state.next = new Node() {}, "instead of its declared");
        assertUnwritable(Bags::new, state -> state.all.add(new TreeSet<>(Comparator.reverseOrder())), "comparator");
        assertUnwritable(Bags::new, state -> state.all.add(new TreeMap<String, Long>().keySet()), "Bags.all holds");
    }

    static final class Game {
        final Ranking ranking = new Ranking();
        final Set<String> finalists = new TreeSet<>(Comparator.comparing(ranking::scoreOf));
    }

    @Test
    void comparatorMayBeBoundToAnotherFieldsObject() throws IOException {
        Game restored = Snapshots.restoredAfter(Game::new, state -> {
            state.ranking.add("ann", 2);
            state.ranking.add("bob", 1);
            state.finalists.addAll(List.of("ann", "bob"));
        });
        assertThat(restored.finalists).containsExactly("bob", "ann");
    }

    @Test
    void snapshotFailsInsteadOfLosingElements() {
        assertUnwritable(
                Ranking::new,
                state -> {
                    state.add("ann", 1);
                    state.add("bob", 2);
                    state.scores.clear();
                },
                "Ranking.players",
                "1 of its 2");
    }

    @Test
    void restoreFailsInsteadOfLosingElements() {
        byte[] snapshot = "[0,{\"players\":[1,[\"initial\",\"ann\",\"bob\"]]}]".getBytes(UTF_8);
        assertThatIOException()
                .isThrownBy(() -> Snapshots.read(Ranking::new, snapshot))
                .withMessageContaining("1 of its 2");
    }

    @Test
    void restoreNeverChangesAnObjectThatAllInstancesShare() throws IOException {
        Node constant = new Node();
        Supplier<League> factory = () -> {
            League league = new League();
            league.node.next = constant;
            return league;
        };
        League restored = Snapshots.restoredAfter(factory, state -> state.node.next = chain(2));
        assertThat(restored.node.next.next).isNotNull();
        assertThat(constant.next).isNull();
    }

    static final class Side {
        final Set<Long> prices;

        private Side() {
            this(null);
        }

        Side(Comparator<Long> order) {
            prices = new TreeSet<>(order);
        }
    }

    static final class Book {
        final Side bids = new Side(Comparator.reverseOrder());
    }

    @Test
    void ownerMayPassAComparatorToAnInitialObject() throws IOException {
        Book restored = Snapshots.restoredAfter(Book::new, state -> state.bids.prices.add(1L));
        restored.bids.prices.add(2L);
        assertThat(restored.bids.prices).containsExactly(2L, 1L);
    }

    static final class Rounds {
        Set<Long> current = new TreeSet<>(Comparator.reverseOrder());
        Set<Long> previous = current;
    }

    @Test
    void twoFieldsCannotBothBeRestoredIntoOneInitialCollection() {
        assertUnwritable(Rounds::new, state -> state.current = new TreeSet<>(Comparator.reverseOrder()), "previous");
    }
}
