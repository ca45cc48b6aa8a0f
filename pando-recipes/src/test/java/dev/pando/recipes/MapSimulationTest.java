package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClosedException;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.StateMachine;
import dev.pando.client.ThreadlessClient;
import dev.pando.recipes.ThreeMembers.Submitted;
import dev.pando.testkit.world.SeededRandom;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Listings, transactions and watches, through members and a client, while members crash, compact their logs and restore
 * snapshots. The results are compared with the changes that the state machines applied.
 */
@Tag("extended")
final class MapSimulationTest {
    private static final int OPERATIONS = 900;
    private static final int ACCOUNTS = 5;
    private static final String WATCHED = "key/1";

    /** The applied changes by log index. An absent value stands for a removal or an expiry. */
    private final NavigableMap<Long, List<Map.Entry<String, Optional<MapValue>>>> applied = new TreeMap<>();

    private final List<List<MapPage<MapValue>>> listings = new ArrayList<>();
    private final List<Throwable> watchFailures = new ArrayList<>();
    private List<MapPage<MapValue>> listing = new ArrayList<>();
    private int transfers;
    private int conflicts;

    @ParameterizedTest
    @MethodSource("dev.pando.recipes.ThreeMembers#seeds")
    void listingsTransactionsAndWatchesMatchTheLog(long seed) {
        ThreeMembers<MapCommand, MapCommand.Result> members =
                new ThreeMembers<>(seed, ReplicatedMap.type("m"), number -> new Recorder());
        ReplicatedMap client = new ReplicatedMap(new ClientMachine(members.startClient()));
        List<MapEvent<MapValue>> ofPrefix = new ArrayList<>();
        List<MapEvent<MapValue>> ofKey = new ArrayList<>();
        collect(client.watchPrefix("", 0), ofPrefix);
        collect(client.watch(WATCHED, 0), ofKey);
        MovingWatch moving = new MovingWatch(client.watchPrefix("account/", 0));

        members.run(OPERATIONS, (member, random) -> {
            ReplicatedMap map = random.nextInt(4) == 0 ? client : ReplicatedMap.of(member, "m");
            if (random.nextInt(20) == 0) {
                moving.moveTo(member);
            }
            return new Submitted<>(0, operate(map, random));
        });

        assertThat(watchFailures).isEmpty();
        assertThat(changes(ofPrefix)).isEqualTo(List.copyOf(applied.entrySet()));
        assertThat(ofPrefix).anyMatch(event -> event.changes().get(0).expired());
        assertThat(changes(ofKey)).isNotEmpty().isEqualTo(appliedTo(WATCHED, Long.MAX_VALUE));
        assertThat(changes(moving.events)).isNotEmpty().isEqualTo(appliedTo("account/", moving.watch.version()));
        assertThat(listings).filteredOn(pages -> pages.size() > 2).hasSizeGreaterThan(5);
        listings.forEach(this::checkListing);
        assertThat(transfers).isGreaterThan(20);
        assertThat(conflicts).isPositive();
        members.sameOnAll();
    }

    /** A buffered event completes its future immediately, so {@link #collect} recurses once for each. */
    @Test
    void aChainOfAsynchronousCallsCatchesUpWithoutOverflowingTheStack() {
        ThreeMembers<MapCommand, MapCommand.Result> members =
                new ThreeMembers<>(1, ReplicatedMap.type("m"), number -> DirectMap.newMachine());
        ReplicatedMap map = new ReplicatedMap(members.handle(Route.MEMBER, 0));
        List<CompletableFuture<Long>> puts = Stream.generate(() -> map.putAsync("a", new byte[0]))
                .limit(10_000)
                .toList();
        List<Long> versions = puts.stream().map(members::await).toList();
        List<MapEvent<MapValue>> events = new ArrayList<>();

        collect(map.watch("a", 0), events);
        members.runFor(5_000);

        assertThat(events.size()).isEqualTo(versions.size());
        assertThat(events.stream().map(MapEvent::version).toList()).isEqualTo(versions);
    }

    private CompletableFuture<?> operate(ReplicatedMap map, SeededRandom random) {
        String key = "key/" + random.nextInt(10);
        return switch (random.nextInt(7)) {
            case 0 -> map.removeAsync(key);
            case 1 -> map.putAsync(key, new byte[20], Duration.ofMillis(1 + random.nextInt(2_000)));
            case 2 -> map.putAsync(key, new byte[20]);
            case 3, 4 -> transfer(map.typed(Codec.longs()), random);
            default -> nextPage(map);
        };
    }

    /** Moves 1 between two accounts, so that the sum stays 0. */
    private CompletableFuture<?> transfer(TypedMap<Long> accounts, SeededRandom random) {
        int from = random.nextInt(ACCOUNTS);
        int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        return accounts.listAsync("account/", ACCOUNTS)
                .thenCompose(page -> add(add(accounts.transaction(), page, from, -1), page, to, 1)
                        .commitAsync())
                .thenAccept(result -> {
                    transfers += result.done() ? 1 : 0;
                    conflicts += result.done() ? 0 : 1;
                });
    }

    private static MapTransaction<Long> add(
            MapTransaction<Long> transaction, MapPage<TypedMap.Value<Long>> page, int account, long amount) {
        String key = "account/" + account;
        TypedMap.Value<Long> balance = page.entries().get(key);
        return balance == null
                ? transaction.ifAbsent(key).put(key, amount)
                : transaction.ifVersion(key, balance.version()).put(key, balance.value() + amount);
    }

    /** Requests the current listing's next page. Of concurrent requests, the first response counts. */
    private CompletableFuture<?> nextPage(ReplicatedMap map) {
        List<MapPage<MapValue>> pages = listing;
        int known = pages.size();
        return (known == 0
                        ? map.listAsync("", 3)
                        : map.listAsync("", 3, pages.get(known - 1).cursor().orElseThrow()))
                .whenComplete((page, failure) -> {
                    if (failure != null) {
                        listing = new ArrayList<>();
                    } else if (pages.size() == known) {
                        pages.add(page);
                        if (page.cursor().isEmpty()) {
                            listings.add(pages);
                            listing = new ArrayList<>();
                        }
                    }
                });
    }

    private void checkListing(List<MapPage<MapValue>> pages) {
        long version = pages.get(0).version();
        Map<String, MapValue> expected = new TreeMap<>();
        applied.headMap(version, true).values().stream()
                .flatMap(List::stream)
                .forEach(change -> expected.compute(
                        change.getKey(), (key, before) -> change.getValue().orElse(null)));
        assertThat(pages).allMatch(page -> page.version() == version);
        assertThat(pages.stream()
                        .flatMap(page -> page.entries().entrySet().stream())
                        .toList())
                .isEqualTo(List.copyOf(expected.entrySet()));
        assertThat(expected.entrySet().stream()
                        .filter(entry -> entry.getKey().startsWith("account/"))
                        .mapToLong(
                                entry -> Codec.longs().decode(entry.getValue().bytes()))
                        .sum())
                .isZero();
    }

    private List<?> appliedTo(String prefix, long lastVersion) {
        return applied.headMap(lastVersion, true).entrySet().stream()
                .map(version -> Map.entry(
                        version.getKey(),
                        version.getValue().stream()
                                .filter(change -> change.getKey().startsWith(prefix))
                                .toList()))
                .filter(version -> !version.getValue().isEmpty())
                .toList();
    }

    private static List<?> changes(List<MapEvent<MapValue>> events) {
        return events.stream()
                .map(event -> Map.entry(
                        event.version(),
                        event.changes().stream()
                                .map(change -> Map.entry(change.key(), change.value()))
                                .toList()))
                .toList();
    }

    private void collect(MapSubscription<MapValue> watch, List<MapEvent<MapValue>> events) {
        CompletableFuture<?> unused = watch.nextAsync().whenComplete((event, failure) -> {
            if (failure == null) {
                events.add(event);
                collect(watch, events);
            } else if (!(failure instanceof ClosedException)) {
                watchFailures.add(failure);
            }
        });
    }

    /** A watch that is resumed from its version on one member after another. */
    private final class MovingWatch {
        final List<MapEvent<MapValue>> events = new ArrayList<>();
        MapSubscription<MapValue> watch;

        MovingWatch(MapSubscription<MapValue> first) {
            watch = first;
            collect(watch, events);
        }

        void moveTo(Member member) {
            watch.close();
            watch = ReplicatedMap.of(member, "m").watchPrefix("account/", watch.version());
            collect(watch, events);
        }
    }

    /** A map that records its changes in {@link #applied}. */
    private final class Recorder implements StateMachine<MapCommand, MapCommand.Result>, MapWatch {
        private final MapMachine map = new MapMachine(this);
        private List<Map.Entry<String, Optional<MapValue>>> changes = new ArrayList<>();
        private long index;

        private void moveTo(CommandContext context) {
            if (context.index() != index) {
                index = context.index();
                changes = new ArrayList<>();
            }
        }

        @Override
        public void changed(String key, Optional<MapValue> value) {
            changes.add(Map.entry(key, value));
            applied.putIfAbsent(index, changes);
        }

        @Override
        public void replaced() {}

        @Override
        public MapCommand.Result apply(CommandContext context, MapCommand command) {
            moveTo(context);
            return map.apply(context, command);
        }

        @Override
        public void onDeadline(CommandContext context) {
            moveTo(context);
            map.onDeadline(context);
        }

        @Override
        public long nextDeadlineMs() {
            return map.nextDeadlineMs();
        }

        @Override
        public MapCommand.Result query(MapCommand query) {
            return map.query(query);
        }

        @Override
        public Optional<View> view() {
            return map.view();
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            map.snapshot(out);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            map.restore(in);
        }
    }

    /** The map's state machine through a simulated client, which cannot block. */
    private record ClientMachine(ThreadlessClient client) implements Machine<MapCommand, MapCommand.Result> {
        @Override
        public MachineType<MapCommand, MapCommand.Result> type() {
            return ReplicatedMap.type("m");
        }

        @Override
        public CompletableFuture<MapCommand.Result> submitAsync(MapCommand command) {
            return client.submit(type(), command);
        }

        @Override
        public CompletableFuture<MapCommand.Result> readAsync(MapCommand query, Consistency consistency) {
            return client.read(type(), query, consistency);
        }

        @Override
        public CompletableFuture<Optional<MapCommand.Result>> awaitAsync(MapCommand query, Duration timeout) {
            return client.queries(type()).awaitAsync(query, timeout);
        }

        @Override
        public MapCommand.Result submit(MapCommand command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MapCommand.Result submit(MapCommand command, Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MapCommand.Result read(MapCommand query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MapCommand.Result read(MapCommand query, Consistency consistency) {
            throw new UnsupportedOperationException();
        }
    }
}
