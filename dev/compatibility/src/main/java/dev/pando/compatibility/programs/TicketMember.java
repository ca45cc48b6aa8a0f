package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.service.Service;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * A member that runs the {@link TicketService}s and serves them over HTTP. Its arguments are the highest protocol
 * level, the last migration, and then those of {@link MemberRequests}.
 */
public final class TicketMember {
    private TicketMember() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        String[] memberArgs = Arrays.copyOfRange(args, 2, args.length);
        RaftOptions options = MemberRequests.options(memberArgs).maxProtocolLevel(Integer.parseInt(args[0]));
        options = TicketService.registerAll(options, Integer.parseInt(args[1]));
        try (Member member = MemberRequests.open(options, memberArgs);
                HttpServer server = serveHttp(member)) {
            MemberRequests.serve(member, ServiceHealth.before((request, unused) -> respond(request, member, server)));
        }
    }

    private static HttpServer serveHttp(Member member) {
        return HttpServer.options()
                .services(TicketService.ALL.toArray(Service[]::new))
                .timeout(StoredData.TIMEOUT)
                .start(member, StoredData.LISTEN);
    }

    private static List<String> respond(String request, Member member, HttpServer server) throws InterruptedException {
        return switch (request) {
            case "http" -> List.of(server.uri().toString());
            case "await-ready" -> {
                member.awaitReady(StoredData.TIMEOUT);
                yield List.of();
            }
            default -> new TicketCaller(service -> service.of(member)).respond(request);
        };
    }
}
