package dev.pando.recipes;

import java.util.List;
import java.util.Optional;

/**
 * All changes to watched keys that a {@link ReplicatedMap} made at one version. A transaction is never split between
 * events. Keys that expired at the same version come first.
 *
 * @param version the log index of the changes. To resume a watch, start after the last event's version
 * @param changes at least one change, in the order in which they were applied
 * @param <V> {@link MapValue}, or {@link TypedMap.Value} in a typed view
 * @apiNote Application API.
 */
public record MapEvent<V>(long version, List<Change<V>> changes) {
    public MapEvent {
        changes = List.copyOf(changes);
    }

    /**
     * A change of one key.
     *
     * @param value the new value, or empty if the key was removed or has expired
     * @param expired whether the key's time to live ended
     */
    public record Change<V>(String key, Optional<V> value, boolean expired) {
        @Override
        public String toString() {
            return key + (value.isPresent() ? " set" : expired ? " expired" : " removed");
        }
    }
}
