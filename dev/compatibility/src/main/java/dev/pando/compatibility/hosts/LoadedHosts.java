package dev.pando.compatibility.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.AwaitFleet;
import dev.pando.compatibility.programs.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The hosts that {@link FleetUpgradeCheck} upgrades: three processes, identified by their
 * positions 0 to 2. They run a sharded map, to which a client of each build writes continuously, and an idle group with
 * a compacted log.
 *
 * <p>Each acknowledged write is recorded as a line of "version value", to be compared with what the hosts store. A
 * parameter named {@code cli} is the build whose CLI performs an operation. A method that sees a wrong result throws an
 * {@link IOException}, which fails the check.
 */
final class LoadedHosts {
    static final int SIZE = 3;

    private static final String IDLE_GROUP = "idle";
    private static final String COPY = "copy";
    private static final List<String> SHARDS = IntStream.range(0, Load.SHARDS)
            .mapToObj(shard -> Load.MAP_NAME + "-" + shard + "-of-" + Load.SHARDS)
            .toList();
    private static final List<String> GROUPS = concat(SHARDS, IDLE_GROUP);

    /** How many writes of each client each combination of builds and leaders must acknowledge. */
    private static final int WRITES_PER_STEP = 20;

    /** Keeps the keys of the clients apart. */
    private static final int KEYS_PER_CLIENT = 1_000_000;

    private final Sandbox sandbox;
    private final List<RunningHost> hosts = new ArrayList<>();
    private final List<Child> loads = new ArrayList<>();
    private final List<String> shardWrites = new ArrayList<>();
    private final List<String> idleWrites = new ArrayList<>();
    private int directories;

    private LoadedHosts(Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    /** Starts hosts of the release. */
    static LoadedHosts start(Sandbox sandbox, Build release, Build current) throws IOException, InterruptedException {
        LoadedHosts started = new LoadedHosts(sandbox);
        for (int i = 0; i < SIZE; i++) {
            started.hosts.add(started.launchEmpty(release));
        }
        started.pando(release, "groups", "create", IDLE_GROUP);
        started.fillIdleGroup();
        started.pando(current, "compact", "--group", IDLE_GROUP);
        started.fillIdleGroup();
        started.pando(release, "groups", "create", Load.MAP_NAME, "--shards=" + Load.SHARDS);
        started.startLoad(release);
        started.startLoad(current);
        started.awaitWrites();
        return started;
    }

    /** Restarts a host with another build. The host first follows and then leads. */
    void restart(int position, Build cli, Build build, String... options) throws IOException, InterruptedException {
        RunningHost stopped = hosts.get(position);
        pando(cli, "groups", "wait-to-stop", stopped.address());
        stopped.process().terminate();
        hosts.set(position, launch(build, stopped.data(), stopped.address(), options));
        followAndLead(hosts.get(position));
    }

    /** Moves a host's replicas to an empty host that is joining, and takes its position. The fleet forgets the old one. */
    void replaceInFleet(int position, Build cli, RunningHost joining) throws IOException, InterruptedException {
        RunningHost drained = hosts.get(position);
        awaitFleet(cli, SIZE + 1);
        hosts.set(position, joining);
        pando(cli, "groups", "drain", drained.address());
        drained.process().terminate();
        followAndLead(joining);
        pando(cli, "groups", "remove-host", drained.address());
        awaitFleet(cli, SIZE);
    }

    String fleetId(Build cli) throws IOException, InterruptedException {
        return Json.parse(pando(cli, "groups", "list", "--json"))
                .requiredAt("/fleet/id")
                .asText();
    }

    RunningHost launchEmpty(Build build, String... options) throws IOException, InterruptedException {
        return launch(build, newDirectory("host"), RunningMember.ANY_PORT, options);
    }

    String joinOption() {
        return "--join=" + hosts.get(0).address();
    }

    /** Waits, without requesting a change, until a fleet has enrolled this many hosts. */
    void awaitFleet(Build client, int size) throws IOException, InterruptedException {
        sandbox.program(client, AwaitFleet.class, List.of(hosts.get(0).address(), Integer.toString(size)))
                .finishSuccessfully();
    }

    /** Checks that a group that one CLI creates exists for the other, and deletes it. */
    void createAndDeleteCopy(Build cli, Build other) throws IOException, InterruptedException {
        pando(cli, "groups", "create", COPY);
        expectCopyExists(other);
        pando(cli, "groups", "delete", COPY);
    }

    private void expectCopyExists(Build cli) throws IOException, InterruptedException {
        Child create = sandbox.pando(cli, throughAllHosts("groups", "create", COPY, "--replicas=1"));
        if (!create.awaitFailure().contains("already")) {
            throw new IOException(create.describe("failed without mentioning that the group exists already"));
        }
    }

    void expectOneClusterForEachGroup(Build cli) throws IOException, InterruptedException {
        List<String> listed = Json.parse(pando(cli, "groups", "list", "--json"))
                .required("groups")
                .findValuesAsText("name");
        if (!listed.equals(GROUPS.stream().sorted().toList())) {
            throw new IOException("`groups list` of build " + cli.name() + " shows " + listed + ".");
        }
    }

    /** Backs up the idle group, and returns the file. */
    Path backUp(Build cli) throws IOException, InterruptedException {
        Path directory = newDirectory("backups");
        pando(cli, "groups", "backup", IDLE_GROUP, "--to", directory.toString());
        return directory.resolve(IDLE_GROUP + ".backup");
    }

    /** Restores a backup of the idle group under another name, checks every replica, and deletes the copy. */
    void restoreAndCompare(Build cli, Path backup) throws IOException, InterruptedException {
        pando(cli, "groups", "restore", COPY, "--from", backup.toString());
        expectOnAllHosts(List.of(COPY), idleWrites);
        pando(cli, "groups", "delete", COPY);
    }

    /** Checks that every host, and the CLI, has exactly the acknowledged writes. Returns their number. */
    int stopLoadAndCompare(Build cli) throws IOException, InterruptedException {
        for (Child load : loads) {
            shardWrites.addAll(load.finishSuccessfully());
        }
        expectOnAllHosts(SHARDS, shardWrites);
        expectOnAllHosts(List.of(IDLE_GROUP), idleWrites);
        expect("`list` of build " + cli.name(), shardWrites, Json.parseAll(pando(cli, "list", "--json")));
        return shardWrites.size() + idleWrites.size();
    }

    private void expectOnAllHosts(List<String> groups, List<String> writes) throws IOException, InterruptedException {
        for (RunningHost host : hosts) {
            List<JsonNode> entries = new ArrayList<>();
            for (String group : groups) {
                entries.addAll(readAllEntries(host, group));
            }
            expect(groups + " on " + host.data().getFileName(), writes, entries);
        }
    }

    private static List<JsonNode> readAllEntries(RunningHost host, String group)
            throws IOException, InterruptedException {
        String route = "/groups/" + group + "/keys?limit=1000";
        List<JsonNode> entries = new ArrayList<>();
        JsonNode page = host.http().getJson(route);
        page.required("entries").forEach(entries::add);
        while (page.required("more").asBoolean()) {
            String lastKey = entries.get(entries.size() - 1).required("key").asText();
            page = host.http().getJson(route + "&after=" + lastKey);
            page.required("entries").forEach(entries::add);
        }
        return entries;
    }

    private static void expect(String source, List<String> writes, List<JsonNode> entries) throws IOException {
        List<String> read = entries.stream()
                .map(entry -> entry.required("version") + " "
                        + entry.required("value").asText())
                .sorted()
                .toList();
        var difference = Transcripts.difference(writes.stream().sorted().toList(), read);
        if (difference.isPresent()) {
            throw new IOException(source + ": " + difference.get());
        }
    }

    /** Writes more than a segment, so that a compaction deletes the start of the log. */
    private void fillIdleGroup() throws IOException, InterruptedException {
        for (int i = 0; i < WRITES_PER_STEP; i++) {
            String key = Load.payload(idleWrites.size());
            String value = key.repeat(100);
            String response = hosts.get(0)
                    .http()
                    .send("PUT", "/groups/" + IDLE_GROUP + "/map/" + key, value)
                    .body();
            idleWrites.add(Json.parse(response).required("version") + " " + value);
        }
    }

    /** Lets the host replicate writes, then makes it the leader of every group, and waits for more writes. */
    private void followAndLead(RunningHost host) throws IOException, InterruptedException {
        awaitWrites();
        for (String group : GROUPS) {
            for (JsonNode member : host.status(group).required("members")) {
                if (member.required("address").asText().equals(host.address())) {
                    host.http().postJson("/groups/" + group + "/leadership", "{\"to\": " + member.required("id") + "}");
                }
            }
        }
        awaitWrites();
    }

    /** Waits for new acknowledgements, and then, with linearizable reads, until every replica has applied them. */
    private void awaitWrites() throws IOException, InterruptedException {
        for (Child load : loads) {
            shardWrites.addAll(load.availableLines());
            for (int i = 0; i < WRITES_PER_STEP; i++) {
                shardWrites.add(load.line());
            }
        }
        for (RunningHost host : hosts) {
            for (String group : GROUPS) {
                host.http().get("/groups/" + group + "/keys?limit=1");
            }
        }
    }

    private void startLoad(Build build) throws IOException {
        List<String> arguments = List.of("shards", Integer.toString(loads.size() * KEYS_PER_CLIENT));
        loads.add(sandbox.program(build, Load.class, concat(arguments, addresses())));
    }

    private RunningHost launch(Build build, Path data, String listen, String... options)
            throws IOException, InterruptedException {
        List<String> all = concat(List.of("--map", Load.MAP_NAME, "--compact-after", "64KiB"), options);
        return RunningHost.launch(sandbox, build, data, listen, all);
    }

    /** Runs a CLI command against the hosts, and returns its output. The command must succeed. */
    private String pando(Build cli, String... command) throws IOException, InterruptedException {
        return sandbox.cli(cli).runSuccessfully(throughAllHosts(command).toArray(String[]::new));
    }

    private List<String> throughAllHosts(String... command) {
        return concat(List.of(command), "--timeout=1m", "--via=" + String.join(",", addresses()));
    }

    private String[] addresses() {
        return hosts.stream().map(RunningHost::address).toArray(String[]::new);
    }

    private Path newDirectory(String kind) {
        Path directory = sandbox.path(kind + "-" + directories);
        directories++;
        return directory;
    }

    private static List<String> concat(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toList();
    }
}
