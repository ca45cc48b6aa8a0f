package dev.pando.cli.output;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Entry;
import dev.pando.http.json.Json;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Prints Raft log entries for {@code pando tail}. */
public interface EntryPrinter {
    void print(Entry entry);

    /** Returns whether an application appended the entry, as opposed to Pando itself. */
    static boolean isFromApplication(Entry entry) {
        return entry.kind() == Entry.Kind.DATA && entry.note().isEmpty();
    }

    /** Prints each application entry's raw payload and a newline, and skips internal entries. */
    static EntryPrinter plain(PrintStream out) {
        return entry -> {
            if (isFromApplication(entry)) {
                byte[] payload = entry.payload();
                out.write(payload, 0, payload.length);
                out.write('\n');
            }
        };
    }

    /** Like {@link #plain}, but prints a service's entry as its index and its decoded text. */
    static EntryPrinter decoding(PrintStream out, ServiceEntries services) {
        EntryPrinter plain = plain(out);
        return entry -> services.decode(entry)
                .ifPresentOrElse(
                        decoded -> out.println(entry.index() + " " + ServiceEntries.text(decoded)),
                        () -> plain.print(entry));
    }

    /** Prints each entry as one line of JSON. */
    static EntryPrinter json(PrintStream out, ServiceEntries services) {
        return entry -> {
            ObjectNode node = toJson(entry);
            services.decode(entry).ifPresent(decoded -> node.set("decoded", decoded));
            byte[] line = node.toString().getBytes(StandardCharsets.UTF_8);
            out.write(line, 0, line.length);
            out.write('\n');
        };
    }

    private static ObjectNode toJson(Entry entry) {
        ObjectNode node = Json.object();
        node.put("index", entry.index());
        node.put("term", entry.term());
        node.put("kind", entry.kind().name().toLowerCase(Locale.ROOT));
        Json.putBytes(node, "payload", entry.payload());
        entry.note().ifPresent(note -> node.put("note", note));
        return node;
    }
}
