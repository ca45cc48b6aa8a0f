package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import java.util.BitSet;
import java.util.List;

/**
 * Recognizes the writes whose checksums are unreliable below protocol level 7. One thread uses it at a time.
 *
 * <p>Suppose that a table {@code WITHOUT ROWID} is renamed, and another such table takes its name. A member of release
 * 0.7 may then leave the {@link KeyTriggers} of that name on the renamed table, until it restarts. Whether it does
 * depends on how it has batched the statements, so its checksums of such tables cannot be predicted.
 */
final class ReusedNames {
    private static final int HASH_BUCKETS = 1 << 16;

    /** SQLite writes the new name of a table in double quotes. */
    private static final String MAYBE_RENAMED = KeyTriggers.CANDIDATES + " AND sql GLOB 'CREATE TABLE \"*'";

    private final Link link;

    /** The hashes of the names that tables have given up since this connection was opened, even if that was undone. */
    private final BitSet formerNames = new BitSet();

    ReusedNames(Link link) {
        this.link = link;
    }

    /** Returns the names of the tables that may have no row ids. */
    List<String> currentNames() {
        return link.query(KeyTriggers.CANDIDATES, row -> row.getString(1));
    }

    /** @param before the {@link #currentNames} before an {@code ALTER TABLE} */
    void afterAlter(List<String> before) {
        List<String> after = currentNames();
        before.stream().filter(name -> !after.contains(name)).forEach(name -> formerNames.set(hashOf(name)));
    }

    private static int hashOf(String name) {
        return Math.floorMod(name.hashCode(), HASH_BUCKETS);
    }

    /** Returns whether this connection has seen a table give up a name that is in use again. */
    boolean hasSeenReuse() {
        return !formerNames.isEmpty()
                && currentNames().stream().anyMatch(name -> formerNames.get(hashOf(name)))
                && schemaAllowsReuse();
    }

    /** Returns whether the schema could result from a reuse, which may precede the opening of this connection. */
    boolean schemaAllowsReuse() {
        return currentNames().size() > 1
                && !link.query(MAYBE_RENAMED, row -> row.getString(1)).isEmpty();
    }
}
