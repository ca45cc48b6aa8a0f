package dev.pando.service.rows;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An inner node of a {@link Tree}. It has at least one child, and no child is empty. */
final class Branch implements Node {
    private static final int FULL_CHILDREN = 32;

    final Node[] children;

    /** The lower bounds of the children after the first. */
    private final byte[][] separators;

    private final long dataBytes;

    private Branch(Node[] children, byte[][] separators, long dataBytes) {
        this.children = children;
        this.separators = separators;
        this.dataBytes = dataBytes;
    }

    private static Branch of(Node[] children, byte[][] separators) {
        long dataBytes = 0;
        for (Node child : children) {
            dataBytes += child.dataBytes();
        }
        return new Branch(children, separators, dataBytes);
    }

    static Branch of(Halves halves) {
        return of(new Node[] {halves.left(), halves.right()}, new byte[][] {halves.separator()});
    }

    /** Returns the position of the child whose range includes a key. */
    int positionOf(byte[] key) {
        int found = Arrays.binarySearch(separators, key, Arrays::compareUnsigned);
        return found >= 0 ? found + 1 : ~found;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return children[positionOf(key)].get(key);
    }

    @Override
    public Node put(byte[] key, byte[] value) {
        int position = positionOf(key);
        Node child = children[position].put(key, value);
        if (!child.isOverfull()) {
            return replacing(position, child);
        }
        Halves halves = child.split();
        Node[] more = inserting(children, position, halves.left());
        more[position + 1] = halves.right();
        return of(more, inserting(separators, position, halves.separator()));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // an unchanged node returns itself
    public Node remove(byte[] key) {
        int position = positionOf(key);
        Node child = children[position].remove(key);
        if (child == children[position]) {
            return this;
        }
        if (child.isEmpty() && children.length == 1) {
            return Leaf.EMPTY;
        }
        if (child.isEmpty()) {
            return of(removing(children, position), removing(separators, Math.max(0, position - 1)));
        }
        return replacing(position, child).mergingWithNext(position).mergingWithNext(position - 1);
    }

    private Branch replacing(int position, Node child) {
        Node[] changed = children.clone();
        changed[position] = child;
        return new Branch(changed, separators, dataBytes - children[position].dataBytes() + child.dataBytes());
    }

    private Branch mergingWithNext(int position) {
        if (position < 0 || position + 1 >= children.length) {
            return this;
        }
        Node merged = children[position].mergeIfSmall(separators[position], children[position + 1]);
        if (merged == null) {
            return this;
        }
        Node[] fewer = removing(children, position + 1);
        fewer[position] = merged;
        return new Branch(fewer, removing(separators, position), dataBytes);
    }

    @Override
    public long dataBytes() {
        return dataBytes;
    }

    @Override
    public boolean isEmpty() {
        return false;
    }

    @Override
    public boolean isOverfull() {
        return children.length > FULL_CHILDREN;
    }

    @Override
    public Halves split() {
        int middle = children.length / 2;
        Branch left = of(Arrays.copyOf(children, middle), Arrays.copyOf(separators, middle - 1));
        Branch right = of(
                Arrays.copyOfRange(children, middle, children.length),
                Arrays.copyOfRange(separators, middle, separators.length));
        return new Halves(left, separators[middle - 1], right);
    }

    @Override
    public @Nullable Node mergeIfSmall(byte[] separator, Node right) {
        Branch next = (Branch) right;
        if (children.length + next.children.length > FULL_CHILDREN * 3 / 4) {
            return null;
        }
        byte[][] ownSeparators = inserting(separators, separators.length, separator);
        return of(joining(children, next.children), joining(ownSeparators, next.separators));
    }

    private static <T> T[] inserting(T[] array, int position, T element) {
        T[] longer = Arrays.copyOf(array, array.length + 1);
        System.arraycopy(array, position, longer, position + 1, array.length - position);
        longer[position] = element;
        return longer;
    }

    private static <T> T[] removing(T[] array, int position) {
        T[] shorter = Arrays.copyOf(array, array.length - 1);
        System.arraycopy(array, position + 1, shorter, position, shorter.length - position);
        return shorter;
    }

    private static <T> T[] joining(T[] first, T[] second) {
        T[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
