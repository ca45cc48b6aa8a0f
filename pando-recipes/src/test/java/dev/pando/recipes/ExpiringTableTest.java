package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.recipes.table.ExpiringTable;
import dev.pando.recipes.time.Deadlines;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class ExpiringTableTest {
    private record Value(long number, long expiresAtMs) {
        static final ExpiringTable.ValueFormat<Value> FORMAT = new ExpiringTable.ValueFormat<>() {
            @Override
            public long expiresAtMs(Value value) {
                return value.expiresAtMs;
            }

            @Override
            public void write(Value value, DataOutput out) throws IOException {
                out.writeLong(value.number);
                out.writeLong(value.expiresAtMs);
            }

            @Override
            public Value read(DataInput in) throws IOException {
                return new Value(in.readLong(), in.readLong());
            }
        };

        static Value of(long number) {
            return new Value(number, Deadlines.NEVER);
        }
    }

    private final ExpiringTable<Value> table = new ExpiringTable<>(Value.FORMAT, (name, value) -> 0);

    private static byte[] bytes(ExpiringTable.View<Value> view) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        view.writeTo(out);
        return out.toByteArray();
    }

    private static ExpiringTable<Value> of(Map<String, Value> values) {
        ExpiringTable<Value> table = new ExpiringTable<>(Value.FORMAT, (name, value) -> 0);
        values.forEach(table::put);
        return table;
    }

    /**
     * The table grows and shrinks repeatedly. Each view keeps the content that the table had when the view was taken.
     */
    @Test
    void tableAndViewsMatchASortedMapUnderRandomChanges() throws Exception {
        Random random = new Random(1);
        TreeMap<String, Value> expected = new TreeMap<>();
        List<ExpiringTable.View<Value>> views = new ArrayList<>();
        List<Map<String, Value>> seen = new ArrayList<>();
        for (int step = 0; step < 60_000; step++) {
            boolean isGrowing = step / 10_000 % 2 == 0;
            String name = "name " + random.nextInt(8_000);
            if (random.nextInt(10) < (isGrowing ? 9 : 1)) {
                Value value = Value.of(step);
                table.put(name, value);
                expected.put(name, value);
            } else {
                table.remove(name);
                expected.remove(name);
            }
            assertThat(table.size()).isEqualTo(expected.size());
            assertThat(table.find(name)).isEqualTo(expected.get(name));
            if (step % 2_500 == 0) {
                List<Map.Entry<String, Value>> scanned = new ArrayList<>();
                table.scan(name, (key, value) -> scanned.add(Map.entry(key, value)));
                assertThat(scanned).isEqualTo(List.copyOf(expected.tailMap(name).entrySet()));
                views.add(table.view());
                seen.add(Map.copyOf(expected));
            }
        }
        for (int i = 0; i < 8_000; i++) {
            assertThat(table.find("name " + i)).isEqualTo(expected.get("name " + i));
        }
        for (int i = 0; i < views.size(); i++) {
            assertThat(bytes(views.get(i))).isEqualTo(bytes(of(seen.get(i)).view()));
        }
    }

    /** Members that reached the same content by different histories must write the same snapshot. */
    @Test
    void snapshotBytesDependOnlyOnTheContent() throws Exception {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            names.add("name " + i);
        }
        names.forEach(name -> table.put(name, Value.of(name.length())));
        byte[] all = bytes(table.view());
        Collections.shuffle(names, new Random(2));
        ExpiringTable<Value> other = new ExpiringTable<>(Value.FORMAT, (name, value) -> 0);
        names.forEach(name -> other.put(name, Value.of(name.length())));
        assertThat(bytes(other.view())).isEqualTo(all);

        ExpiringTable<Value> restored = new ExpiringTable<>(Value.FORMAT, (name, value) -> 0);
        restored.put("something else", Value.of(1));
        restored.restore(new ByteArrayInputStream(all));
        assertThat(bytes(restored.view())).isEqualTo(all);

        names.subList(500, names.size()).forEach(table::remove);
        ExpiringTable<Value> few = new ExpiringTable<>(Value.FORMAT, (name, value) -> 0);
        names.subList(0, 500).forEach(name -> few.put(name, Value.of(name.length())));
        assertThat(bytes(table.view())).isEqualTo(bytes(few.view()));
    }

    @Test
    void valuesExpireInDeadlineOrder() {
        for (int i = 0; i < 1_000; i++) {
            table.put("name " + i, new Value(i, 1_000 - i));
        }
        table.put("name 5", Value.of(5));
        List<Long> gone = new ArrayList<>();
        table.expire(10, (name, value) -> gone.add(value.number()));
        assertThat(gone).containsExactly(999L, 998L, 997L, 996L, 995L, 994L, 993L, 992L, 991L, 990L);
        table.expire(2_000, (name, value) -> gone.add(value.number()));
        assertThat(gone).hasSize(999).doesNotContain(5L);
        assertThat(table.size()).isEqualTo(1);
    }

    /** Rows that are copied as they are encoded, and those that are decoded, alternate across many buffers. */
    @Test
    void restoreKeepsValuesWeightsAndDeadlinesAndReadsNothingBeyondTheTable() throws Exception {
        Random random = new Random(3);
        Map<String, MapValue> expected = new TreeMap<>();
        for (int i = 0; i < 5_000; i++) {
            byte[] content = new byte[random.nextInt(i % 100 == 0 ? 10_000 : 400)];
            random.nextBytes(content);
            long expiresAtMs = i % 7 == 0 ? i : Deadlines.NEVER;
            expected.put(
                    i + (i % 5 == 0 ? "é" : "e").repeat(i % 150), new MapValue(content, 1L << (i % 63), expiresAtMs));
        }
        ExpiringTable<MapValue> written = tableOfMap();
        expected.forEach(written::put);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        written.view().writeTo(out);
        out.write(new byte[] {1, 2, 3});

        ExpiringTable<MapValue> restored = tableOfMap();
        ByteArrayInputStream in = new ByteArrayInputStream(out.toByteArray());
        restored.restore(in);

        Map<String, MapValue> found = new TreeMap<>();
        restored.scan("", (name, value) -> found.put(name, value) == null);
        assertThat(found).isEqualTo(expected);
        assertThat(restored.bytes()).isEqualTo(written.bytes());
        assertThat(in.readAllBytes()).containsExactly(1, 2, 3);
        restored.expire(5_000, (name, value) -> {});
        assertThat(restored.size()).isEqualTo(5_000 - 715);
    }

    private static ExpiringTable<MapValue> tableOfMap() {
        return new ExpiringTable<>(MapValue.FORMAT, (key, value) -> MapMachine.sizeOf(key.length(), value.length()));
    }
}
