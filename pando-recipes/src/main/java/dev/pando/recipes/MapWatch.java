package dev.pando.recipes;

import java.util.Optional;

/**
 * Receives the changes that a member applies to its {@link ReplicatedMap}, in order. Calls never overlap. An
 * exception from a call is logged and affects nothing else. After a restart, changes are delivered again from the
 * latest snapshot, or from the start of the log if there is none. To follow changes from a version, or from a client,
 * use {@link ReplicatedMap#watchPrefix}.
 *
 * @apiNote Application API.
 */
public interface MapWatch {

    /**
     * Called when a key is set, is removed or expires.
     *
     * @param value the new value, or empty if the key is now absent
     */
    void changed(String key, Optional<MapValue> value);

    /**
     * Called when a snapshot has replaced the whole map, at start-up or because the member was far behind. Also
     * called in place of changes while the waiting calls of a slow watch take 1/64 of the heap. Reread the
     * keys that you need; even a {@link dev.pando.Consistency#LOCAL} read is at least as new as that snapshot.
     */
    void replaced();
}
