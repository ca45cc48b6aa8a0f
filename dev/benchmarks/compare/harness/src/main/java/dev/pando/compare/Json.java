package dev.pando.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes results, each of which is a flat JSON object on its own line. */
final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Starts a result of the given kind. */
    static ObjectNode result(String mode) {
        return object().put("mode", mode)
                .put("date", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    /** Prints a result, and appends it to the file if there is one. */
    static void emit(ObjectNode result, @Nullable Path file) throws IOException {
        System.out.println(result);
        if (file != null) {
            Files.writeString(file, result + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    static ObjectNode parse(String line) throws JsonProcessingException {
        return MAPPER.readValue(line, ObjectNode.class);
    }

    static List<ObjectNode> read(Path file) throws IOException {
        List<ObjectNode> results = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (!line.isBlank()) {
                results.add(parse(line));
            }
        }
        return results;
    }

    static double round(double value, int digits) {
        double factor = Math.pow(10, digits);
        return Math.round(value * factor) / factor;
    }
}
