package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;

/**
 * A member that runs {@link VersionedIds}. Arguments: the application's version, the highest protocol level,
 * {@code start}, {@code join} or {@code resume}, the data directory, the address to listen on, and for a join a
 * member's address. Prints its address, and then one line for each request on standard input.
 */
public final class VersionMember {
    /** Submits a command, and prints its record. */
    public static final String WRITE = "write";

    /** Prints all records, with {@link #SEPARATOR} between them. */
    public static final String READ = "read";

    /** Takes over the leadership, and compacts the log. */
    public static final String LEAD_AND_COMPACT = "lead-and-compact";

    /** Waits until the application's version is active. */
    public static final String AWAIT_VERSION = "await-version";

    public static final String SEPARATOR = ";";

    private static final String DONE = "done";

    private VersionMember() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int version = Integer.parseInt(arguments[0]);
        RaftOptions options = VersionedIds.register(StoredData.options(Path.of(arguments[3])), version)
                .maxProtocolLevel(Integer.parseInt(arguments[1]));
        String listen = arguments[4];
        try (Member member = switch (arguments[2]) {
            case "start" -> options.start(listen);
            case "join" -> options.join(listen, arguments[5]);
            default -> options.resume(listen);
        }) {
            System.out.println(member.self().address());
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                System.out.println(serve(member, version, request));
            }
        }
    }

    private static String serve(Member member, int version, String request) throws InterruptedException {
        return switch (request) {
            case WRITE -> VersionedIds.submit(member);
            case READ -> String.join(SEPARATOR, VersionedIds.read(member));
            case LEAD_AND_COMPACT -> {
                member.transferLeadership(member.self().id());
                member.compactAsync().join();
                yield DONE;
            }
            case AWAIT_VERSION -> {
                VersionedIds.awaitVersion(member, version);
                yield DONE;
            }
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        };
    }
}
