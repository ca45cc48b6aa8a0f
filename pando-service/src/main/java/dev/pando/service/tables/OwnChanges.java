package dev.pando.service.tables;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Recognizes the changes of this member's last batch when it applies them. Their index entries come from this release's
 * functions, and so need no check. Used on the state machine thread.
 */
final class OwnChanges {
    /** The changes that the running batch's handlers have made, in order. */
    private Deque<byte[]> evaluated = new ArrayDeque<>();

    /** The last batch's remaining changes. The first of them was evaluated on the currently applied rows. */
    private Deque<byte[]> unapplied = new ArrayDeque<>();

    void onEvaluated(byte[] changes) {
        if (changes.length > 0) {
            evaluated.add(changes);
        }
    }

    void onBatchEnded() {
        unapplied = evaluated;
        evaluated = new ArrayDeque<>();
    }

    /** Returns whether the changes to apply next are this member's. After any others, the rest of its batch is void. */
    boolean take(byte[] changes) {
        byte[] expected = unapplied.poll();
        boolean isOwn = Arrays.equals(expected, changes);
        if (!isOwn) {
            unapplied.clear();
        }
        return isOwn;
    }
}
