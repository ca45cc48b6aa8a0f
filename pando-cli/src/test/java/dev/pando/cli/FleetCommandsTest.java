package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.FAILED;
import static dev.pando.cli.ExpectedExitCodes.OK;
import static dev.pando.cli.ExpectedExitCodes.OUTCOME_UNKNOWN;
import static dev.pando.cli.ExpectedExitCodes.UNREACHABLE;
import static dev.pando.cli.ExpectedExitCodes.USAGE;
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
import java.io.IOException;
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

/**
 * Runs the commands for a fleet's operations, backups and recovery against real hosts in this process.
 *
 * <p>A fleet is a set of hosts that run named Raft groups, and record them in a group of their own, the metadata group.
 * An operation is a numbered task, such as creating a group, which continues without the command that started it.
 */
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

    /** The group named "slow" cannot start before the test ends, so the operation that creates it keeps running. */
    private final CompletableFuture<Void> slowGroupMayStart = new CompletableFuture<>();

    private Duration electionTimeout = RealClock.ELECTION_TIMEOUT;

    @AfterEach
    void stopHosts() {
        slowGroupMayStart.complete(null);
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
            slowGroupMayStart.join();
        }
        return ShardedMap.register(Raft.options(), "data");
    }

    /** Starts a host, and adds it to the addresses that commands use by default. */
    private Host addHost() {
        Host host = start(folder.resolve("h" + hosts.size()), "127.0.0.1:0");
        cli.variable(
                "PANDO_VIA", String.join(",", hosts.stream().map(Host::address).toList()));
        return host;
    }

    private Path dataOf(Host host) {
        return folder.resolve("h" + hosts.indexOf(host));
    }

    /** Runs a command and checks its exit code. Returns its output, with single spaces between a table's columns. */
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
        assertThat(run(OK, "groups operations")).isEqualTo("no operations");
        try (CommandInBackground create =
                new CommandInBackground("groups", "create", "slow", "--replicas=1", "--via", via)) {
            assertThat(create.nextErrorLine()).startsWith("operation 1 (create slow): running");
            create.interrupt();
            assertThat(create.exitCode()).isEqualTo(OUTCOME_UNKNOWN);
        }
        assertThat(run(OK, "groups list")).contains("operation 1 (create slow): running");
        assertThat(run(OK, "groups operations")).contains("1 create running");

        // A real process that follows the operation prints advice on SIGTERM.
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

        assertThat(run(OK, "groups cancel 1 --json")).isEqualTo("{\"id\":1,\"cancelled\":true}");
        assertThat(run(OK, "groups cancel 1")).isEqualTo("operation 1 had already ended");
        assertThat(Json.parse(run(FAILED, "groups follow 1 --json"))
                        .path("state")
                        .asText())
                .isEqualTo("cancelled");
        assertThat(Json.parse(run(OK, "groups operations --json")).findValuesAsText("subject"))
                .containsExactly("slow");
        run(FAILED, "groups follow 2");
        assertThat(cli.err()).contains("no operation 2");
    }

    @Test
    void aCommandThatTimesOutSaysHowToFollowItsOperation() throws Exception {
        Host host = addHost();
        run(OK, "groups create g --replicas 1");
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
            assertThat(create.exitCode()).isEqualTo(OUTCOME_UNKNOWN);
        }
    }

    @Test
    void aHostIsDrainedUndrainedAndRemoved() {
        Host first = addHost();
        run(OK, "groups create g --replicas 1");
        String second = addHost().address();
        run(OK, "groups drain " + second);

        // A host's row has its address, state, replicas, leaders, zone and role in the metadata group.
        assertThat(run(OK, "groups list")).contains(second + " ok,drained 0 0 z -");
        run(OK, "groups rebalance");
        assertThat(cli.err()).contains("stays drained until `pando groups undrain " + second + "`");
        assertThat(run(OK, "groups undrain --json " + second)).isEqualTo("{\"host\":\"" + second + "\"}");
        run(FAILED, "groups remove-host " + second);
        run(FAILED, "groups rebuild-fleet");
        hosts.get(1).close();

        // Once the host is down, it can be removed. Another spelling of its address does not list it twice.
        cli.variable("PANDO_VIA", first.address() + "," + second.replace("127.0.0.1", "localhost"));
        JsonNode listing = Json.parse(run(OK, "groups list --json"));
        assertThat(listing.findValuesAsText("condition")).containsExactlyInAnyOrder("ok", "unreachable");
        assertThat(listing.findValuesAsText("drained")).containsOnly("false");
        assertThat(listing.at("/fleet/controller").asText()).isEqualTo(first.address());
        assertThat(run(OK, "groups remove-host " + second)).isEqualTo("removed host " + second);
        assertThat(run(OK, "groups remove-host --json " + second)).endsWith("\"removed\":false}");
    }

    @Test
    void aLostMetadataMajorityIsReportedWithTheCommandThatEndsIt() {
        electionTimeout = SHORT_ELECTION_TIMEOUT;
        Host first = addHost();
        run(OK, "groups create g --replicas 1");
        addHost();
        run(OK, "groups create pair --replicas 2");
        first.close();

        run(UNREACHABLE, "groups create new --replicas 1 --timeout " + Cli.EXPIRING_TIMEOUT);
        assertThat(cli.err()).contains("run `pando groups rebuild-fleet`");
        assertThat(run(FAILED, "groups list")).contains("permanently lost: pando groups rebuild-fleet");
        assertThat(run(OK, "groups rebuild-fleet --dry-run")).contains("--give-up-old", "--clone");
        JsonNode plan = Json.parse(run(OK, "groups rebuild-fleet --dry-run --json"));
        assertThat(plan.findValuesAsText("effect")).containsExactly("lost", "no-majority");
        assertThat(run(OK, "groups rebuild-fleet --json")).isEqualTo("{\"unreachable\":[\"" + first.address() + "\"]}");
        assertThat(cli.err()).contains("plan: give up host(s) " + first.address());
        assertThat(run(FAILED, "groups list")).contains("g lost", "pair down");
        assertThat(hosts.get(1).status().recovery().lostGroups()).isOne();
        run(OK, "groups delete g pair");
        run(OK, "groups drain " + first.address());
        run(OK, "groups create new --replicas 1");
    }

    @Test
    void aBackupSavesTheHealthyGroupsAndCompletesWhenRunAgain() throws Exception {
        Host host = addHost();
        Path to = folder.resolve("backups");
        String backup = "groups backup a b c --to " + to;
        run(OK, "groups create a b c --replicas 1");
        host.member("b").orElseThrow().close();

        // With b down, only a and c are saved. A backup of other groups may not reuse their files.
        assertThat(run(FAILED, "groups list")).contains("a ok", "b down");
        assertThat(run(UNREACHABLE, backup)).isEqualTo("backed up 2 groups to " + to);
        assertThat(cli.err()).contains("not backed up: b: ", "run the same command again");
        run(FAILED, "groups backup a b --to " + to);
        assertThat(cli.err()).contains("a.backup already exists");

        // A repeated backup keeps a's file, but not that of a group that was created again.
        run(OK, "groups delete c");
        run(OK, "groups create c --replicas 1");
        JsonNode second = Json.parse(run(FAILED, backup + " --json"));
        assertThat(second.path("backups").findValuesAsText("kept")).containsExactly("true");
        assertThat(second.path("failed").findValuesAsText("group")).containsExactly("b", "c");
        assertThat(cli.err()).contains("c.backup is from an earlier group of this name");

        // With b back, the backup still does not complete while a's file is old.
        host.resume("b");
        Files.delete(to.resolve("c.backup"));
        FileTime savedAt = Files.getLastModifiedTime(to.resolve("a.backup"));
        Files.setLastModifiedTime(to.resolve("a.backup"), FileTime.fromMillis(0));
        run(FAILED, backup);
        assertThat(cli.err()).contains("a.backup", "1970-01-01", "choose another directory");

        // With a recent file, it completes. After that, its files are no longer reused.
        Files.setLastModifiedTime(to.resolve("a.backup"), savedAt);
        assertThat(run(OK, backup)).startsWith("backed up 2 groups").contains("kept 1 file(s)");
        assertThat(to.toFile().list()).containsExactlyInAnyOrder("a.backup", "b.backup", "c.backup");
        Files.delete(to.resolve("c.backup"));
        run(FAILED, backup);
        assertThat(cli.err()).contains("a.backup already exists");
    }

    @Test
    void shardsAreListedByNumberAndTheMetadataGroupIsNoUsersGroup() throws Exception {
        Host host = addHost();
        Path to = folder.resolve("backups");
        List<String> shards = ShardedMap.groups("data", 11);
        run(OK, "groups create data --shards 11 --replicas 1");
        run(OK, "groups backup data --shards 11 --to " + to);

        assertThat(run(OK, "groups list"))
                .containsSubsequence(shards)
                .endsWith(host.address() + " ok 11 11 z controller");
        assertThat(run(OK, "groups wait-to-stop " + host.address())).endsWith("can be stopped");
        assertThat(run(OK, "verify " + to)).containsSubsequence(shards);
        host.close();
        JsonNode verified = Json.parse(run(OK, "verify --json " + dataOf(host)));
        assertThat(verified.findValuesAsText("group")).isEqualTo(shards);
        assertThat(verified.at("/metadata/ok").asBoolean()).isTrue();

        Path metadata = OfflineHost.replicasOf(dataOf(host), "_fleet").get(0);
        for (String selection : List.of(dataOf(host) + " --group _fleet", metadata + "/.")) {
            run(FAILED, "recover --yes --data " + selection);
            assertThat(cli.err()).contains("pando groups rebuild-fleet");
        }
        Files.writeString(metadata.resolve("identity"), "corrupt");
        assertThat(run(FAILED, "verify " + dataOf(host))).contains("the fleet's metadata: would not start");
    }

    /**
     * Hosts x and y are lost, and a and b survive. The group "alone" is only on a, and needs no recovery. "pair" is on
     * a and x. "wide" is on all four, so it is shared: either survivor could recover it, but only one may.
     */
    @Test
    void aHostIsRecoveredInOneRunAndThePrintedCommandsCompleteIt() throws Exception {
        electionTimeout = SHORT_ELECTION_TIMEOUT;
        Host a = addHost();
        run(OK, "groups create alone --replicas 1");
        Host x = addHost();
        run(OK, "groups create pair --replicas 2");
        Host b = addHost();
        Host y = addHost();
        run(OK, "groups create wide --replicas 4");
        run(OK, "put k v --group pair");
        String recover = "recover --lost " + x.address() + "," + y.address() + " --data ";
        run(FAILED, recover + dataOf(a) + " --yes"); // the host is still running
        hosts.forEach(Host::close);

        assertMistakesAndDryRunsRecoverNothing(recover, a, x, y);
        recoverTheGroupWithOneSurvivor(recover + dataOf(a), a);
        List<String> printedCommands = recoverTheSharedGroupAndRestart(recover, List.of(a, b));
        runWithThreeNewHosts(printedCommands);

        assertAllGroupsAreComplete(a);
    }

    /** @param recover the command that gives up hosts x and y, up to its data directory */
    private void assertMistakesAndDryRunsRecoverNothing(String recover, Host a, Host x, Host y) {
        run(USAGE, "recover --yes --data " + dataOf(a));
        run(USAGE, "recover --yes --lost " + a.address() + " --data " + dataOf(a));
        String withAliases = recover.replace("127.0.0.1", "localhost");
        assertThat(run(OK, withAliases + dataOf(a))).contains("would recover 1");
        String withWrongAddresses = recover.replace("127.0.0.1", "127.0.0.2");
        assertThat(run(OK, withWrongAddresses + dataOf(a) + " --yes"))
                .startsWith("recovered 0")
                .contains("assumed to be alive", x.address(), y.address());
        assertThat(cli.err()).contains("check the spelling");
        assertThat(run(OK, "recover --group pair --data " + dataOf(a))).contains(x.address());
        run(USAGE, recover + dataOf(a) + " --yes --except piar"); // a misspelled group
        assertThat(run(OK, recover + dataOf(a) + " --yes --except pair,wide")).contains("pair excepted", "recovered 0");
        assertThat(run(OK, recover + dataOf(a) + " --yes --dry-run")).contains("would recover 1");
        assertThat(run(OK, recover + dataOf(a)))
                .contains("pair recover", "wide shared", "--give-up-old", "--clone", "nothing was changed");
    }

    /** Recovers "pair", and repeats the command. Both runs exit with a failure, because "wide" is still undecided. */
    private void recoverTheGroupWithOneSurvivor(String command, Host survivor) throws Exception {
        JsonNode result = Json.parse(run(FAILED, command + " --yes --json"));
        assertThat(result.findValuesAsText("action")).containsExactly("keep", "recover", "shared");
        assertThat(run(FAILED, command + " --yes")).contains("pair done", "recovered 0", "create pair --replicas 2");
        try (Stream<Path> files = Files.walk(dataOf(survivor).resolve("replicas"))) {
            assertThat(files)
                    .as("no full segment is preallocated")
                    .noneMatch(file -> file.toFile().length() > 1 << 20);
        }
    }

    /** Only the survivor with the first address may recover "wide". Returns the commands that the runs suggest next. */
    private List<String> recoverTheSharedGroupAndRestart(String recover, List<Host> survivors) {
        List<String> next = new ArrayList<>();
        List<Boolean> recovered = new ArrayList<>();
        List<Host> byAddress =
                survivors.stream().sorted(Comparator.comparing(Host::address)).toList();
        for (Host survivor : byAddress) {
            JsonNode result = Json.parse(run(OK, recover + dataOf(survivor) + " --include-shared --yes --json"));
            recovered.add(result.findValuesAsText("recovered").contains("true"));
            result.path("next").forEach(command -> next.add(command.asText().replace("pando ", "")));
            start(dataOf(survivor), survivor.address());
        }
        assertThat(recovered).containsExactly(true, false);
        assertThat(next).as("the other survivor may have newer data").noneMatch(command -> command.contains("delete"));
        return next;
    }

    /** Rebuilds the fleet once, and then runs the other commands with the new hosts appended to their final --via. */
    private void runWithThreeNewHosts(List<String> next) {
        StringBuilder added = new StringBuilder();
        for (int i = 0; i < 3; i++) {
            Host host = addHost();
            added.append(',').append(host.address());
        }
        next.stream().filter(command -> command.contains("rebuild")).limit(1).forEach(command -> run(OK, command));
        next.stream().filter(command -> !command.contains("rebuild")).forEach(command -> run(OK, command + added));
    }

    private void assertAllGroupsAreComplete(Host via) {
        cli.variable("PANDO_VIA", via.address());
        assertThat(run(OK, "get k --group pair")).isEqualTo("v");
        assertThat(cli.run("groups", "list", "--json"))
                .as("1 while a group elects a leader")
                .isIn(OK, FAILED);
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
            run(OK, "groups create g --replicas 1 --via " + host.address());
            run(OK, "put k " + host.address() + " --group g --via " + host.address());
        }
        Member ofA = a.member("g").orElseThrow();
        String orphan = ofA.status().cluster().toString();
        String first = "g --cluster " + orphan;
        String second = "g --cluster " + b.member("g").orElseThrow().status().cluster();
        cli.variable("PANDO_VIA", a.address());

        // Both fleets have a group g, so the merge needs consent, and stops the group.
        run(USAGE, "groups merge " + b.address());
        assertThat(cli.err()).contains("plan: stop until you adopt", "Add --yes");
        run(OK, "groups merge --yes --timeout 60s " + b.address());
        ofA.closed().handle((done, failure) -> true).join();
        assertThat(run(FAILED, "groups list")).contains("g conflict", "adopt " + first, "adopt " + second);
        assertThat(a.status().recovery().conflicts()).isOne();

        // Wrong ids change nothing. Adopting b's cluster leaves a's as an orphan, which keeps its data.
        run(FAILED, "groups adopt g --dry-run --cluster " + "1".repeat(32));
        run(USAGE, "groups delete g --cluster=");
        assertThat(run(OK, "groups delete other-" + first)).contains("other-g has no cluster", "belongs to group g");
        run(OK, "groups adopt " + withShortenedId(second));
        assertThat(run(OK, "get k --group g")).isEqualTo(b.address());
        run(USAGE, "groups adopt " + first);
        assertThat(run(OK, "groups delete --dry-run " + withShortenedId(first)))
                .startsWith("plan: delete permanently: g (orphan");
        // The name alone could mean either cluster.
        run(FAILED, "groups delete g");
        assertThat(cli.err()).contains("orphan " + orphan, "--cluster");
        assertThat(run(OK, "get k --group g")).isEqualTo(b.address());
        assertThat(run(OK, "groups list --trouble")).startsWith("[orphan] g:").doesNotContain("delete");
        HostStatus.RecoveryState oneOrphan = new HostStatus.RecoveryState(
                /* isFenced= */ false,
                /* fencedReplicas= */ 1,
                /* pendingReplicas= */ 0,
                /* orphanedReplicas= */ 1,
                /* lostGroups= */ 0,
                /* conflicts= */ 0,
                /* trashedReplicas= */ 0,
                /* trashBytes= */ 0,
                /* hasConflict= */ false);
        assertThat(a.status().recovery()).isEqualTo(oneOrphan);

        // A recovery leaves the orphan alone, and a deletion by its id removes it.
        a.close();
        assertThat(run(OK, "recover --yes --lost " + b.address() + " --data " + dataOf(a)))
                .contains("g fenced", "recovered 0");

        start(dataOf(a), a.address());
        assertThat(run(OK, "groups delete --timeout 60s " + first)).startsWith("deleted orphan ");
    }

    private static String withShortenedId(String groupAndCluster) {
        return groupAndCluster.substring(0, "g --cluster 12345678".length());
    }

    /** A host whose data directory may exist twice is fenced: it runs no replica until the operator allows it. */
    @Test
    void aCopiedHostIsListedAsFencedAndServesOnlyAfterUnfence() throws Exception {
        electionTimeout = SHORT_ELECTION_TIMEOUT;
        Host host = addHost();
        run(OK, "groups create g --replicas 1");
        run(OK, "put k v --group g");
        Path copied = stopAndCopy(host);
        Host original = start(dataOf(host), host.address());
        run(OK, "groups create g --replicas 1 --if-not-exists");
        Host copy = start(copied, "127.0.0.1:0");
        original.close();
        cli.variable("PANDO_VIA", copy.address());

        assertThat(copy.status().recovery().isFenced()).isTrue();
        assertThat(run(FAILED, "groups list"))
                .contains("[host-fenced]", copy.address() + " fenced")
                .doesNotContain("rebuild-fleet", "groups create", "remove-host");
        assertThat(run(OK, "groups unfence --json " + copy.address())).endsWith("\"unfenced\":true}");
        assertThat(run(OK, "get k --group g")).isEqualTo("v");
    }

    /** Stops a host, and returns a copy of its directory. */
    private Path stopAndCopy(Host host) throws IOException {
        host.close();
        Path copy = folder.resolve("copy");
        try (Stream<Path> files = Files.walk(dataOf(host))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(dataOf(host).relativize(file)));
            }
        }
        return copy;
    }

    @Test
    void aCloneServesItsDataBesideTheOriginal() throws IOException {
        Host host = addHost();
        run(OK, "groups create g --replicas 1");
        run(OK, "put k v --group g");
        Path copy = stopAndCopy(host);
        start(dataOf(host), host.address());

        run(USAGE, "recover --clone --group g --data " + copy);
        assertThat(run(OK, "recover --clone --data " + copy)).contains("would clone 1 group(s)", "nothing was changed");
        JsonNode cloned = Json.parse(run(OK, "recover --clone --yes --json --data " + copy));
        Host clone = start(copy, "127.0.0.1:0");

        assertThat(run(OK, "get k --group g --via " + clone.address())).isEqualTo("v");
        assertThat(run(OK, "groups list --json --via " + clone.address()))
                .contains(cloned.at("/groups/0/newCluster").textValue())
                .doesNotContain(cloned.at("/groups/0/cluster").textValue());
        run(OK, "put k other --group g --via " + clone.address());
        assertThat(run(OK, "get k --group g")).isEqualTo("v");
    }

    @Test
    void aMovedHostThatGivesUpTheOldOneStopsIt() throws IOException {
        electionTimeout = SHORT_ELECTION_TIMEOUT;
        Host host = addHost();
        run(OK, "groups create g --replicas 1");
        run(OK, "put k v --group g");
        Path copy = stopAndCopy(host);
        Host original = start(dataOf(host), host.address());

        assertThat(run(OK, "recover --give-up-old --data " + copy)).contains("gives up the old hosts", "add --yes");
        run(OK, "recover --give-up-old --yes --data " + copy);
        Host moved = start(copy, "127.0.0.1:0");
        cli.variable("PANDO_VIA", moved.address());

        assertThat(run(OK, "get k --group g")).isEqualTo("v");
        assertThat(run(OK, "groups give-up-old --json")).isEqualTo("{\"hosts\":[\"" + moved.address() + "\"]}");
        assertThat(original.status().recovery().isFenced()).isTrue();
        assertThat(run(OK, "groups dismiss-alarm --json")).isEqualTo("{\"dismissed\":false}");
    }

    @Test
    void secondShardCountAndRemovalBeforeADrainAreWarnedOf() {
        addHost();
        run(OK, "groups create data --shards 1 --replicas 1");
        Host second = addHost();

        run(OK, "groups create data --shards 2 --replicas 1");
        assertThat(cli.err()).contains("the map data also exists with --shards 1");
        second.close();
        run(OK, "groups remove-host " + second.address());
        assertThat(cli.err()).contains("`pando groups drain " + second.address() + "`");
    }
}
