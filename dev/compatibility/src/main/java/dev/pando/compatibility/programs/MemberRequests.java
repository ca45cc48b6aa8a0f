package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs a member for a check. Arguments: {@code start}, {@code join} or {@code resume}, the data directory, the address
 * to listen on, and for a join a member's address.
 *
 * <p>Prints the member's address, and then serves {@link Requests}. The member closes when standard input ends.
 */
public final class MemberRequests {
    /** Runs the requests that depend on the member's state machines. */
    interface Application {
        List<String> respond(String request, Member member) throws InterruptedException;
    }

    private MemberRequests() {}

    static RaftOptions options(String[] args) {
        return StoredData.options(Path.of(args[1]));
    }

    static void serve(RaftOptions options, String[] args, Application application)
            throws IOException, InterruptedException {
        try (Member member = open(options, args)) {
            serve(member, application);
        }
    }

    static void serve(Member member, Application application) throws IOException, InterruptedException {
        System.out.println(member.self().address());
        Requests.serve(request -> respond(request, member, application));
    }

    static Member open(RaftOptions options, String[] args) {
        String action = args[0];
        String listen = args[2];
        return switch (action) {
            case "start" -> options.start(listen);
            case "join" -> options.join(listen, args[3]);
            case "resume" -> options.resume(listen);
            default -> throw new IllegalArgumentException("Unknown action: " + action);
        };
    }

    private static List<String> respond(String request, Member member, Application application)
            throws InterruptedException {
        return switch (request) {
            case "compact" -> {
                member.compactAsync().join();
                yield List.of();
            }
            case "lead" -> {
                member.transferLeadership(member.self().id());
                yield List.of();
            }
            case "events" ->
                member.status().events().stream()
                        .map(event -> event.kind().name())
                        .toList();
            default -> application.respond(request, member);
        };
    }
}
