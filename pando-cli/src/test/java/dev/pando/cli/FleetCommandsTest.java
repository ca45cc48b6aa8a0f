package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Host;
import dev.pando.HostOptions;
import dev.pando.HostStatus;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ShardedMap;
import dev.pando.storage.offline.OfflineHost;
import dev.pando.testsupport.RealClock;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The commands for a fleet's operations, backups and recovery, against real hosts in this process. */
@Tag("slow")
@Tag("real-clock")
final class FleetCommandsTest {
    /**
     * The election timeout of the tests that rebuild a fleet, which takes about ten election timeouts. These tests do
     * not depend on which host leads, and their operations continue after an election.
     */
    private static final Duration SHORT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    @TempDir
    Path folder;

    private final Cli cli = new Cli(PandoFacade.PANDO);
    private final List<Host> hosts = new ArrayList<>();
    private final CompletableFuture<Void> mayStart = new CompletableFuture<>();

    private Duration electionTimeout = RealClock.ELECTION_TIMEOUT;

    @AfterEach
    void stopHosts() {
        mayStart.complete(null);
        hosts.forEach(Host::close);
    }

    private Host start(Path data, String listen) {
        Host host = Raft.options()
                .dataDir(data)
                .electionTimeout(electionTimeout)
                .host(listen, this::optionsOf, HostOptions.defaults().zone("z"));
        hosts.add(host);
        return host;
    }

    private RaftOptions optionsOf(String group) {
        if (group.equals("slow")) {
            mayStart.join();
        }
        return ShardedMap.register(Raft.options(), "data");
    }

    private Host addHost() {
        Host host = start(folder.resolve("h" + hosts.size()), "127.0.0.1:0");
        cli.variable(
                "PANDO_VIA", String.join(",", hosts.stream().map(Host::address).toList()));
        return host;
    }

    private Path dataOf(Host host) {
        return folder.resolve("h" + hosts.indexOf(host));
    }

    private String run(int exitCode, String line) {
        assertThat(cli.run(line.split(" ")))
                .as(() -> line + ": " + cli.out() + cli.err())
                .isEqualTo(exitCode);
        return cli.out().strip().replaceAll(" +", " ");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anInterruptedOperationIsListedFollowedAndCancelled() throws Exception {
        String via = addHost().address();
        assertThat(run(0, "groups operations")).isEqualTo("no operations");
        try (CommandInBackground create =
                new CommandInBackground("groups", "create", "slow", "--replicas=1", "--via", via)) {
            assertThat(create.nextErrorLine()).startsWith("operation 1 (create slow): running");
            create.interrupt();
            assertThat(create.exitCode()).isEqualTo(3);
        }
        assertThat(run(0, "groups list")).contains("operation 1 (create slow): running");
        assertThat(run(0, "groups operations")).contains("1 create running");

        List<String> follow = CliProcess.command("groups", "follow", "1", "--via", via);
        Process process = new ProcessBuilder(follow).start();
        try (BufferedReader err = process.errorReader(StandardCharsets.UTF_8)) {
            assertThat(err.lines().anyMatch(line -> line.startsWith("operation 1")))
                    .isTrue();
            process.toHandle().destroy();
            assertThat(err.lines())
                    .contains("Operation 1 continues. Follow it with `pando groups follow 1 --via " + via
                            + "`, or end it with `pando groups cancel 1 --via " + via + "`.");
        } finally {
            process.destroyForcibly();
        }

        assertThat(run(0, "groups cancel 1 --json")).isEqualTo("{\"id\":1,\"cancelled\":true}");
        assertThat(run(0, "groups cancel 1")).isEqualTo("operation 1 had already ended");
        assertThat(Json.parse(run(1, "groups follow 1 --json")).path("state").asText())
                .isEqualTo("cancelled");
        assertThat(Json.parse(run(0, "groups operations --json")).findValuesAsText("subject"))
                .containsExactly("slow");
        run(1, "groups follow 2");
        assertThat(cli.err()).contains("no operation 2");
    }

    @Test
    void aCommandThatTimesOutSaysHowToFollowItsOperation() throws Exception {
        Host host = addHost();
        run(0, "groups create g --replicas 1");
        String[] line = ("groups create slow --replicas 1 --timeout " + Cli.EXPIRING_TIMEOUT + " --via "
                        + host.address())
                .split(" ");
        try (CommandInBackground create = new CommandInBackground(line)) {
            String error = create.nextErrorLine();
            CompletableFuture.runAsync(host::close);
            while (error.startsWith("operation 2")) {
                error = create.nextErrorLine();
            }
            assertThat(error).contains("Operation 2 continues. Follow it with `pando groups follow 2 --via");
            assertThat(create.exitCode()).isEqualTo(3);
        }
    }

    @Test
    void aHostIsDrainedUndrainedAndRemoved() {
        Host first = addHost();
        run(0, "groups create g --replicas 1");
        String second = addHost().address();
        run(0, "groups drain " + second);

        assertThat(run(0, "groups list")).contains(second + " ok,drained 0 0 z -");
        run(0, "groups rebalance");
        assertThat(cli.err()).contains("stays drained until `pando groups undrain " + second + "`");
        assertThat(run(0, "groups undrain --json " + second)).isEqualTo("{\"host\":\"" + second + "\"}");
        run(1, "groups remove-host " + second);
        run(1, "groups rebuild-fleet");
        hosts.get(1).close();

        cli.variable("PANDO_VIA", first.address() + "," + second.replace("127.0.0.1", "localhost"));
        JsonNode listing = Json.parse(run(0, "groups list --json"));
        assertThat(listing.findValuesAsText("condition")).containsExactlyInAnyOrder("ok", "unreachable");
        assertThat(listing.findValuesAsText("drained")).containsOnly("false");
        assertThat(listing.at("/fleet/controller").asText()).isEqualTo(first.address());
        assertThat(run(0, "groups remove-host " + second)).isEqualTo("removed host " + second);
        assertThat(run(0, "groups remove-host --json " + second)).endsWith("\"removed\":false}");
    }

    @Test
    void aLostMetadataMajorityIsReportedWithTheCommandThatEndsIt() {
        electionTimeout = SHORT_ELECTION_TIMEOUT;
        Host first = addHost();
        run(0, "groups create g --replicas 1");
        addHost();
        run(0, "groups create pair --replicas 2");
        first.close();

        run(4, "groups create new --replicas 1 --timeout " + Cli.EXPIRING_TIMEOUT);
        assertThat(cli.err()).contains("run `pando groups rebuild-fleet`");
        assertThat(run(1, "groups list")).contains("permanently lost: pando groups rebuild-fleet");
        JsonNode plan = Json.parse(run(0, "groups rebuild-fleet --dry-run --json"));
        assertThat(plan.findValuesAsText("effect")).containsExactly("lost", "no-majority");
        assertThat(run(0, "groups rebuild-fleet --json")).isEqualTo("{\"unreachable\":[\"" + first.address() + "\"]}");
        assertThat(cli.err()).contains("plan: give up host(s) " + first.address());
        assertThat(run(1, "groups list")).contains("g lost", "pair down");
        assertThat(hosts.get(1).status().recovery().lostGroups()).isOne();
        run(0, "groups delete g pair");
        run(0, "groups drain " + first.address());
        run(0, "groups create new --replicas 1");
    }

    @Test
    void aBackupSavesTheHealthyGroupsAndCompletesWhenRunAgain() throws Exception {
        Host host = addHost();
        Path to = folder.resolve("backups");
        String backup = "groups backup a b c --to " + to;
        run(0, "groups create a b c --replicas 1");
        host.member("b").orElseThrow().close();

        assertThat(run(1, "groups list")).contains("a ok", "b down");
        assertThat(run(4, backup)).isEqualTo("backed up 2 groups to " + to);
        assertThat(cli.err()).contains("not backed up: b: ", "run the same command again");
        run(1, "groups backup a b --to " + to);
        assertThat(cli.err()).contains("a.backup already exists");

        run(0, "groups delete c");
        run(0, "groups create c --replicas 1");
        JsonNode second = Json.parse(run(1, backup + " --json"));
        assertThat(second.path("backups").findValuesAsText("kept")).containsExactly("true");
        assertThat(second.path("failed").findValuesAsText("group")).containsExactly("b", "c");
        assertThat(cli.err()).contains("c.backup is from an earlier group of this name");

        host.resume("b");
        Files.delete(to.resolve("c.backup"));
        Files.setLastModifiedTime(to.resolve("a.backup"), FileTime.fromMillis(0));
        assertThat(run(0, backup)).startsWith("backed up 2 groups").contains("kept 1 file(s)", "1970-01-01");
        assertThat(to.toFile().list()).containsExactlyInAnyOrder("a.backup", "b.backup", "c.backup");
        Files.delete(to.resolve("c.backup"));
        run(1, backup);
        assertThat(cli.err()).contains("a.backup already exists");
    }

    @Test
    void shardsAreListedByNumberAndTheMetadataGroupIsNoUsersGroup() throws Exception {
        Host host = addHost();
        Path to = folder.resolve("backups");
        List<String> shards = ShardedMap.groups("data", 11);
        run(0, "groups create data --shards 11 --replicas 1");
        run(0, "groups backup data --shards 11 --to " + to);

        assertThat(run(0, "groups list"))
                .containsSubsequence(shards)
                .endsWith(host.address() + " ok 11 11 z controller");
        assertThat(run(0, "groups wait-to-stop " + host.address())).endsWith("can be stopped");
        assertThat(run(0, "verify " + to)).containsSubsequence(shards);
        host.close();
        JsonNode verified = Json.parse(run(0, "verify --json " + dataOf(host)));
        assertThat(verified.findValuesAsText("group")).isEqualTo(shards);
        assertThat(verified.at("/metadata/ok").asBoolean()).isTrue();

        Path metadata = OfflineHost.replicasOf(dataOf(host), "_fleet").get(0);
        for (String selection : List.of(dataOf(host) + " --group _fleet", metadata + "/.")) {
            run(1, "recover --yes --data " + selection);
            assertThat(cli.err()).contains("pando groups rebuild-fleet");
        }
        Files.writeString(metadata.resolve("identity"), "corrupt");
        assertThat(run(1, "verify " + dataOf(host))).contains("the fleet's metadata: would not start");
    }

    @Test
    void aHostIsRecoveredInOneRunAndThePrintedCommandsCompleteIt() throws Exception {
        electionTimeout = SHORT_ELECTION_TIMEOUT;
        Host a = addHost();
        run(0, "groups create alone --replicas 1");
        Host x = addHost();
        run(0, "groups create pair --replicas 2");
        Host b = addHost();
        Host y = addHost();
        run(0, "groups create wide --replicas 4");
        run(0, "put k v --group pair");
        String recover = "recover --lost " + x.address() + "," + y.address() + " --data ";
        run(1, recover + dataOf(a) + " --yes");
        hosts.forEach(Host::close);

        run(2, "recover --yes --data " + dataOf(a));
        run(2, "recover --yes --lost " + a.address() + " --data " + dataOf(a));
        assertThat(run(0, recover.replace("127.0.0.1", "localhost") + dataOf(a)))
                .contains("would recover 1");
        assertThat(run(0, recover.replace("127.0.0.1", "127.0.0.2") + dataOf(a) + " --yes"))
                .startsWith("recovered 0")
                .contains("assumed to be alive", x.address(), y.address());
        assertThat(cli.err()).contains("check the spelling");
        assertThat(run(0, "recover --group pair --data " + dataOf(a))).contains(x.address());
        run(2, recover + dataOf(a) + " --yes --except piar");
        assertThat(run(0, recover + dataOf(a) + " --yes --except pair,wide")).contains("pair excepted", "recovered 0");
        assertThat(run(0, recover + dataOf(a) + " --yes --dry-run")).contains("would recover 1");
        assertThat(run(0, recover + dataOf(a))).contains("pair recover", "wide shared", "nothing was changed");
        assertThat(Json.parse(run(1, recover + dataOf(a) + " --yes --json")).findValuesAsText("action"))
                .containsExactly("keep", "recover", "shared");
        assertThat(run(1, recover + dataOf(a) + " --yes"))
                .contains("pair done", "recovered 0", "create pair --replicas 2");
        try (Stream<Path> files = Files.walk(dataOf(a).resolve("replicas"))) {
            assertThat(files)
                    .as("no full segment is preallocated")
                    .noneMatch(file -> file.toFile().length() > 1 << 20);
        }

        List<String> next = new ArrayList<>();
        List<Boolean> recovered = new ArrayList<>();
        for (Host survivor : List.of(a, b).stream()
                .sorted(Comparator.comparing(Host::address))
                .toList()) {
            JsonNode result = Json.parse(run(0, recover + dataOf(survivor) + " --include-shared --yes --json"));
            recovered.add(result.findValuesAsText("recovered").contains("true"));
            result.path("next").forEach(command -> next.add(command.asText().replace("pando ", "")));
            start(dataOf(survivor), survivor.address());
        }
        assertThat(recovered).containsExactly(true, false);
        assertThat(next).as("the other survivor may have newer data").noneMatch(command -> command.contains("delete"));
        String added = "," + addHost().address() + "," + addHost().address() + ","
                + addHost().address();
        next.stream().filter(command -> command.contains("rebuild")).limit(1).forEach(command -> run(0, command));
        next.stream().filter(command -> !command.contains("rebuild")).forEach(command -> run(0, command + added));

        cli.variable("PANDO_VIA", a.address());
        assertThat(run(0, "get k --group pair")).isEqualTo("v");
        assertThat(cli.run("groups", "list", "--json"))
                .as("1 while a group elects a leader")
                .isIn(0, 1);
        assertThat(Json.parse(cli.out()).path("groups"))
                .filteredOn(group -> !group.path("orphan").asBoolean())
                .extracting(group -> group.path("name").asText() + " "
                        + group.path("replicas").size())
                .containsExactly("alone 1", "pair 2", "wide 4");
    }

    @Test
    void mergedFleetsStopASharedNameUntilOneClusterIsAdopted() {
        Host a = addHost();
        Host b = addHost();
        for (Host host : hosts) {
            run(0, "groups create g --replicas 1 --via " + host.address());
            run(0, "put k " + host.address() + " --group g --via " + host.address());
        }
        Member ofA = a.member("g").orElseThrow();
        String first = "g --cluster " + ofA.status().cluster();
        String second = "g --cluster " + b.member("g").orElseThrow().status().cluster();
        cli.variable("PANDO_VIA", a.address());

        run(2, "groups merge " + b.address());
        assertThat(cli.err()).contains("plan: stop until you adopt", "Add --yes");
        run(0, "groups merge --yes --timeout 60s " + b.address());
        ofA.closed().handle((done, failure) -> true).join();
        assertThat(run(1, "groups list")).contains("g conflict", "adopt " + first, "adopt " + second);
        assertThat(a.status().recovery().conflicts()).isOne();

        run(1, "groups adopt g --dry-run --cluster " + "1".repeat(32));
        run(2, "groups delete g --cluster=");
        assertThat(run(0, "groups delete other-" + first)).contains("other-g has no cluster", "belongs to group g");
        run(0, "groups adopt " + second.substring(0, 20));
        assertThat(run(0, "get k --group g")).isEqualTo(b.address());
        run(2, "groups adopt " + first);
        assertThat(run(0, "groups delete --dry-run " + first.substring(0, 20)))
                .startsWith("plan: delete permanently: g (orphan");
        assertThat(run(0, "groups list --trouble")).startsWith("[orphan] g:").doesNotContain("delete");
        assertThat(a.status().recovery()).isEqualTo(new HostStatus.RecoveryState(false, 1, 0, 1, 0, 0, 0, 0));

        a.close();
        assertThat(run(0, "recover --yes --lost " + b.address() + " --data " + dataOf(a)))
                .contains("g fenced", "recovered 0");

        start(dataOf(a), a.address());
        assertThat(run(0, "groups delete --timeout 60s " + first)).startsWith("deleted orphan ");
    }

    @Test
    void aCopiedHostIsListedAsFencedAndServesOnlyAfterUnfence() throws Exception {
        electionTimeout = SHORT_ELECTION_TIMEOUT;
        Host host = addHost();
        run(0, "groups create g --replicas 1");
        run(0, "put k v --group g");
        host.close();
        try (Stream<Path> files = Files.walk(dataOf(host))) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve("copy").resolve(dataOf(host).relativize(file)));
            }
        }
        Host original = start(dataOf(host), host.address());
        run(0, "groups create g --replicas 1 --if-not-exists");
        Host copy = start(folder.resolve("copy"), "127.0.0.1:0");
        original.close();
        cli.variable("PANDO_VIA", copy.address());

        assertThat(copy.status().recovery().isFenced()).isTrue();
        assertThat(run(1, "groups list"))
                .contains("[host-fenced]", copy.address() + " fenced")
                .doesNotContain("rebuild-fleet", "groups create", "remove-host");
        assertThat(run(0, "groups unfence --json " + copy.address())).endsWith("\"unfenced\":true}");
        assertThat(run(0, "get k --group g")).isEqualTo("v");
    }

    @Test
    void secondShardCountAndRemovalBeforeADrainAreWarnedOf() {
        addHost();
        run(0, "groups create data --shards 1 --replicas 1");
        Host second = addHost();

        run(0, "groups create data --shards 2 --replicas 1");
        assertThat(cli.err()).contains("the map data also exists with --shards 1");
        second.close();
        run(0, "groups remove-host " + second.address());
        assertThat(cli.err()).contains("`pando groups drain " + second.address() + "`");
    }
}
