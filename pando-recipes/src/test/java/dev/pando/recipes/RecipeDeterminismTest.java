package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The recipes' state machines pass the simulation that applications use for their own. */
final class RecipeDeterminismTest {
    /** Versions and tokens are log indexes. A short log makes it likely that a guessed one is valid. */
    private static final int INDEXES = 60;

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

    private static void passes(MachineSimulation<?, ?> simulation) {
        assertThat(simulation.options(SHORT).seeds(1).run()).allMatch(result -> result.operations() > 50);
    }

    @Test
    void counter() {
        passes(MachineSimulation.of(
                        ReplicatedCounter.type("n"),
                        CounterMachine::new,
                        random -> random.nextBoolean()
                                ? new CounterCommand.Add(random.nextInt(-2, 3))
                                : new CounterCommand.CompareAndSet(random.nextInt(-3, 4), random.nextInt(-3, 4)))
                .queries(random -> new CounterCommand.Read()));
    }

    @Test
    void map() {
        passes(MachineSimulation.of(ReplicatedMap.type("m"), () -> new MapMachine(UNWATCHED), this::mapCommand)
                .queries(random -> random.nextBoolean() ? new MapCommand.Lookup(key(random)) : new MapCommand.Size()));
    }

    private MapCommand mapCommand(RandomGenerator random) {
        byte[] value = {(byte) random.nextInt()};
        return switch (random.nextInt(4)) {
            case 0 -> new MapCommand.Remove(key(random), MapCommand.ANY);
            case 1 -> new MapCommand.Put(key(random), value, MapCommand.ABSENT, 0);
            case 2 -> new MapCommand.Put(key(random), value, random.nextInt(INDEXES), 0);
            default -> new MapCommand.Put(key(random), value, MapCommand.ANY, random.nextInt(500));
        };
    }

    @Test
    void lock() {
        passes(MachineSimulation.of(
                        ReplicatedLock.type("l"), LockMachine::new, random -> lockCommand(random, key(random)))
                .queries(random -> new LockCommand.Lookup(key(random))));
    }

    @Test
    void election() {
        passes(MachineSimulation.of(LeaderElection.type("e"), LockMachine::new, random -> lockCommand(random, "e"))
                .queries(random -> new LockCommand.Lookup("e")));
    }

    private static LockCommand lockCommand(RandomGenerator random, String name) {
        return switch (random.nextInt(3)) {
            case 0 -> new LockCommand.Unlock(name, 1 + random.nextInt(INDEXES));
            case 1 -> new LockCommand.Renew(name, 1 + random.nextInt(INDEXES), leaseMs(random));
            default -> new LockCommand.TryLock(name, "owner " + random.nextInt(3), leaseMs(random));
        };
    }

    @Test
    void queue() {
        passes(MachineSimulation.of(ReplicatedQueue.type("q"), QueueMachine::new, this::queueCommand)
                .queries(random -> new QueueCommand.Size()));
    }

    private QueueCommand queueCommand(RandomGenerator random) {
        long token = 1L + random.nextInt(INDEXES);
        return switch (random.nextInt(5)) {
            case 0 -> new QueueCommand.Offer(new byte[] {(byte) random.nextInt()});
            case 1 -> new QueueCommand.Take(leaseMs(random));
            case 2 -> new QueueCommand.Renew(token, leaseMs(random));
            case 3 -> new QueueCommand.GiveBack(token);
            default -> new QueueCommand.Done(token);
        };
    }

    private static String key(RandomGenerator random) {
        return "key " + random.nextInt(8);
    }

    private static long leaseMs(RandomGenerator random) {
        return 1L + random.nextInt(2_000);
    }
}
