package dev.pando.compatibility.surface;

import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.programs.DriverMember;
import dev.pando.compatibility.programs.Requests;
import java.io.IOException;
import java.util.List;

/** Uses the commands that export the JDBC driver's database and show its write lock. */
final class DriverTour {
    private static final int EXIT_OK = 0;

    private DriverTour() {}

    static void run(CommandRecorder commands) throws IOException, InterruptedException {
        String level = Integer.toString(commands.highestProtocolLevel());
        String data = commands.path("driver").toString();
        Child member = commands.program(DriverMember.class, level, "start", data, RunningMember.ANY_PORT);
        String via = member.line();
        for (String request : List.of("create", "hold")) {
            member.send(request);
            member.linesBefore(Requests.DONE);
        }
        commands.clientAs("status (write lock)", via, EXIT_OK, "status");
        commands.client(
                via, EXIT_OK, "export-sqlite", commands.path("exported.db").toString());
        member.kill();
    }
}
