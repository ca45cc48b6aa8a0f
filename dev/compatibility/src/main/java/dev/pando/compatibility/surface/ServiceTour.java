package dev.pando.compatibility.surface;

import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.programs.Requests;
import dev.pando.compatibility.programs.TicketMember;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** Uses the commands, routes and metrics that call or inspect a service, on a member with transactional services. */
final class ServiceTour {
    private static final int EXIT_OK = 0;
    private static final int EXIT_DECLARED_ERROR = 14;

    private static final String LAST_MIGRATION = "2";
    private static final String ISSUE = "{\"name\": \"tour\", \"text\": \"\"}";

    /** Returns a value that is too long for a page, and a blob. */
    private static final String SQL = "SELECT hex(data), substr(data, 1, 8) FROM migrations";

    private final CommandRecorder commands;
    private final HttpTour http;
    private final String via;

    private ServiceTour(CommandRecorder commands, HttpTour http, String via) {
        this.commands = commands;
        this.http = http;
        this.via = via;
    }

    static void run(CommandRecorder commands, Surface surface) throws IOException, InterruptedException {
        Path data = commands.path("services");
        String level = Integer.toString(commands.highestProtocolLevel());
        Child member = commands.program(
                TicketMember.class, level, LAST_MIGRATION, "start", data.toString(), RunningMember.ANY_PORT);
        String via = member.line();
        request(member, "await-migration " + LAST_MIGRATION);
        request(member, "submit 0");
        request(member, "await-failure");
        URI server = URI.create(request(member, "http").get(0));

        Surface ofServices = new Surface();
        ServiceTour tour = new ServiceTour(commands, new HttpTour(new Http(server), ofServices), via);
        tour.visitCommands();
        tour.visitRoutes();
        surface.addAll("services ", ofServices);
        member.kill();
        commands.runAs("dump --decode", EXIT_OK, "dump", "--decode", "--json", data.toString());
    }

    private static List<String> request(Child member, String request) throws IOException, InterruptedException {
        member.send(request);
        return member.linesBefore(Requests.DONE);
    }

    private void visitCommands() throws IOException, InterruptedException {
        client("call (services)", EXIT_OK, "call");
        client("call SERVICE", EXIT_OK, "call", "heap");
        client("call COMMAND", EXIT_OK, "call", "heap", "issue", ISSUE, "--key=tour");
        client("call QUERY", EXIT_OK, "call", "heap", "dump");
        client("call (error)", EXIT_DECLARED_ERROR, "call", "heap", "fail", failure("DECLARED_ERROR"));
        client("rows SERVICE", EXIT_OK, "rows", "heap");
        client("rows TABLE", EXIT_OK, "rows", "heap", "tickets", "--limit=1");
        client("sql", EXIT_OK, "sql", "sqlite", SQL);
        client("tail --decode", EXIT_OK, "tail", "--decode");
        client("status (failures)", EXIT_OK, "status");
    }

    private void client(String name, int expectedExitCode, String... arguments)
            throws IOException, InterruptedException {
        commands.clientAs(name, via, expectedExitCode, arguments);
    }

    private void visitRoutes() throws IOException, InterruptedException {
        http.visitDocumentedRoutes();
        http.call(200, "GET /services", "", "");
        http.call(200, "GET /services/{}/tables", "heap", "");
        http.json(200, "POST /services/{}/rows", "heap", "{\"table\": \"tickets\", \"limit\": 1}");
        http.json(200, "POST /services/{}/sql", "sqlite", "{\"sql\": \"" + SQL + "\"}");
        http.json(200, "POST /services/{}/queries/dump", "heap", "{}");
        http.json(200, "POST /services/{}/commands/issue", "heap", ISSUE);
        http.json(400, "POST /services/{}/commands/issue", "heap", "{\"text\": \"\"}");
        http.json(409, "POST /services/{}/commands/fail", "heap", failure("DECLARED_ERROR"));
        http.json(409, "POST /services/{}/commands/fail", "heap", failure("REJECTION"));
        http.json(500, "POST /services/{}/commands/fail", "heap", failure("HANDLER_BUG"));
        http.call(200, "GET /status", "", "");
        http.visitMetrics();
    }

    private static String failure(String kind) {
        return "{\"failure\": \"" + kind + "\"}";
    }
}
