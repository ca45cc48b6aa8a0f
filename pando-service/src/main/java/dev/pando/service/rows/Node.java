package dev.pando.service.rows;

import org.jspecify.annotations.Nullable;

/** An immutable node of a {@link Tree}. A change returns a new node, which the parent splits or merges as needed. */
sealed interface Node permits Leaf, Branch {
    /** @param separator above all keys of the left node, and not above any key of the right one */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Halves(Node left, byte[] separator, Node right) {}

    byte @Nullable [] get(byte[] key);

    Node put(byte[] key, byte[] value);

    /** Returns this node if it lacks the key. */
    Node remove(byte[] key);

    /** Returns the size of all keys and values below this node. */
    long dataBytes();

    boolean isEmpty();

    boolean isOverfull();

    /** Splits a node that is overfull. */
    Halves split();

    /**
     * Returns one node with the rows of this one and its right neighbour, or null if that node would be nearly full.
     */
    @Nullable Node mergeIfSmall(byte[] separator, Node right);
}
