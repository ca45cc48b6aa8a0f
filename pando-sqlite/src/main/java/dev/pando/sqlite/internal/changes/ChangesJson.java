package dev.pando.sqlite.internal.changes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Describes {@link Changes} for a reader of the log. It needs no SQLite driver, which the CLI lacks. */
public final class ChangesJson {
    private ChangesJson() {}

    /** Returns an object for each statement. Changes that travel in chunks show only as their size. */
    public static JsonNode describe(byte[] changes) {
        ArrayNode writes = JsonNodeFactory.instance.arrayNode();
        if (changes[0] == DriverChanges.FORMAT) {
            byte[] statements = DriverChanges.decode(changes).statements();
            return statements.length == 0 ? writes : describe(statements);
        }
        if (DriverChanges.areStaged(changes)) {
            writes.addObject().put("publishesStaged", true);
            return writes;
        }
        if (changes[0] == DriverChanges.STAGED) {
            writes.addObject().put("stagedBytes", changes.length);
            return writes;
        }
        if (changes[0] == Changes.MIGRATION) {
            writes.addObject().put("migrationBytes", changes.length);
            return writes;
        }
        if (changes[0] == DateSettings.FORMAT) {
            DateSettings dates = DateSettings.decode(changes);
            dates.settings().forEach(writes.addObject().put(DateSettings.REVISION, dates.revision())::put);
            return writes;
        }
        addWrites(changes, writes);
        return writes;
    }

    /**
     * Like {@link #describe}, for the first chunk of a staged commit, which begins with parts of a {@link Spool}. Leaves
     * out a statement that is cut off.
     */
    public static JsonNode describeFirstChunk(byte[] chunk) {
        ArrayNode writes = JsonNodeFactory.instance.arrayNode();
        ByteBuffer in = ByteBuffer.wrap(chunk);
        try {
            while (in.hasRemaining()) {
                int partBytes = in.getInt();
                byte[] part = new byte[Math.min(partBytes, in.remaining())];
                in.get(part);
                addWrites(part, writes);
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            // The next chunk has the rest.
        }
        return writes;
    }

    private static void addWrites(byte[] changes, ArrayNode writes) {
        ChangesReader reader = new ChangesReader(changes);
        while (reader.offset() < changes.length) {
            Write write = reader.next();
            ObjectNode node = writes.addObject().put("sql", write.sql());
            ArrayNode parameters = node.putArray("parameters");
            write.values().forEach(value -> add(value, parameters));
            node.put("changedRows", write.changedRows());
            if (write.hasFailed()) {
                node.put("stoppedByConstraint", true);
            }
        }
    }

    private static void add(@Nullable Object value, ArrayNode parameters) {
        switch (value) {
            case byte[] blob ->
                parameters.addObject().put("base64", Base64.getEncoder().encodeToString(blob));
            case Double real -> parameters.add(real);
            case Long integer -> parameters.add(integer);
            case null, default -> parameters.add((String) value);
        }
    }
}
