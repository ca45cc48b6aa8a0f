package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.MemberRequests;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The members of one cluster, each in a process of its own. They run a program that takes numeric <em>settings</em>,
 * such as the highest protocol level, before the arguments of {@link MemberRequests}.
 */
final class ServiceMembers {
    private final Sandbox sandbox;
    private final Class<?> program;
    private final String namePrefix;
    private final List<MemberProcess> members = new ArrayList<>();

    ServiceMembers(Sandbox sandbox, Class<?> program, String namePrefix) {
        this.sandbox = sandbox;
        this.program = program;
        this.namePrefix = namePrefix;
    }

    MemberProcess get(int position) {
        return members.get(position);
    }

    List<MemberProcess> all() {
        return List.copyOf(members);
    }

    int size() {
        return members.size();
    }

    /** Starts the cluster or joins it. Returns once the new member is ready. */
    MemberProcess add(Build build, int... settings) throws IOException, InterruptedException {
        String name = namePrefix + "-" + members.size();
        MemberProcess member = members.isEmpty()
                ? launch(build, settings, "start", name, RunningMember.ANY_PORT)
                : launch(build, settings, "join", name, RunningMember.ANY_PORT, get(0).address());
        members.add(member);
        return member;
    }

    /** Closes a member gracefully, and resumes it. Returns once it is ready. */
    MemberProcess restart(int position, Build build, int... settings) throws IOException, InterruptedException {
        MemberProcess member = members.get(position);
        member.process().finishSuccessfully();
        MemberProcess restarted = launch(build, settings, "resume", member.name(), member.address());
        members.set(position, restarted);
        return restarted;
    }

    void requestOfAll(String request) throws IOException, InterruptedException {
        for (MemberProcess member : members) {
            member.request(request);
        }
    }

    void expectOfAll(String request, List<String> response) throws IOException, InterruptedException {
        for (MemberProcess member : members) {
            member.expect(request, response);
        }
    }

    private MemberProcess launch(Build build, int[] settings, String action, String name, String... addresses)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>();
        for (int setting : settings) {
            arguments.add(Integer.toString(setting));
        }
        arguments.addAll(List.of(action, sandbox.path(name).toString()));
        arguments.addAll(List.of(addresses));
        MemberProcess member = MemberProcess.await(name, sandbox.program(build, program, arguments));
        member.request("await-ready");
        return member;
    }
}
