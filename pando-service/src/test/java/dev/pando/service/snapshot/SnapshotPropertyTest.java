package dev.pando.service.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.Sweep;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Generates states of the supported types, and applies the same further commands to each and to its restored copy. */
@Tag("extended")
final class SnapshotPropertyTest {
    enum Colour {
        RED,
        GREEN,
        BLUE
    }

    sealed interface Value {}

    static final class Absent implements Value {
        static final Absent INSTANCE = new Absent();

        private Absent() {}
    }

    record Text(String text, Optional<Colour> colour) implements Value {
        static final Text BLANK = new Text("", Optional.empty());
    }

    record Scalars(long whole, double real, BigDecimal decimal, Instant time, UUID id) implements Value {}

    record Tuple(List<Value> parts) implements Value {
        Tuple {
            parts = List.copyOf(parts);
        }
    }

    record Bag(Collection<Integer> numbers) implements Value {}

    record Table(Map<Colour, Value> cells) implements Value {}

    static final class Cell implements Value {
        final AtomicLong count = new AtomicLong();
        final StringBuilder log = new StringBuilder();
        final Map<Integer, Integer> recent = new LinkedHashMap<>(4, 1, true);
        final Value[] slots = new Value[2];
        byte[] bytes = new byte[2];
        int sign = 1;
        final Queue<Integer> queue = new PriorityQueue<>(Comparator.comparing(number -> sign * number / 10));
    }

    /** A value refers only to earlier ones, so the state has no cycle. */
    static final class World {
        final List<Value> values = new ArrayList<>(List.of(Absent.INSTANCE, Text.BLANK));
        final Map<Integer, Value> index = new TreeMap<>(Comparator.reverseOrder());

        /** Creates one value and changes another, and describes what the state then holds at some position. */
        String apply(long command) {
            RandomGenerator random = new SplittableRandom(command);
            values.add(create(random));
            index.put(random.nextInt(20), pick(random));
            int position = 1 + random.nextInt(values.size() - 1);
            change(values.get(position), values.get(random.nextInt(position)), random);
            return describe(pick(random)) + positionsOf(index.values());
        }

        private Value pick(RandomGenerator random) {
            return values.get(random.nextInt(values.size()));
        }

        private Value create(RandomGenerator random) {
            Value other = pick(random);
            return switch (random.nextInt(6)) {
                case 0 ->
                    new Text(
                            Character.toString(random.nextInt(0x11000)).repeat(random.nextInt(2)),
                            Optional.of(colour(random)).filter(colour -> colour != Colour.RED));
                case 1 ->
                    new Scalars(
                            random.nextLong(),
                            Double.longBitsToDouble(random.nextLong()),
                            BigDecimal.valueOf(random.nextInt(3) * 10L, random.nextInt(3)),
                            Instant.ofEpochSecond(random.nextInt(), random.nextInt()),
                            new UUID(random.nextLong(), 0));
                case 2 ->
                    new Tuple(
                            other instanceof Tuple tuple
                                    ? tuple.parts()
                                    : Stream.generate(() -> pick(random))
                                            .limit(random.nextInt(4))
                                            .toList());
                case 3 -> new Bag(other instanceof Bag bag ? bag.numbers() : collection(random));
                case 4 ->
                    new Table(List.<Map<Colour, Value>>of(
                                    new TreeMap<>(), new LinkedHashMap<>(), new EnumMap<>(Colour.class))
                            .get(random.nextInt(3)));
                default -> {
                    Cell cell = new Cell();
                    cell.sign = random.nextBoolean() ? 1 : -1;
                    cell.bytes = other instanceof Cell sharing ? sharing.bytes : cell.bytes;
                    yield cell;
                }
            };
        }

        private static Colour colour(RandomGenerator random) {
            return List.of(Colour.values()).get(random.nextInt(3));
        }

        private static Collection<Integer> collection(RandomGenerator random) {
            return List.<Collection<Integer>>of(
                            new ArrayList<>(),
                            new ArrayDeque<>(),
                            new TreeSet<>(),
                            new LinkedHashSet<>(),
                            new PriorityQueue<>())
                    .get(random.nextInt(5));
        }

        private static void change(Value value, Value earlier, RandomGenerator random) {
            int number = random.nextInt(50);
            if (value instanceof Bag bag) {
                bag.numbers().addAll(List.of(number, number / 2));
                bag.numbers().remove(number / 3);
            } else if (value instanceof Table table) {
                table.cells().put(colour(random), earlier);
            } else if (value instanceof Cell cell) {
                cell.queue.addAll(List.of(number, number / 2, number + 1));
                cell.log.append(cell.queue.remove());
                cell.count.addAndGet(number);
                cell.recent.merge(number % 3, 1, Integer::sum);
                cell.slots[number % 2] = earlier;
                cell.bytes[number % 2]++;
            }
        }

        @SuppressWarnings("ReferenceEquality")
        String describe(Value value) {
            if (value == Absent.INSTANCE || value == Text.BLANK) {
                return "the constant " + value.getClass();
            } else if (value instanceof Tuple tuple) {
                return positionsOf(tuple.parts());
            } else if (value instanceof Table table) {
                return table.cells().keySet() + positionsOf(table.cells().values());
            } else if (value instanceof Cell cell) {
                return List.of(cell.count, cell.log, cell.recent, cell.queue, Arrays.toString(cell.bytes))
                        + positionsOf(Arrays.asList(cell.slots));
            }
            return value.toString();
        }

        /** Finds each value by its identity, so that a copy shows. */
        @SuppressWarnings("ReferenceEquality")
        private String positionsOf(Collection<Value> parts) {
            return parts.stream()
                    .map(part ->
                            values.stream().takeWhile(value -> value != part).count())
                    .toList()
                    .toString();
        }

        List<String> describeAll() {
            return values.stream().map(this::describe).toList();
        }
    }

    @Test
    void restoredCopyAnswersFurtherCommandsLikeTheOriginal() throws IOException {
        StateFormat<World> format = StateFormat.ofFields(World::new);
        for (int seed : Sweep.seeds(500, 25)) {
            RandomGenerator random = new SplittableRandom(seed);
            World original = new World();
            World copy = new World();
            for (int round = 0; round < 4; round++) {
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                format.write(copy, snapshot);
                copy = format.read(new ByteArrayInputStream(snapshot.toByteArray()));
                format.write(original, OutputStream.nullOutputStream());
                for (long command : random.longs(random.nextInt(60)).toArray()) {
                    assertThat(copy.apply(command)).as("seed %d", seed).isEqualTo(original.apply(command));
                }
                assertThat(copy.describeAll()).as("seed %d", seed).isEqualTo(original.describeAll());
            }
        }
    }
}
