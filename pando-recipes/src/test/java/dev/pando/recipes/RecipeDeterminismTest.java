package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.recipes.counter.CounterCommand;
import dev.pando.recipes.counter.CounterMachine;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationOptions;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recipes' state machines pass the simulation that applications use for their own. */
@Tag("slow")
final class RecipeDeterminismTest {
    /** Generators choose among this many of the latest versions, tokens or ids, so that many of them are valid. */
    private static final int RECENT = 4;

    private static final SimulationOptions SHORT = SimulationOptions.DEFAULT
            .members(3, 3)
            .faultTime(Duration.ofSeconds(4))
            .operationsPerSecond(80);

    private static final MapWatch UNWATCHED = new MapWatch() {
        @Override
        public void changed(String key, Optional<MapValue> value) {}

        @Override
        public void replaced() {}
    };

    /** The versions or tokens that results have contained. */
    private final NavigableSet<Long> tokens = new TreeSet<>();

    /** The ids of the queue items that have been taken. */
    private final NavigableSet<Long> ids = new TreeSet<>();

    /** The rarer situations that results have shown. */
    private final Set<String> reached = new TreeSet<>();

    /** Returns a type that shows every result to an observer. */
    private static <C, R> MachineType<C, R> observed(MachineType<C, R> type, Consumer<R> observer) {
        Codec<R> results = new Codec<>() {
            @Override
            public byte[] encode(R result) {
                observer.accept(result);
                return type.results().encode(result);
            }

            @Override
            public R decode(byte[] bytes) {
                return type.results().decode(bytes);
            }
        };
        return new MachineType<>(type.name(), type.commands(), results, type.kind());
    }

    private static long recent(NavigableSet<Long> seen, RandomGenerator random) {
        return seen.descendingSet().stream()
                .skip(random.nextInt(RECENT))
                .findFirst()
                .orElse(1L);
    }

    private static long any(NavigableSet<Long> seen, RandomGenerator random) {
        return seen.isEmpty() ? 1 : List.copyOf(seen).get(random.nextInt(seen.size()));
    }

    private static void passes(MachineSimulation<?, ?> simulation) {
        assertThat(simulation.options(SHORT).seeds(1).run()).allMatch(result -> result.operations() > 50);
    }

    @Test
    void counterIsDeterministic() {
        passes(MachineSimulation.of(
                        ReplicatedCounter.type("n"),
                        CounterMachine::new,
                        random -> random.nextBoolean()
                                ? new CounterCommand.Add(random.nextInt(-2, 3))
                                : new CounterCommand.CompareAndSet(random.nextInt(-3, 4), random.nextInt(-3, 4)))
                .queries(random -> new CounterCommand.Read()));
    }

    /** The history is not persistent at first, so both snapshot formats occur. */
    @Test
    void mapIsDeterministic() {
        passes(MachineSimulation.of(
                        observed(ReplicatedMap.type("m"), this::observe),
                        () -> new MapMachine(UNWATCHED),
                        random -> tokens.size() > 20 && random.nextInt(10) == 0
                                ? new MapCommand.PersistHistory()
                                : mapCommand(random))
                .queries(random -> random.nextBoolean() ? new MapCommand.Lookup(key(random)) : new MapCommand.Size()));
        assertThat(tokens).hasSizeGreaterThan(30);
    }

    /** Members agree on listings and watches only where the history is persistent, so that comes first. */
    @Test
    void mapWithListingsAndWatchesIsDeterministic() {
        passes(MachineSimulation.of(
                        observed(ReplicatedMap.type("m"), this::observe),
                        () -> new MapMachine(UNWATCHED),
                        random -> reached.isEmpty() ? new MapCommand.PersistHistory() : mapCommand(random))
                .queries(random -> switch (random.nextInt(3)) {
                    case 0 -> new MapCommand.Page("key", key(random), 3, MapCommand.ANY);
                    case 1 -> new MapCommand.Page("key", "key", 5, any(tokens, random));
                    default -> new MapCommand.Changes(key(random), false, any(tokens, random), 0, random.nextBoolean());
                }));
        assertThat(reached).contains("page", "change");
    }

    private void observe(MapCommand.Result result) {
        MapBatch batch = result.batch();
        if (batch != null) {
            batch.items().forEach(item -> reached.add(item.version() == 0 ? "page" : "change"));
        } else if (result.done() && result.number() > 0) {
            tokens.add(result.number());
        }
        reached.add("result");
    }

    private MapCommand mapCommand(RandomGenerator random) {
        byte[] value = {(byte) random.nextInt(3)};
        VersionCondition versions = new VersionCondition(random.nextBoolean(), List.of(0L, recent(tokens, random)));
        MapCommand remove = new MapCommand.Remove(key(random), MapCommand.ANY);
        MapCommand put = new MapCommand.Put(key(random), value, MapCommand.ANY, random.nextInt(500));
        return switch (random.nextInt(7)) {
            case 0 -> remove;
            case 1 -> new MapCommand.Put(key(random), value, MapCommand.ABSENT, 0);
            case 2 -> new MapCommand.Put(key(random), value, recent(tokens, random), 0);
            case 3 -> new MapCommand.Guarded(put, versions, 1);
            case 4, 5 ->
                new MapCommand.Transaction(
                        List.of(new KeyCondition(key(random), versions, random.nextInt(3) == 0 ? value : null)),
                        List.of(put, remove, new MapCommand.Put(key(random), value, MapCommand.ANY, 0)));
            default -> put;
        };
    }

    @Test
    void lockIsDeterministic() {
        passes(MachineSimulation.of(
                        observed(ReplicatedLock.type("l"), this::observe),
                        LockMachine::new,
                        random -> random.nextInt(3) == 0
                                ? new LockCommand.Acquire(lock(random), "waiter", leaseMs(random), random.nextInt(900))
                                : lockCommand(random, lock(random)))
                .queries(random -> random.nextBoolean()
                        ? new LockCommand.Lookup(lock(random))
                        : new LockCommand.Turn(lock(random), any(tokens, random))));
    }

    @Test
    void electionIsDeterministic() {
        passes(MachineSimulation.of(
                        observed(LeaderElection.type("e"), this::observe),
                        LockMachine::new,
                        random -> lockCommand(random, "e"))
                .queries(random -> new LockCommand.Lookup("e")));
    }

    private void observe(LockCommand.Result result) {
        LockHolder holder = result.holder();
        if (holder != null) {
            tokens.add(holder.token());
        }
    }

    private LockCommand lockCommand(RandomGenerator random, String name) {
        return switch (random.nextInt(4)) {
            case 0 -> new LockCommand.Unlock(name, recent(tokens, random));
            case 1 -> new LockCommand.Renew(name, recent(tokens, random), leaseMs(random));
            case 2 ->
                new LockCommand.RenewAll(List.of(
                        new LockCommand.Renew(name, recent(tokens, random), leaseMs(random)),
                        new LockCommand.Renew(lock(random), recent(tokens, random), leaseMs(random))));
            default -> new LockCommand.TryLock(name, "owner " + random.nextInt(3), leaseMs(random));
        };
    }

    @Test
    void queueIsDeterministic() {
        passes(MachineSimulation.of(
                        observed(ReplicatedQueue.type("q"), this::observe), QueueMachine::new, this::queueCommand)
                .queries(random -> switch (random.nextInt(3)) {
                    case 0 -> new QueueCommand.Size();
                    case 1 -> new QueueCommand.Available();
                    default -> new QueueCommand.DeadLetters(0, 1 + random.nextInt(5));
                }));
        assertThat(reached).containsExactly("dead letter", "second delivery");
    }

    private void observe(QueueCommand.Result result) {
        QueueItem item = result.item();
        if (item != null) {
            tokens.add(item.token());
            ids.add(item.id());
            if (item.takes() > 1) {
                reached.add("second delivery");
            }
        } else if (!result.page().isEmpty()) {
            reached.add("dead letter");
        }
    }

    private QueueCommand queueCommand(RandomGenerator random) {
        long token = recent(tokens, random);
        return switch (random.nextInt(14)) {
            case 0, 1 -> new QueueCommand.Offer(new byte[] {(byte) random.nextInt()});
            case 2 -> new QueueCommand.Renew(token, leaseMs(random));
            case 3 -> new QueueCommand.GiveBack(token);
            case 4, 5 -> new QueueCommand.GiveBackLater(token, random.nextInt(500));
            case 6 -> new QueueCommand.UndoTake(token);
            case 7 -> new QueueCommand.Done(token);
            case 8 -> new QueueCommand.LimitDeliveries(random.nextInt(3));
            case 9 -> new QueueCommand.Requeue(recent(ids, random));
            case 10 -> new QueueCommand.Discard(recent(ids, random));
            default -> new QueueCommand.Take(leaseMs(random));
        };
    }

    private static String lock(RandomGenerator random) {
        return "lock " + random.nextInt(2);
    }

    private static String key(RandomGenerator random) {
        return "key " + random.nextInt(8);
    }

    private static long leaseMs(RandomGenerator random) {
        return 1L + random.nextInt(2_000);
    }
}
