package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.ReceiptMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Upgrades Pando and an application together, one member at a time. Every member must keep applying commands although
 * their results differ in a field. The release's CLI must work throughout, and back up the upgraded cluster.
 */
public final class ApplicationUpgradeCheck implements Check {
    // The releases of the application, as ReceiptMember takes them.
    private static final String OLD_APPLICATION = "1";
    private static final String NEW_APPLICATION = "2";

    private static final int MEMBERS = 3;

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        List<Child> members = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            String action = i == 0 ? "start" : "join";
            List<String> arguments =
                    new ArrayList<>(List.of(OLD_APPLICATION, action, data(sandbox, i), RunningMember.ANY_PORT));
            arguments.addAll(addresses);
            Child member = sandbox.program(release, ReceiptMember.class, arguments);
            String address = member.line();
            members.add(member);
            addresses.add(address);
            request(member, "write");
        }
        for (int i = MEMBERS - 1; i >= 0; i--) {
            members.get(i).finishSuccessfully();
            List<String> arguments = List.of(NEW_APPLICATION, "resume", data(sandbox, i), addresses.get(i));
            Child upgraded = sandbox.program(current, ReceiptMember.class, arguments);
            members.set(i, upgraded);
            upgraded.line(); // the member prints its address once it has resumed
            request(upgraded, "compare");
            for (Child member : members) {
                request(member, "write");
            }
            sandbox.cli(release).runSuccessfully("status", "--via", addresses.get(i));
        }
        request(members.get(0), "await-version");
        String backup = sandbox.path("backup").toString();
        sandbox.cli(release).runSuccessfully("backup", backup, "--via", addresses.get(0));
        sandbox.cli(current).runSuccessfully("verify", backup);
        return new Result(MEMBERS + " members upgraded to a new result field", List.of());
    }

    private static String data(Sandbox sandbox, int member) {
        return sandbox.path("member-" + member).toString();
    }

    /** Every request submits a command, which ends the process if its state machine has halted. */
    private static void request(Child member, String request) throws IOException, InterruptedException {
        member.send(request);
        member.line();
    }
}
