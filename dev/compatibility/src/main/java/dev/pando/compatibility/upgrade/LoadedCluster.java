package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.Load;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Three member processes, and a client process of the release that writes to them continuously. */
final class LoadedCluster {
    private static final int SIZE = 3;

    /** How many writes each combination of builds and leader must acknowledge. */
    private static final int WRITES_PER_STEP = 40;

    /** A snapshot is due before the number of writes has doubled. This is the allowance beyond that. */
    private static final int MAX_EXTRA_WRITES = 2_000;

    private final Sandbox sandbox;
    private final Workload workload;
    private final List<RunningMember> members;
    private final Child load;
    private final List<String> acknowledged = new ArrayList<>();

    private LoadedCluster(Sandbox sandbox, Workload workload, List<RunningMember> members, Child load) {
        this.sandbox = sandbox;
        this.workload = workload;
        this.members = members;
        this.load = load;
    }

    static LoadedCluster start(Sandbox sandbox, Build release, Workload workload)
            throws IOException, InterruptedException {
        List<RunningMember> members = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            List<String> command = i == 0
                    ? List.of("start")
                    : List.of("join", "--via", members.get(0).address());
            members.add(RunningMember.launch(
                    sandbox,
                    release,
                    sandbox.path("member-" + i),
                    RunningMember.ANY_PORT,
                    concat(command, workload.memberOptions())));
        }
        List<String> addresses = members.stream().map(RunningMember::address).toList();
        Child load = sandbox.program(release, Load.class, concat(List.of(workload.target()), addresses));
        LoadedCluster cluster = new LoadedCluster(sandbox, workload, members, load);
        cluster.makeLeader(members.get(SIZE - 1));
        return cluster;
    }

    /**
     * Restarts one member after another with the given build. Each restarted member first follows and then leads, so
     * that both builds lead followers of the other build.
     */
    void rollTo(Build build, List<String> options) throws IOException, InterruptedException {
        List<String> command = concat(concat(List.of("resume"), workload.memberOptions()), options);
        for (int i = 0; i < SIZE; i++) {
            RunningMember stopped = members.get(i);
            awaitEnoughWrites(stopped);
            stopped.process().terminate();
            members.set(i, RunningMember.launch(sandbox, build, stopped.data(), stopped.address(), command));
            awaitWritesOnAllMembers();
            makeLeader(members.get(i));
        }
    }

    int protocolLevel() throws IOException, InterruptedException {
        return members.get(0)
                .http()
                .getJson("/status")
                .required("protocolLevel")
                .asInt();
    }

    /** Returns a problem for each member that does not hold exactly the acknowledged writes, in their order. */
    List<String> stopLoadAndCompare() throws IOException, InterruptedException {
        acknowledged.addAll(load.finishSuccessfully());
        List<String> problems = new ArrayList<>();
        for (RunningMember member : members) {
            Transcripts.difference(acknowledged, workload.read(member.http()))
                    .ifPresent(difference -> problems.add(member.data().getFileName() + ": " + difference));
        }
        return problems;
    }

    int acknowledgedWrites() {
        return acknowledged.size();
    }

    private void awaitEnoughWrites(RunningMember member) throws IOException, InterruptedException {
        int limit = 2 * acknowledged.size() + MAX_EXTRA_WRITES;
        while (workload.needsMoreWrites(member.http())) {
            if (acknowledged.size() > limit) {
                throw new IOException(member.process().describe("took no snapshot in " + limit + " writes"));
            }
            awaitWritesOnAllMembers();
        }
    }

    private void makeLeader(RunningMember member) throws IOException, InterruptedException {
        member.http().postJson("/leadership", "{\"to\": \"" + member.id() + "\"}");
        awaitWritesOnAllMembers();
    }

    /** Waits for new acknowledgements, and then until every member has applied them: a quorum is not enough. */
    private void awaitWritesOnAllMembers() throws IOException, InterruptedException {
        acknowledged.addAll(load.availableLines());
        for (int i = 0; i < WRITES_PER_STEP; i++) {
            acknowledged.add(load.line());
        }
        for (RunningMember member : members) {
            workload.awaitWrite(member.http(), acknowledged.get(acknowledged.size() - 1));
        }
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
