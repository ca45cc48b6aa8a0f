package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import java.util.BitSet;
import java.util.List;

/**
 * Detects that a table {@code WITHOUT ROWID} may have taken the name of a renamed one, which makes the row checksums of
 * release 0.7 unreliable. One thread uses it at a time.
 *
 * <p>Suppose that such a table is renamed, and another takes its name. A member of release 0.7 may then leave the
 * {@link KeyTriggers} of that name on the renamed table, until it restarts. Whether it does depends on how it has
 * batched the statements, so its checksums of such tables cannot be predicted.
 *
 * <p>Below protocol level 7, the cluster may have such a member. After a reuse, the leader therefore omits the checksum
 * of a write to such a table, and the {@link Replayer} tolerates a mismatch.
 */
final class ReusedNames {
    private static final int HASH_BUCKETS = 1 << 16;

    /** Finds the tables whose name is in double quotes, which is how SQLite stores the new name after a rename. */
    private static final String MAYBE_RENAMED = KeyTriggers.CANDIDATES + " AND sql GLOB 'CREATE TABLE \"*'";

    private final Link link;

    /**
     * The hashes of the names that tables have lost since this connection was opened, even if the rename was rolled
     * back. Hashing bounds the memory, and a collision only reports a reuse that did not happen.
     */
    private final BitSet formerNameHashes = new BitSet();

    ReusedNames(Link link) {
        this.link = link;
    }

    /** Returns the names of the tables {@code WITHOUT ROWID}. It matches their SQL text, so it may include others. */
    List<String> currentNames() {
        return link.query(KeyTriggers.CANDIDATES, row -> row.getString(1));
    }

    /**
     * Records the names that an {@code ALTER TABLE} has freed.
     *
     * @param before the {@link #currentNames} before that statement
     */
    void afterAlter(List<String> before) {
        List<String> after = currentNames();
        before.stream().filter(name -> !after.contains(name)).forEach(name -> formerNameHashes.set(hashOf(name)));
    }

    private static int hashOf(String name) {
        return Math.floorMod(name.hashCode(), HASH_BUCKETS);
    }

    /** Returns whether this connection has seen a table lose a name that is now in use again. */
    boolean hasSeenReuse() {
        return !formerNameHashes.isEmpty()
                && currentNames().stream().anyMatch(name -> formerNameHashes.get(hashOf(name)))
                && schemaAllowsReuse();
    }

    /**
     * Returns whether the schema could result from a reuse: it has at least two such tables, and one looks renamed.
     * This is weaker evidence than {@link #hasSeenReuse}, but also covers a reuse before this connection was opened.
     */
    boolean schemaAllowsReuse() {
        return currentNames().size() > 1
                && !link.query(MAYBE_RENAMED, row -> row.getString(1)).isEmpty();
    }
}
