package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A member in a process of its own, with an HTTP server. The member closes when its standard input does.
 *
 * @param announcement the JSON line that the member printed once it was up
 */
public record RunningMember(Child process, Path data, JsonNode announcement, Http http) {
    /** Loopback, with a port that the system picks. */
    public static final String ANY_PORT = "127.0.0.1:0";

    /** Long enough that a busy host causes no election. Nothing waits for the timeout to expire. */
    private static final String ELECTION_TIMEOUT = "5s";

    /** The smallest size, so that a short log spans many segments and can be compacted. */
    private static final String SEGMENT_SIZE = "8KiB";

    /** Runs {@code command} (start, join or resume, with options) and waits until the member is up. */
    public static RunningMember launch(Sandbox sandbox, Build build, Path data, String listen, List<String> command)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(command);
        arguments.addAll(List.of("--data", data.toString(), "--listen", listen, "--http", ANY_PORT));
        arguments.addAll(List.of("--election-timeout", ELECTION_TIMEOUT, "--json", "--exit-with-stdin"));
        arguments.addAll(List.of("--segment", SEGMENT_SIZE));
        Child process = sandbox.pando(build, arguments);
        JsonNode announcement = Json.parse(process.line());
        Http http = new Http(URI.create(announcement.required("http").asText()));
        return new RunningMember(process, data, announcement, http);
    }

    public String id() {
        return announcement.required("member").asText();
    }

    public String address() {
        return announcement.required("address").asText();
    }
}
