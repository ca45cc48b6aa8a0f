package dev.pando.service.rows;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable B+ tree. A change copies one path, and shares the other nodes. A query or a snapshot therefore fixes the
 * state by keeping a reference, and a failed handler is undone by dropping one.
 *
 * <p>The recipes' {@code PackedTree} makes less garbage, but each of its views can be written out only once.
 */
public final class Tree implements Rows {
    public static final Tree EMPTY = new Tree(Leaf.EMPTY);

    /** Above every key, because a key starts with a name in ASCII. */
    static final byte[] END = {(byte) 0xff};

    private final Node root;

    private Tree(Node root) {
        this.root = root;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return root.get(key);
    }

    public Tree put(byte[] key, byte[] value) {
        Node changed = root.put(key, value);
        return new Tree(changed.isOverfull() ? Branch.of(changed.split()) : changed);
    }

    public Tree remove(byte[] key) {
        Node changed = root.remove(key);
        while (changed instanceof Branch branch && branch.children.length == 1) {
            changed = branch.children[0];
        }
        return new Tree(changed);
    }

    public boolean isEmpty() {
        return root.isEmpty();
    }

    /** Returns the size of all keys and values. */
    public long dataBytes() {
        return root.dataBytes();
    }

    /** Returns all rows, in ascending order. */
    public Iterable<Row> rows() {
        return root instanceof Leaf leaf ? leaf.rows() : () -> scan(new byte[0], END, /* isDescending= */ false);
    }

    @Override
    public Iterator<Row> scan(byte[] from, byte[] to, boolean isDescending) {
        return new RangeIterator(root, from, to, isDescending);
    }

    private static final class RangeIterator extends RowIterator {
        private final byte[] from;
        private final byte[] to;
        private final boolean isDescending;

        /** The nodes that overlap the range and were not visited yet, with the next one first. */
        private final Deque<Node> pending = new ArrayDeque<>();

        private Iterator<Row> inLeaf = Collections.emptyIterator();

        RangeIterator(Node root, byte[] from, byte[] to, boolean isDescending) {
            this.from = from;
            this.to = to;
            this.isDescending = isDescending;
            pending.push(root);
        }

        @Override
        protected @Nullable Row advance() {
            while (!inLeaf.hasNext() && !pending.isEmpty()) {
                Node node = pending.pop();
                if (node instanceof Branch branch) {
                    enter(branch);
                } else {
                    enter((Leaf) node);
                }
            }
            return inLeaf.hasNext() ? inLeaf.next() : null;
        }

        private void enter(Branch branch) {
            int first = branch.positionOf(from);
            int last = branch.positionOf(to);
            for (int i = 0; i <= last - first; i++) {
                pending.push(branch.children[isDescending ? first + i : last - i]);
            }
        }

        private void enter(Leaf leaf) {
            List<Row> rows = leaf.rowsBetween(from, to);
            if (isDescending) {
                Collections.reverse(rows);
            }
            inLeaf = rows.iterator();
        }
    }
}
