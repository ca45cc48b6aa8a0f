package dev.pando.lab.demo;

import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes exactly how the log entries of one {@link Sender} (an appending client) differ from the lines it was given
 * to append. Keeps a digest of every line in memory, so it is used only after {@link LogCheck} has found a mismatch.
 *
 * <p>Equal lines are indistinguishable, so the nth occurrence in the log is matched with the nth in the input file.
 */
final class DifferenceFinder {
    private static final int DIGEST_BYTES = 16;

    private final MessageDigest sha256 = Sha256.create();
    private final Map<String, Deque<Long>> unmatched = new HashMap<>();
    private final List<String> observed = new ArrayList<>();
    private long expectedCount;

    /** Adds the sender's next input line. Add all lines before calling {@link #find}. */
    void expected(byte[] line) {
        unmatched.computeIfAbsent(digest(line), key -> new ArrayDeque<>()).add(expectedCount);
        expectedCount++;
    }

    /** Adds the sender's next log entry. */
    void observed(byte[] payload) {
        observed.add(digest(payload));
    }

    Difference find() {
        long invented = 0;
        long repeated = 0;
        long outOfOrder = 0;
        long furthest = -1;
        for (String payload : observed) {
            Deque<Long> positions = unmatched.get(payload);
            if (positions == null) {
                invented++;
            } else if (positions.isEmpty()) {
                repeated++;
            } else {
                long position = positions.remove();
                outOfOrder += position < furthest ? 1 : 0;
                furthest = Math.max(furthest, position);
            }
        }
        long missing = unmatched.values().stream().mapToLong(Deque::size).sum();
        return new Difference(missing, invented, repeated, outOfOrder);
    }

    private String digest(byte[] bytes) {
        return Sha256.hex(sha256.digest(bytes), DIGEST_BYTES);
    }
}
