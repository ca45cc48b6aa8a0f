package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.ResultsMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs two members of one build with one member of the other, in both directions. The builds encode some results
 * differently, which no member may take for a divergence. A wrong long must still halt the member in the minority.
 */
public final class MixedResultsCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        List<String> problems = new ArrayList<>();
        for (Build majority : List.of(release, current)) {
            List<Child> members = start(List.of(release, majority, current), release, sandbox);
            Child minority = members.get(majority.equals(release) ? 2 : 0);
            checkNoDivergence(members, problems);
            checkWrongLongHalts(minority, members);
            members.forEach(Child::kill);
        }
        return new Result("2 mixed clusters compared 7 kinds of results", problems);
    }

    private static List<Child> start(List<Build> builds, Build release, Sandbox sandbox)
            throws IOException, InterruptedException {
        List<Child> members = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (Build build : builds) {
            String application = build.equals(release) ? "1" : "2";
            String data =
                    sandbox.path(builds.get(1).name() + "-" + members.size()).toString();
            List<String> arguments = new ArrayList<>(List.of(application, data));
            arguments.addAll(addresses);
            Child member = sandbox.program(build, ResultsMember.class, arguments);
            members.add(member);
            addresses.add(member.line());
        }
        return members;
    }

    private static void checkNoDivergence(List<Child> members, List<String> problems)
            throws IOException, InterruptedException {
        for (Child member : members) {
            request(member, "write");
        }
        request(members.get(0), "compare");
        for (Child member : members) {
            String count = request(member, "count");
            if (!count.equals("0")) {
                problems.add(member.describe("has falsely reported " + count + " diverged state machines"));
            }
        }
    }

    private static void checkWrongLongHalts(Child minority, List<Child> members)
            throws IOException, InterruptedException {
        request(minority, "go-wrong");
        request(members.get(0), "write-long");
        request(minority, "await-halt");
        for (Child member : members) {
            request(member, "await-report");
        }
    }

    private static String request(Child member, String request) throws IOException, InterruptedException {
        member.send(request);
        return member.line();
    }
}
