package dev.pando.recipes.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the tree and its views with a {@link TreeMap}. A value that ends in "7" is attached instead of packed. */
@Tag("extended")
final class PackedTreeTest {
    /** UTF-8 and UTF-16 order some of these differently. */
    private static final List<String> LETTERS =
            List.of("", "\0", "a", "é", "\ud7ff", "\ue000", "\uffff", "😀", "\udbff\udfff");

    private final Random random = new Random(1);
    private final PackedTree tree = new PackedTree();
    private final TreeMap<String, String> expected = new TreeMap<>();

    private static byte[] encode(String key, String value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int length = key.getBytes(UTF_8).length;
        for (; length >= 0x80; length >>>= 7) {
            out.write(length | 0x80);
        }
        out.write(length);
        out.writeBytes((key + value).getBytes(UTF_8));
        return out.toByteArray();
    }

    private static Row row(String key, String value) {
        boolean isAttached = value.endsWith("7");
        byte[] bytes = encode(key, isAttached ? "" : value);
        return new Row(bytes, 0, bytes.length, isAttached ? value : null);
    }

    private static String valueOf(Row row) {
        return row == null ? null : UTF_8.decode(row.value()) + Objects.toString(row.attachment(), "");
    }

    private ByteBuffer expectedBytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        expected.forEach((key, value) -> out.writeBytes(encode(key, value)));
        return ByteBuffer.wrap(out.toByteArray());
    }

    private static ByteBuffer write(TreeView view) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            view.writeTo(out, attachment -> out.write(attachment.toString().getBytes(UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(out.toByteArray());
    }

    private void change(String key, boolean isPut) {
        String value = "v".repeat(random.nextInt(200)) + random.nextInt(1_000);
        Row before = isPut ? tree.put(row(key, value)) : tree.remove(row(key, ""));
        assertThat(valueOf(before)).isEqualTo(isPut ? expected.put(key, value) : expected.remove(key));
        assertThat(valueOf(tree.find(row(key, "")))).isEqualTo(expected.get(key));
    }

    private String randomKey(int maxPadding) {
        String letters =
                random.ints(4, 0, LETTERS.size()).mapToObj(LETTERS::get).collect(Collectors.joining());
        return letters + "-".repeat(Math.floorMod(letters.hashCode(), maxPadding));
    }

    private void checkScan(String first) {
        List<Map.Entry<String, String>> scanned = new ArrayList<>();
        tree.scan(row(first, ""), row -> scanned.add(Map.entry(row.key(), valueOf(row))) && scanned.size() < 100);
        assertThat(scanned)
                .isEqualTo(
                        expected.tailMap(first).entrySet().stream().limit(100).toList());
    }

    /** Long keys make the tree deep. Views overlap, are written in any order, or are never written. */
    @ParameterizedTest
    @ValueSource(ints = {1, 200, 1_800})
    void treeAndViewsMatchWhileTheTreeGrowsAndEmpties(int maxPadding) {
        List<Map.Entry<TreeView, ByteBuffer>> views = new ArrayList<>();
        for (int step = 0; step < 12_000; step++) {
            String key = randomKey(maxPadding);
            boolean isPut = random.nextInt(10) < (step / 3_000 % 2 == 0 ? 9 : 1);
            change(isPut ? key : Objects.requireNonNullElse(expected.ceilingKey(key), key), isPut);
            if (random.nextInt(300) == 0) {
                checkScan(key);
                views.add(Map.entry(tree.view(), expectedBytes()));
            } else if (!views.isEmpty() && random.nextInt(100) == 0) {
                Map.Entry<TreeView, ByteBuffer> view = views.remove(random.nextInt(views.size()));
                assertThat(write(view.getKey())).isEqualTo(view.getValue());
            } else if (step % 4_001 == 0) {
                tree.view();
            }
        }
    }

    @Test
    void ascendingKeysThatAreRemovedInOrderLeaveOnlyTheLatest() {
        String padding = "-".repeat(300);
        for (int i = 10_000; i < 14_000; i++) {
            change(i + padding, true);
            change((i - 500) + padding, false);
        }

        checkScan("");
        assertThat(write(tree.view())).isEqualTo(expectedBytes());
    }

    @Test
    void viewIsUnaffectedByChangesWhileAnotherThreadWritesIt() {
        for (int round = 0; round < 40; round++) {
            ByteBuffer content = expectedBytes();
            TreeView view = tree.view();
            CompletableFuture<ByteBuffer> written = CompletableFuture.supplyAsync(() -> write(view));
            for (int step = 0; step < 100 || !written.isDone(); step++) {
                change(randomKey(20), random.nextInt(3) > 0);
            }
            assertThat(written.join()).isEqualTo(content);
        }
    }

    /** An attachment may take megabytes, and the view of a failed snapshot never releases the page's record. */
    @Test
    void pageKeepsOnlyOneReplacedAttachmentForAView() {
        Page page = new Page(0);
        page.insert(0, row("key", "7"));
        assertThat(page.prepareChange(1)).isTrue();

        page.replace(0, row("key", "17"));

        assertThat(page.prepareChange(1)).isFalse();
    }

    @Test
    void secondWriteOfAViewFails() {
        TreeView view = tree.view();
        write(view);

        assertThatIllegalStateException().isThrownBy(() -> write(view)).withMessageContaining("only once");
    }
}
