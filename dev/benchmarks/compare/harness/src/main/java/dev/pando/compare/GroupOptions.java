package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that all measuring commands share: which group to measure, and where the results go. */
final class GroupOptions {
    private static final int LOWEST_PORT = 21_000;
    private static final int PORT_RANGES = 100;

    @Option(
            names = "--peer",
            required = true,
            description = "Name of a library, or of a class on the class path that implements Peer.")
    private String peer = "";

    @Option(names = "--members", defaultValue = "3", description = "Number of voting members. Default: 3.")
    private int members;

    @Option(names = "--payload", defaultValue = "256", description = "Entry size in bytes, 16 or more. Default: 256.")
    private int payload;

    @Option(
            names = "--durable",
            arity = "1",
            defaultValue = "true",
            description = "Whether an entry is on disk on a majority before it is acknowledged. Default: true.")
    private boolean durable;

    @Option(
            names = "--election-ms",
            defaultValue = "0",
            description = "Election timeout in milliseconds. Default: 0, which keeps the library's default.")
    private long electionMs;

    @Option(
            names = "--base-port",
            description =
                    "First port; each member gets 20. Default: derived from the process id, below the ephemeral range.")
    private @Nullable Integer basePort;

    @Option(names = "--label", description = "Text to include in each result.")
    private @Nullable String label;

    @Option(names = "--out", description = "A file to append the results to, in addition to standard output.")
    private @Nullable Path out;

    Peer create() throws ReflectiveOperationException {
        return Peers.create(peer);
    }

    /** Returns a copy with another payload size. */
    GroupOptions withPayload(int otherPayload) {
        GroupOptions copy = new GroupOptions();
        copy.peer = peer;
        copy.members = members;
        copy.payload = otherPayload;
        copy.durable = durable;
        copy.electionMs = electionMs;
        copy.basePort = basePort;
        copy.label = label;
        copy.out = out;
        return copy;
    }

    /** Starts a group in new scratch directories. */
    Group start() throws Exception {
        return Group.start(create(), config(Scratch.create()));
    }

    /** Starts a group of another build, on the ports between those of this build's members. */
    Group startRelease(ClassLoader loader) throws Exception {
        GroupOptions shifted = withPayload(payload);
        shifted.basePort = basePort() + 1;
        return Group.start(Peers.create(peer, loader), shifted.config(Scratch.create()));
    }

    Peer.Config config(Scratch scratch) {
        if (payload < 2 * Long.BYTES) {
            throw new IllegalArgumentException("The payload size must be at least 16 bytes, but is " + payload + ".");
        }
        return new Peer.Config(members, scratch.dir(), scratch.ram(), durable, payload, electionMs, basePort());
    }

    int basePort() {
        return basePort != null
                ? basePort
                : LOWEST_PORT + (int) (ProcessHandle.current().pid() % PORT_RANGES) * 100;
    }

    int members() {
        return members;
    }

    int payload() {
        return payload;
    }

    /** Returns the group's options as arguments for a child process, without the ports. */
    List<String> asArguments() {
        return new ArrayList<>(List.of(
                "--peer",
                peer,
                "--members",
                String.valueOf(members),
                "--payload",
                String.valueOf(payload),
                "--durable",
                String.valueOf(durable),
                "--election-ms",
                String.valueOf(electionMs)));
    }

    /** Starts a result that describes this group. */
    ObjectNode header(String mode) throws ReflectiveOperationException {
        Peer library = create();
        ObjectNode header = Json.result(mode)
                .put("peer", peer)
                .put("title", library.title())
                .put("durability", library.durability(durable))
                .put("members", members)
                .put("payload", payload)
                .put("durable", durable)
                .put("election_ms", electionMs);
        if (label != null) {
            header.put("label", label);
        }
        return header;
    }

    void emit(ObjectNode result) throws IOException {
        Json.emit(result, out);
    }
}
