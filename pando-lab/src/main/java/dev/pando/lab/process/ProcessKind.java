package dev.pando.lab.process;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.support.CommandException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** What a {@link MemberProcess} runs. */
enum ProcessKind {
    MEMBER,
    HOST;

    private static final String ID_PREFIX = "id ";

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the id that a process sends in its handshakes. A host does not print it, so it is read from its directory.
     *
     * @param up the line that the process printed when it was up
     */
    String idOf(JsonNode up, Path data) {
        if (this == MEMBER) {
            return up.path("member").asText();
        }
        Path identity = data.resolve("host-identity");
        try {
            return Files.readAllLines(identity).stream()
                    .filter(line -> line.startsWith(ID_PREFIX))
                    .findFirst()
                    .orElseThrow(() -> new CommandException(identity + " holds no host id"))
                    .substring(ID_PREFIX.length());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
