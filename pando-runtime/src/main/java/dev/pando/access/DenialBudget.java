package dev.pando.access;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the denials that the audit log records in an hour, so that a flood cannot fill the disk. The limits are nested
 * so that one repeated request, or one principal, cannot hide the others. Not thread-safe.
 */
final class DenialBudget {
    static final int PER_REQUEST = 10;
    static final int PER_PRINCIPAL = 200;
    static final int IN_ALL = 1_000;

    private static final long WINDOW_MS = 3_600_000;

    // Only a recorded denial adds a key, so IN_ALL bounds both maps.
    private final Map<String, Integer> byPrincipal = new HashMap<>();
    private final Map<List<String>, Integer> byRequest = new HashMap<>();
    private int total;
    private long windowStartMs;

    /** Counts a denial, and returns whether to record it. */
    boolean spend(String principal, String request, long nowMs) {
        if (Math.abs(nowMs - windowStartMs) >= WINDOW_MS) { // the clock may have been set back
            reset(nowMs);
        }
        List<String> key = List.of(principal, request);
        if (total >= IN_ALL
                || byPrincipal.getOrDefault(principal, 0) >= PER_PRINCIPAL
                || byRequest.getOrDefault(key, 0) >= PER_REQUEST) {
            return false;
        }
        total++;
        byPrincipal.merge(principal, 1, Integer::sum);
        byRequest.merge(key, 1, Integer::sum);
        return true;
    }

    void reset(long nowMs) {
        windowStartMs = nowMs;
        total = 0;
        byPrincipal.clear();
        byRequest.clear();
    }
}
