package dev.pando.service.agenda;

import dev.pando.service.Agenda;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sorted key-value rows that store an {@link Agenda}, as one handler or query sees them. Values are JSON. */
public interface AgendaRows {
    /** A list ends early once its values have this many characters. */
    int MAX_LISTED_CHARS = 4 << 20;

    @Nullable String get(String key);

    void put(String key, String json);

    /** Like {@link #put}, but ignores a full store. Jobs and deliveries need it, since they may be what frees space. */
    default void putEvenIfFull(String key, String json) {
        put(key, json);
    }

    void remove(String key);

    /** Returns the first rows from one key, inclusive, up to a higher one, exclusive. */
    List<Map.Entry<String, String>> list(String from, String to, int limit);
}
