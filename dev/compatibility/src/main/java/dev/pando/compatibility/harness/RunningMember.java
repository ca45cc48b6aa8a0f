package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.programs.StoredData;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A member in a process of its own, with an HTTP server. The member closes when its standard input does.
 *
 * @param announcement the JSON line that the member printed once it was up
 */
public record RunningMember(Child process, Path data, JsonNode announcement, Http http) {
    /** Loopback, with a port that the system picks. */
    public static final String ANY_PORT = "127.0.0.1:0";

    private static final String ELECTION_TIMEOUT = StoredData.ELECTION_TIMEOUT.toSeconds() + "s";

    /** The smallest size, so that a short log spans many segments and can be compacted. */
    private static final String SEGMENT_SIZE = "8KiB";

    /** Runs {@code command} (start, join or resume, with options) and waits until the member is up. */
    public static RunningMember launch(Sandbox sandbox, Build build, Path data, String listen, List<String> command)
            throws IOException, InterruptedException {
        Child process = spawn(sandbox, build, data, listen, command);
        JsonNode announcement = Json.parse(process.line());
        Http http = new Http(URI.create(announcement.required("http").asText()));
        return new RunningMember(process, data, announcement, http);
    }

    static Child spawn(Sandbox sandbox, Build build, Path data, String listen, List<String> command)
            throws IOException {
        List<String> arguments = new ArrayList<>(command);
        arguments.addAll(List.of("--data", data.toString(), "--listen", listen, "--http", ANY_PORT));
        arguments.addAll(List.of("--election-timeout", ELECTION_TIMEOUT, "--json", "--exit-with-stdin"));
        if (!command.contains("--segment")) {
            arguments.addAll(List.of("--segment", SEGMENT_SIZE));
        }
        return sandbox.pando(build, arguments);
    }

    /** Fails unless a build rejects this stopped member's data with the expected pattern, and changes none of it. */
    public void expectRejectedResume(Sandbox sandbox, Build build, List<String> options, String expected)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("resume"));
        command.addAll(options);
        DirectoryContent before = DirectoryContent.read(data);
        Child rejected = spawn(sandbox, build, data, address(), command);
        if (!Pattern.compile(expected).matcher(rejected.awaitFailure()).find()) {
            throw new IOException(rejected.describe("failed without mentioning '" + expected + "'"));
        }
        List<Path> changed = before.differences(DirectoryContent.read(data));
        if (!changed.isEmpty()) {
            throw new IOException("Build " + build.name() + " rejected " + data + " but changed " + changed);
        }
    }

    public int protocolLevel() throws IOException, InterruptedException {
        return http.getJson("/status").required("protocolLevel").asInt();
    }

    /** Returns the committed data entries of a log that was never compacted, as lines of "index payload". */
    public List<String> readLog() throws IOException, InterruptedException {
        JsonNode leaderCommitIndex = http.getJson("/status").required("commitIndex");
        return Transcripts.ofEntries(Json.parseAll(http.get("/log?follow=true&from=1&limit=" + leaderCommitIndex)));
    }

    public String id() {
        return announcement.required("member").asText();
    }

    public String address() {
        return announcement.required("address").asText();
    }
}
