package dev.pando.service.rows;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.Sweep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class TreeTest {
    private static final int STEPS = 12_000;

    static int[] seeds() {
        return Sweep.seeds(30, 2);
    }

    /** The tree grows to three levels, and then shrinks. */
    @ParameterizedTest
    @MethodSource("seeds")
    void treeAndItsEarlierVersionsMatchATreeMap(int seed) {
        Random random = new Random(seed);
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        List<Runnable> versionChecks = new ArrayList<>();
        Tree tree = Tree.EMPTY;
        for (int step = 0; step < STEPS; step++) {
            byte[] key = randomKey(random);
            byte[] existing = model.ceilingKey(key);
            if (existing != null && random.nextInt(10) < (step < STEPS / 2 ? 1 : 9)) {
                model.remove(existing);
                tree = tree.remove(existing);
            } else {
                byte[] value = new byte[random.nextInt(random.nextInt(20) == 0 ? 3_000 : 400)];
                random.nextBytes(value);
                model.put(key, value);
                tree = tree.put(key, value);
            }
            assertThat(tree.get(key)).isEqualTo(model.get(key));
            if (step % 1_000 == 0) {
                versionChecks.add(checkOf(tree, new TreeMap<>(model), random));
            }
        }
        versionChecks.forEach(Runnable::run);

        for (byte[] key : model.keySet()) {
            tree = tree.remove(key).remove(key);
        }
        assertThat(tree.isEmpty()).isTrue();
        assertThat(tree.dataBytes()).isZero();
    }

    /** Keys have few different bytes, so many share a prefix, and some are a prefix of others. */
    private static byte[] randomKey(Random random) {
        byte[] key = new byte[1 + random.nextInt(12)];
        for (int i = 1; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(4) * 85);
        }
        key[0] = (byte) random.nextInt(2);
        return key;
    }

    private static Runnable checkOf(Tree tree, NavigableMap<byte[], byte[]> model, Random random) {
        return () -> {
            assertThat(listOf(tree.rows().iterator())).isEqualTo(listOf(model));
            assertThat(tree.dataBytes())
                    .isEqualTo(model.entrySet().stream()
                            .mapToLong(entry -> entry.getKey().length + entry.getValue().length)
                            .sum());
            byte[][] bounds = {randomKey(random), randomKey(random)};
            Arrays.sort(bounds, Arrays::compareUnsigned);
            NavigableMap<byte[], byte[]> range = model.subMap(bounds[0], true, bounds[1], false);
            assertThat(listOf(tree.scan(bounds[0], bounds[1], false))).isEqualTo(listOf(range));
            assertThat(listOf(tree.scan(bounds[0], bounds[1], true))).isEqualTo(listOf(range.descendingMap()));
        };
    }

    private static List<ByteBuffer> listOf(Map<byte[], byte[]> rows) {
        return listOf(rows.entrySet().stream()
                .map(entry -> new Row(entry.getKey(), entry.getValue()))
                .iterator());
    }

    private static List<ByteBuffer> listOf(Iterator<Row> rows) {
        List<ByteBuffer> list = new ArrayList<>();
        rows.forEachRemaining(row -> list.addAll(List.of(ByteBuffer.wrap(row.key()), ByteBuffer.wrap(row.value()))));
        return list;
    }

    @Test
    void removalsMergeSmallLeaves() {
        Node node = Branch.of(leafOf(21).split());
        for (int key = 0; key < 20; key++) {
            node = key % 10 == 0 ? node : node.remove(new byte[] {(byte) key});
        }
        assertThat(((Branch) node).children).hasSize(1);
    }

    private static Node leafOf(int rows) {
        Node leaf = Leaf.EMPTY;
        for (int key = 0; key < rows; key++) {
            leaf = leaf.put(new byte[] {(byte) key}, new byte[10]);
        }
        return leaf;
    }
}
