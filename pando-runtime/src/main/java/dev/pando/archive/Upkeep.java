package dev.pando.archive;

import dev.pando.internal.argument.Timeouts;
import java.time.Duration;
import java.util.List;

/**
 * Decides when a history needs a new base, and what it no longer needs. Ages are in replicated time, which never runs
 * ahead of real time, so no wrong clock can make anything expire.
 *
 * @param minRunBytes the size that the runs after a base may always reach
 */
public record Upkeep(long retentionMs, long minRunBytes) {
    private static final long DEFAULT_MIN_RUN_BYTES = 16 << 20;

    // Rough costs in a restore.
    private static final long BASE_BYTES_PER_MS = 30_000;
    private static final long ENTRIES_PER_MS = 30;
    private static final long MS_PER_RUN = 10;

    /** The time that the replay of the runs after a base may always take. */
    private static final long MIN_REPLAY_MS = 30_000;

    static Upkeep of(Duration retention) {
        return new Upkeep(Timeouts.toMillis(retention), DEFAULT_MIN_RUN_BYTES);
    }

    /** Returns whether the runs outweigh the base, take longer to restore, or keep an expired base from deletion. */
    boolean isBaseDue(History.Chain current) {
        Piece base = current.base();
        long runBytes = current.runs().stream().mapToLong(Piece::bytes).sum();
        long entries = current.end().lastIndex() - base.lastIndex();
        long replayMs = entries / ENTRIES_PER_MS + current.runs().size() * MS_PER_RUN;
        return runBytes > Math.max(base.bytes(), minRunBytes)
                || replayMs > Math.max(base.bytes() / BASE_BYTES_PER_MS, MIN_REPLAY_MS)
                || isExpired(base, current.end().last().timeMs());
    }

    /** Returns the pieces before the newest expired base, from which the oldest kept point is restored. */
    List<Piece> unneeded(History history, long nowTimeMs) {
        long keptIndex = history.bases.stream()
                .filter(base -> isExpired(base, nowTimeMs))
                .mapToLong(Piece::lastIndex)
                .max()
                .orElse(0);
        return history.pieces().stream()
                .filter(piece -> piece.isBase() ? piece.lastIndex() < keptIndex : piece.lastIndex() <= keptIndex)
                .toList();
    }

    private boolean isExpired(Piece base, long nowTimeMs) {
        return nowTimeMs - base.last().timeMs() > retentionMs;
    }
}
