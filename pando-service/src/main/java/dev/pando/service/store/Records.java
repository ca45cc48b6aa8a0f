package dev.pando.service.store;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A service's own data in its store, such as the request keys. Names are ASCII. Used on the state machine thread. */
public interface Records {
    /** Returns a record, or null if there is none. */
    byte @Nullable [] read(String name);

    /** Returns the first names that are not less than {@code from}, in ascending order. */
    List<String> list(String from, int limit);

    /** Creates or replaces some records, and deletes others. */
    void write(Map<String, byte[]> written, List<String> deleted);
}
