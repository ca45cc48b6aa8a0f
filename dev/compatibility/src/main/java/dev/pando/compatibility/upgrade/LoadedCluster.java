package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Member processes, three by default, and a client process of the release that writes to them continuously. */
final class LoadedCluster {
    private static final int DEFAULT_SIZE = 3;

    /** How many writes each combination of builds and leader must acknowledge. */
    private static final int WRITES_PER_STEP = 40;

    /** A snapshot is due before the number of writes has doubled. This is the allowance beyond that. */
    private static final int MAX_EXTRA_WRITES = 2_000;

    private final Sandbox sandbox;
    private final Build release;
    private final Workload workload;
    private final List<RunningMember> members;
    private final List<String> acknowledged = new ArrayList<>();
    private Child load;

    private LoadedCluster(Sandbox sandbox, Build release, Workload workload, List<RunningMember> members)
            throws IOException {
        this.sandbox = sandbox;
        this.release = release;
        this.workload = workload;
        this.members = members;
        this.load = startLoad();
    }

    static LoadedCluster start(Sandbox sandbox, Build release, Workload workload)
            throws IOException, InterruptedException {
        return start(sandbox, release, workload, DEFAULT_SIZE);
    }

    static LoadedCluster start(Sandbox sandbox, Build release, Workload workload, int size)
            throws IOException, InterruptedException {
        List<RunningMember> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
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
        workload.prepare(members.get(0));
        LoadedCluster cluster = new LoadedCluster(sandbox, release, workload, members);
        cluster.makeLeader(members.get(size - 1));
        return cluster;
    }

    /**
     * Restarts one member after another with the given build. Each restarted member first follows and then leads, so
     * that both builds lead followers of the other build.
     */
    void rollTo(Build build, List<String> options) throws IOException, InterruptedException {
        for (int i = 0; i < members.size(); i++) {
            awaitEnoughWrites(members.get(i));
            restart(i, build, options);
        }
    }

    /** Resumes the load, and restarts one member after another without holding the protocol level. */
    void upgradeTo(Build build) throws IOException, InterruptedException {
        load = startLoad();
        for (int i = 0; i < members.size(); i++) {
            restart(i, build, List.of());
            if (i == 0) {
                workload.checkMixed(members.get(0));
            }
        }
    }

    List<RunningMember> members() {
        return List.copyOf(members);
    }

    int protocolLevel() throws IOException, InterruptedException {
        return members.get(0).protocolLevel();
    }

    /** Fails unless every member reports the workload's state machines. */
    void expectCatalog() throws IOException, InterruptedException {
        for (RunningMember member : members) {
            List<String> listed = new ArrayList<>();
            for (JsonNode machine : member.http().getJson("/status?local=true").at("/machines/details")) {
                listed.add(machine.required("name").asText() + " "
                        + machine.required("kind").asText() + " "
                        + machine.required("state").asText());
            }
            if (!listed.equals(workload.catalog())) {
                throw new IOException(member.process().describe("lists " + listed + ", not " + workload.catalog()));
            }
        }
    }

    /**
     * Uses the cluster with a build's CLI and library. The load has stopped.
     *
     * @param restorer the build that restores the client's backup
     * @return a problem unless the backup holds exactly the acknowledged writes
     */
    List<String> visitWith(Build build, Build restorer) throws IOException, InterruptedException {
        Client client = new Client(sandbox, build, members.get(0));
        client.expectRoster(members);
        client.transferLeadership(members.get(1));
        String write = workload.writeAndRead(client, acknowledged);
        acknowledged.add(write);
        awaitOnAllMembers(write);
        return restoreAndCompare(restorer, client.backup());
    }

    /** Checks how the upgraded cluster appears to a client of the release. */
    void checkUpgraded() throws IOException, InterruptedException {
        workload.checkUpgraded(new Client(sandbox, release, members.get(0)));
    }

    /** Returns a problem for each member that does not hold exactly the acknowledged writes, in their order. */
    List<String> stopLoadAndCompare() throws IOException, InterruptedException {
        stopLoad();
        return compareMembers();
    }

    List<String> compareMembers() throws IOException, InterruptedException {
        return compare(members);
    }

    void stopLoad() throws IOException, InterruptedException {
        acknowledged.addAll(load.finishSuccessfully());
    }

    private List<String> compare(List<RunningMember> readers) throws IOException, InterruptedException {
        List<String> problems = new ArrayList<>();
        for (RunningMember member : readers) {
            Transcripts.difference(acknowledged, workload.read(new Client(sandbox, release, member)))
                    .ifPresent(difference -> problems.add(member.data().getFileName() + ": " + difference));
        }
        return problems;
    }

    int acknowledgedWrites() {
        return acknowledged.size();
    }

    List<String> restoreAndCompare(Build build, Path backup) throws IOException, InterruptedException {
        List<String> command = concat(List.of("start", "--restore", backup.toString()), workload.memberOptions());
        RunningMember restored = RunningMember.launch(
                sandbox, build, sandbox.path("restored-" + build.name()), RunningMember.ANY_PORT, command);
        List<String> problems = compare(List.of(restored));
        restored.process().kill();
        return problems;
    }

    private Child startLoad() throws IOException {
        List<String> addresses = members.stream().map(RunningMember::address).toList();
        List<String> arguments = List.of(workload.target(), Integer.toString(acknowledged.size()));
        return sandbox.program(release, Load.class, concat(arguments, addresses));
    }

    private void restart(int position, Build build, List<String> options) throws IOException, InterruptedException {
        stop(position);
        resume(position, build, options);
        awaitWritesOnAllMembers();
        makeLeader(members.get(position));
    }

    void stop(int position) throws IOException, InterruptedException {
        members.get(position).process().terminate();
    }

    void resume(int position, Build build, List<String> options) throws IOException, InterruptedException {
        List<String> command = concat(concat(List.of("resume"), workload.memberOptions()), options);
        RunningMember stopped = members.get(position);
        members.set(position, RunningMember.launch(sandbox, build, stopped.data(), stopped.address(), command));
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

    /** Waits for new acknowledgements. */
    void awaitWrites() throws IOException, InterruptedException {
        acknowledged.addAll(load.availableLines());
        for (int i = 0; i < WRITES_PER_STEP; i++) {
            acknowledged.add(load.line());
        }
    }

    /** Waits for new acknowledgements, and then until every member has applied them: a quorum is not enough. */
    void awaitWritesOnAllMembers() throws IOException, InterruptedException {
        awaitWrites();
        awaitOnAllMembers(acknowledged.get(acknowledged.size() - 1));
    }

    private void awaitOnAllMembers(String write) throws IOException, InterruptedException {
        for (RunningMember member : members) {
            workload.awaitWrite(member.http(), write);
        }
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
