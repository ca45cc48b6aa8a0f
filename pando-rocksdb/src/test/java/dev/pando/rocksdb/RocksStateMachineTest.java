package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.all;
import static dev.pando.rocksdb.Scripted.bytes;
import static dev.pando.rocksdb.Scripted.text;
import static dev.pando.rocksdb.Scripted.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.CommandContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.Cache;
import org.rocksdb.CompactionStyle;
import org.rocksdb.DbPath;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * The reads, writes and hooks of a {@link RocksStateMachine}, without a member. Entries are written as {@code
 * key=value}. Each character is one byte, so the octal escape {@code \377} is the highest byte, 0xFF.
 */
@Tag("extended")
final class RocksStateMachineTest {
    @TempDir
    Path dir;

    private Scripted machine;

    @BeforeEach
    void open() {
        machine = new Scripted(dir.resolve("db"), "index");
    }

    @AfterEach
    void close() {
        machine.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void commandsMatchASortedMapWithAnyBatchSizeAndRejections(int batchSize) {
        Random random = new Random(1);
        TreeMap<String, String> model = new TreeMap<>();
        for (int i = 1; i <= 500; i++) {
            TreeMap<String, String> next = new TreeMap<>(model);
            Consumer<RocksBatch> command = batch -> {
                for (int step = 0; step < 5; step++) {
                    randomStep(random, batch, next);
                }
            };
            boolean isRejected = random.nextInt(3) == 0;
            if (isRejected) {
                machine.rejectAfter(command);
            } else {
                machine.run(command);
                model = next;
            }
            if (i % batchSize == 0) {
                machine.endBatch();
            }
        }
        assertThat(machine.contents()).isNotEmpty().isEqualTo(lines(model));
    }

    /** Applies a random write to both the batch and the model, or checks that a random read gives the same on both. */
    private static void randomStep(Random random, RocksBatch batch, NavigableMap<String, String> model) {
        String key = "k" + random.nextInt(20);
        switch (random.nextInt(12)) {
            case 0 -> assertThat(texts(batch.scan(bytes(key), null))).isEqualTo(lines(model.tailMap(key)));
            case 1 ->
                assertThat(texts(batch.scanDescending(bytes("k0"), bytes(key))))
                        .isEqualTo(lines(model.headMap(key, false).descendingMap()));
            case 2, 3 -> {
                batch.delete(bytes(key));
                model.remove(key);
            }
            case 4, 5, 6, 7 -> {
                String value = "v".repeat(random.nextInt(9));
                batch.put(bytes(key), bytes(value));
                model.put(key, value);
            }
            default -> assertThat(text(batch.get(bytes(key)))).isEqualTo(model.get(key));
        }
    }

    private static List<String> lines(Map<String, String> model) {
        return model.entrySet().stream().map(Object::toString).toList();
    }

    @Test
    void largeRejectedCommandLeavesNoWriteInAnyFamily() {
        machine.put("k1", "old");
        machine.rejectAfter(batch -> {
            for (int i = 0; i < 30; i++) { // 3 MB, so that writes reach RocksDB before the rejection
                batch.put(bytes("k" + i), new byte[100_000]);
                batch.family("index").put(bytes("k" + i), bytes("x"));
            }
        });
        assertThat(machine.contents()).containsExactly("k1=old");
        machine.run(batch -> assertThat(all(batch.family("index"))).isEmpty());
    }

    @Test
    void scanIgnoresWritesMadeWhileItIsOpen() {
        machine.put("a", "1");
        machine.put("b", "2");
        machine.run(batch -> batch.scan(null, null).forEach(entry -> {
            batch.delete(bytes("b"));
            batch.put(bytes("z" + text(entry.getKey())), entry.getValue());
            assertThat(batch.scanPrefix(bytes("b"))).isEmpty();
        }));
        assertThat(machine.contents()).containsExactly("a=1", "za=1", "zb=2");
    }

    @Test
    void boundsAreUnsignedAndMayBeEmptyOrInverted() {
        List.of("", "a", "a\377", "a\377\0", "b", "\377").forEach(key -> machine.put(key, ""));
        machine.run(batch -> {
            assertThat(texts(batch.scanPrefix(bytes("a\377")))).containsExactly("a\377=", "a\377\0=");
            assertThat(texts(batch.scanPrefix(bytes("\377")))).containsExactly("\377=");
            assertThat(texts(batch.scanPrefix(bytes("a\377\0")))).containsExactly("a\377\0=");
            assertThat(batch.scanPrefix(bytes(""))).hasSize(6);
            assertThat(batch.scan(bytes("b"), bytes("a"))).isEmpty();
            assertThat(batch.scanDescending(null, bytes(""))).isEmpty();
        });
    }

    @Test
    void boundsMayContainZeroBytes() {
        List.of("\0\0a", "\0\0b", "\0\1a").forEach(key -> machine.put(key, ""));
        machine.run(batch ->
                assertThat(texts(batch.scan(bytes("\0\0b"), bytes("\0\1")))).containsExactly("\0\0b="));
    }

    @Test
    void changingAnArrayDoesNotChangeTheState() {
        machine.run(batch -> {
            byte[] array = bytes("a");
            batch.put(array, array);
            array[0]++;
            batch.get(bytes("a"))[0]++;
        });
        assertThat(machine.contents()).containsExactly("a=a");
    }

    @Test
    void querySeesTheVersionAtItsStart() throws Exception {
        machine.put("a", "1");
        try (var read = machine.beginRead(reader -> all(reader) + text(reader.get(bytes("a"))))) {
            machine.put("a", "2");
            machine.endBatch();
            assertThat(read.run()).isEqualTo("[a=1]1");
        }
    }

    @Test
    void interruptEndsAScan() {
        machine.put("a", "1");
        machine.put("b", "2");
        Throwable thrown = catchThrowable(() -> machine.read(reader -> texts(
                reader.scan(null, null).peek(entry -> Thread.currentThread().interrupt()))));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown).isInstanceOf(CancellationException.class);
    }

    @Test
    void handlesFailAfterTheirCommandQueryOrStateMachineEnds() throws Exception {
        machine.put("a", "1");
        AtomicReference<RocksBatch> batch = new AtomicReference<>();
        machine.run(batch::set);
        Stream<?> scan = (Stream<?>) machine.read(reader -> reader.scan(null, null));
        assertThatThrownBy(() -> batch.get().delete(bytes("a"))).hasMessageContaining("after its command or query");
        assertThatThrownBy(scan::toList).hasMessageContaining("after its command or query");

        try (var read = machine.beginRead(reader -> reader.scan(null, null))) {
            Stream<?> open = (Stream<?>) read.run();
            machine.close();
            assertThatThrownBy(open::toList).hasMessageContaining("after its command or query");
        }
        assertThatThrownBy(() -> machine.put("a", "2")).hasMessageEndingWith("is closed.");
        assertThatThrownBy(() -> machine.read(Scripted::all)).hasMessageEndingWith("is closed.");
        assertThatThrownBy(() -> machine.checkpoint(dir)).hasMessageEndingWith("is closed.");
    }

    @Test
    void mistakesNameTheirRemedy() {
        assertThatThrownBy(() -> machine.run(batch -> batch.family("other")))
                .hasMessageContaining("'other' is not one of [default, index]");
        assertThatThrownBy(() -> machine.run(batch -> machine.contents())).hasMessageContaining("use only the batch");
        assertThatThrownBy(() -> machine.restore(InputStream.nullInputStream()))
                .hasMessageContaining("Implement restore()");
        assertThatThrownBy(
                        () -> new Scripted(dir, (family, options) -> options.setCompactionStyle(CompactionStyle.FIFO)))
                .hasMessageContaining("Delete keys in commands");
        try (Cache cache = new LRUCache(1);
                WriteBufferManager manager = new WriteBufferManager(1, cache)) {
            assertThatThrownBy(() -> new Scripted(dir, (family, options) -> options.setWriteBufferManager(manager)))
                    .hasMessageContaining("pando.rocksdb.memtableBytes");
        }
        assertThatThrownBy(() -> new Scripted(
                        dir, (family, options) -> options.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR)))
                .hasMessageContaining("unsigned bytes");
        assertThatThrownBy(() ->
                        new Scripted(dir, (family, options) -> options.setDbPaths(List.of(new DbPath(dir, 1)))))
                .hasMessageContaining("setDbPaths()");
    }

    @Test
    void restoreReplacesTheStateAndHooksCanWrite() throws IOException {
        try (Scripted hooked = new Scripted(dir.resolve("hooked")) {
            @Override
            protected void restore(InputStream in, RocksBatch batch) throws IOException {
                batch.put(bytes("restored"), in.readAllBytes());
            }

            @Override
            protected void onDeadline(CommandContext context, RocksBatch batch) {
                batch.put(bytes("deadline"), bytes("due"));
            }

            @Override
            protected void onIndexAdvanced(long index, RocksBatch batch) {
                batch.put(bytes("index"), bytes("" + index));
            }
        }) {
            hooked.put("old", "1");
            hooked.restore(new ByteArrayInputStream(bytes("x")));
            hooked.onDeadline(null);
            hooked.onIndexAdvanced(9);
            assertThat(hooked.contents()).containsExactly("deadline=due", "index=9", "restored=x");
        }
    }
}
