package dev.pando.cli.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Archive;
import dev.pando.Entry;
import dev.pando.archive.PointText;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.TerminalText;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.format.MachineIds;
import dev.pando.jdbc.internal.store.StagedChunk;
import dev.pando.service.tools.EntryJson;
import dev.pando.sqlite.internal.changes.ChangesJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prints one line for each archived entry that has changed the application's data, so that an operator can find a
 * mistake. It leaves out what only concerns sessions, members and the driver's lock. Not thread-safe.
 */
final class EntryLines {
    private static final int DRIVER = MachineIds.of("jdbc");
    private static final int MAX_VALUE_CHARS = 200;
    private static final int LINES_PER_CHECK = 1_024;

    private final CliContext environment;
    private final boolean json;
    private final EntryJson services = new EntryJson(this::describeChanges);

    /** The statements in the first chunk of the latest staged transaction; null if that chunk was not read. */
    private @Nullable ArrayNode staged;

    private @Nullable ClusterId cluster;
    private long count;

    EntryLines(CliContext environment, boolean json) {
        this.environment = environment;
        this.json = json;
    }

    long count() {
        return count;
    }

    void print(Archive.Point point, Entry entry) {
        if (entry.kind() != Entry.Kind.DATA) {
            return;
        }
        Optional<ObjectNode> decoded = decode(entry);
        String text = decoded.map(known -> textOf(entry, known)).orElseGet(() -> textOf(entry));
        if (text.isEmpty()) {
            return;
        }
        if (json) {
            ObjectNode node = Points.json(point).put("text", text);
            decoded.ifPresent(known -> node.set("decoded", known));
            environment.out().println(Json.line(node));
        } else {
            announce(point);
            environment
                    .out()
                    .println(point.index() + "  " + PointText.of(point.date()) + "  "
                            + TerminalText.escapeControls(text));
        }
        count++;
        if (count % LINES_PER_CHECK == 0) {
            environment.requireOutput("the listing is incomplete");
        }
    }

    private void announce(Archive.Point point) {
        if (!point.cluster().equals(cluster)) {
            cluster = point.cluster();
            environment.out().println("cluster " + point.briefCluster());
        }
    }

    /** The archive has no catalog at hand, so this tries every command as one of a service. */
    private Optional<ObjectNode> decode(Entry entry) {
        if (entry.machine() == 0 || entry.note().isPresent()) {
            return Optional.empty();
        }
        try {
            return Optional.of(services.describe(entry.payload()));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** A staged transaction takes effect at its last entry, so its statements are shown there. */
    private JsonNode describeChanges(byte[] changes) {
        Optional<StagedChunk> first = StagedChunk.in(changes).filter(StagedChunk::isFirst);
        if (first.isPresent()) {
            byte[] chunk = first.get().bytes();
            staged = (ArrayNode) ChangesJson.describeFirstChunk(chunk);
            if (first.get().totalBytes() > chunk.length) {
                staged.addObject().put("furtherBytes", first.get().totalBytes() - chunk.length);
            }
        }
        JsonNode described = ChangesJson.describe(changes);
        if (!described.path(0).has("publishesStaged") || staged == null) {
            return described;
        }
        JsonNode published = staged;
        staged = null;
        return published;
    }

    private static String textOf(Entry entry, ObjectNode decoded) {
        String command = decoded.path("command").asText();
        boolean isOfDriver = entry.machine() == DRIVER && (command.startsWith("pando.") || command.startsWith("@"));
        String statements = statementsIn(decoded.path("changes"));
        if (isOfDriver) {
            return statements;
        }
        if (!statements.isEmpty()) {
            return command + ": " + statements;
        }
        JsonNode details = decoded.has("request") ? decoded.path("request") : decoded.path("changes");
        return command + " " + shortened(Json.line(details));
    }

    /** Consecutive statements with the same SQL, as from a batch, are shown once. */
    private static String statementsIn(JsonNode writes) {
        List<String> parts = new ArrayList<>();
        int position = 0;
        while (position < writes.size()) {
            JsonNode write = writes.get(position);
            int end = position + 1;
            while (write.has("sql") && write.path("sql").equals(writes.path(end).path("sql"))) {
                end++;
            }
            describe(writes, position, end).ifPresent(parts::add);
            position = end;
        }
        return String.join("; ", parts);
    }

    private static Optional<String> describe(JsonNode writes, int first, int end) {
        JsonNode write = writes.get(first);
        if (write.has("publishesStaged")) {
            return Optional.of("a large transaction, which began earlier");
        }
        if (write.has("furtherBytes")) {
            return Optional.of(write.path("furtherBytes").asLong() + " more bytes of statements");
        }
        if (!write.has("sql")) {
            return Optional.empty();
        }
        long rows = IntStream.range(first, end)
                .mapToLong(each -> writes.get(each).path("changedRows").asLong())
                .sum();
        String sql = write.path("sql").asText().strip().replaceAll("\\s*\\R\\s*", " ");
        String parameters =
                write.path("parameters").isEmpty() ? "" : " " + shortened(Json.line(write.path("parameters")));
        String repeats = end - first == 1 ? "" : (end - first) + " times, ";
        return Optional.of(sql + parameters + " (" + repeats + rows + (rows == 1 ? " row)" : " rows)"));
    }

    private static String textOf(Entry entry) {
        ObjectNode node = Json.object();
        dev.pando.http.json.Json.putBytes(node, "payload", entry.payload());
        String payload =
                (node.has("payload") ? "" : "base64 ") + node.elements().next();
        String subject = entry.machine() == 0 ? "" : "state machine " + entry.machine() + ": ";
        return entry.note().orElse(subject + shortened(payload));
    }

    private static String shortened(String value) {
        return value.length() <= MAX_VALUE_CHARS ? value : value.substring(0, MAX_VALUE_CHARS) + "...";
    }
}
