package dev.pando.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Entry;
import dev.pando.Projection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The latest value of each key in a log of {@code key=value} entries. {@code member.log().project(LatestValues::new)}
 * keeps it up to date, and compacts the log from it.
 */
public final class LatestValues implements Projection.State {
    private final Map<String, String> values = new HashMap<>();

    /** Returns the latest value. Call it within {@link Projection#read}. */
    public Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    @Override
    public void apply(Entry entry) {
        put(entry.payload());
    }

    @Override
    public List<byte[]> snapshot() {
        List<byte[]> events = new ArrayList<>();
        values.forEach((key, value) -> events.add((key + "=" + value).getBytes(UTF_8)));
        return events;
    }

    @Override
    public void restore(byte[] event) {
        put(event);
    }

    private void put(byte[] line) {
        String[] pair = new String(line, UTF_8).split("=", 2);
        if (pair.length == 2) { // a raw log accepts any payload, and an exception would stop the projection
            values.put(pair[0], pair[1]);
        }
    }
}
