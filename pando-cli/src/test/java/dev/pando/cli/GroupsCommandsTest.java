package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for hosts and groups, against real hosts in this process. */
@Tag("slow")
@Tag("real-clock")
final class GroupsCommandsTest {
    @TempDir
    Path folder;

    private final Cli cli = new Cli(PandoFacade.PANDO);
    private final List<MemberInProcess> hosts = new ArrayList<>();

    @AfterEach
    void stopHosts() {
        hosts.forEach(MemberInProcess::close);
    }

    /** Starts a host, and adds it to {@code PANDO_VIA}. */
    private String addHost() throws Exception {
        MemberInProcess host = MemberInProcess.run("host", folder.resolve("h" + hosts.size()), "--map", "data");
        hosts.add(host);
        cli.variable(
                "PANDO_VIA",
                String.join(",", hosts.stream().map(MemberInProcess::address).toList()));
        return host.address();
    }

    private String succeeds(String line) {
        assertThat(cli.run(line.split(" "))).as(() -> line + ": " + cli.err()).isZero();
        return cli.out().strip();
    }

    private String fails(int exitCode, String line) {
        assertThat(cli.run(line.split(" "))).as(() -> line + ": " + cli.err()).isEqualTo(exitCode);
        return cli.err();
    }

    @Test
    void aShardedMapIsCreatedUsedSpreadDrainedAndDeleted() throws Exception {
        String first = addHost();
        assertThat(succeeds("groups create data --shards 2 --replicas 1"))
                .isEqualTo("created 2 groups with 1 replica(s)");
        List.of("c", "a", "d", "b").forEach(key -> succeeds("put " + key + " " + key + key));
        assertThat(succeeds("delete d --map data --shards 2")).isEqualTo("deleted");
        String second = addHost();

        assertThat(succeeds("groups rebalance --dry-run").lines())
                .containsExactly(
                        "move data-0-of-2 from " + first + " to " + second,
                        "dry run: would change 1 replica(s) and 0 leader(s)");
        assertThat(succeeds("groups rebalance")).isEqualTo("changed 1 replica(s) and 0 leader(s)");
        assertThat(cli.err()).contains("done: move data-0-of-2 from " + first + " to " + second + " (0 left)");
        assertThat(succeeds("groups list").lines().map(line -> line.replaceAll(" +", " ")))
                .startsWith(
                        "GROUP STATE LEADER REPLICAS",
                        "data-0-of-2 ok " + second + " " + second,
                        "data-1-of-2 ok " + first + " " + first)
                .contains("HOST STATE REPLICAS LEADERS ZONE METADATA", first + " ok 1 1 - controller");
        assertThat(Json.parse(succeeds("groups drain " + first + " --json")))
                .isEqualTo(Json.parse("""
                    {"dryRun": false, "warnings": [],
                     "steps": [{"action": "move", "group": "data-1-of-2", "from": "%s", "to": "%s"}]}
                    """.formatted(first, second)));

        assertThat(succeeds("get b")).isEqualTo("bb");
        assertThat(succeeds("list").lines()).containsExactly("a\taa", "b\tbb", "c\tcc");
        assertThat(fails(2, "watch --after 3")).contains("watch one KEY, or one shard with --group");
        assertThat(fails(2, "get b --shards 3")).contains("or --map data --shards 2");
        assertThat(succeeds("groups delete data --shards 2 --json"))
                .isEqualTo("{\"deleted\":[\"data-0-of-2\",\"data-1-of-2\"]}");
        assertThat(succeeds("groups list")).startsWith("no groups");
    }

    @Test
    void aShardedMapAndASingleGroupAreBackedUpAndRestored() throws Exception {
        addHost();
        addHost();
        Path backups = folder.resolve("backups");
        String restore = "groups restore data --shards 2 --replicas 2 --advance-index 1000 --from " + backups;
        succeeds("groups create data --shards 2 --replicas 1");
        List.of("a", "b", "c", "d").forEach(key -> succeeds("put " + key + " old"));

        assertThat(fails(1, "groups backup data --to " + backups)).contains("give --shards 2");
        assertThat(succeeds("groups backup data --shards 2 --to " + backups))
                .isEqualTo("backed up 2 groups to " + backups);
        assertThat(fails(1, "groups backup data --shards 2 --to " + backups)).contains("already exists");
        assertThat(succeeds("verify " + backups).lines())
                .hasSize(2)
                .allMatch(line -> line.contains("-of-2.backup is an intact backup"));
        succeeds("put a new");
        assertThat(fails(1, restore).strip()).contains("already exists", "Delete a group before restoring it");
        assertThat(fails(2, restore.replace("--shards 2", "--shards 3"))).contains("data-0-of-3.backup does not exist");
        succeeds("groups delete data --shards 2");
        succeeds("groups restore data-0-of-2 --replicas 1 --from " + backups);

        assertThat(succeeds(restore + " --if-not-exists"))
                .isEqualTo("restored group data-1-of-2 with 2 replica(s); 1 existed and kept their data");
        assertThat(succeeds("list").lines()).containsExactly("a\told", "b\told", "c\told", "d\told");
        assertThat(Json.parse(succeeds("groups list --json")).path("hosts").findValuesAsText("replicas"))
                .containsExactly("2", "2");

        Path file = folder.resolve("one.backup");
        assertThat(succeeds("backup --group data-0-of-2 " + file))
                .contains("`pando groups restore data-0-of-2 --from " + file + "`");
        assertThat(succeeds("groups restore copy --replicas 1 --json --from " + file))
                .isEqualTo("{\"restored\":[\"copy\"]}");
        assertThat(succeeds("list --group copy")).isEqualTo(succeeds("list --group data-0-of-2"));
    }

    @Test
    void aPrefixIsWatchedInAllShards() throws Exception {
        String host = addHost();
        succeeds("groups create data --shards 2 --replicas 1");
        succeeds("put user/0 before");

        try (CommandInBackground watch = new CommandInBackground("watch", "user/", "--prefix", "--via", host)) {
            assertThat(watch.nextErrorLine()).isEqualTo("watching for changes in 2 shards");
            succeeds("put other x");
            List<String> keys = IntStream.range(0, 4).mapToObj(i -> "user/" + i).toList();
            assertThat(keys.stream()
                            .map(key -> ShardedMap.groupOf("data", 2, key))
                            .distinct())
                    .hasSize(2);
            for (String key : keys) {
                succeeds("put " + key + " v");
                assertThat(watch.nextLine()).matches("\\d+\tput\t" + key + "\tv");
            }
            watch.interrupt();
            assertThat(watch.exitCode()).isZero();
        }
    }

    @Test
    void aWatchThatWasGivenARetiredHostEndsWhenItsMapIsRestored() throws Exception {
        List<String> all = List.of(addHost(), addHost(), addHost(), addHost());
        Path backups = folder.resolve("backups");
        succeeds("groups create data --shards 2");
        succeeds("groups backup data --shards 2 --to " + backups);

        try (CommandInBackground watch = new CommandInBackground("watch", "--via", String.join(",", all))) {
            assertThat(watch.nextErrorLine()).isEqualTo("watching for changes in 2 shards");
            hosts.remove(0).close();
            cli.variable("PANDO_VIA", String.join(",", all.subList(1, 4)));
            succeeds("groups drain " + all.get(0));
            succeeds("groups delete data --shards 2");
            succeeds("groups restore data --shards 2 --from " + backups);

            assertThat(watch.nextErrorLine()).contains("It was deleted");
            assertThat(watch.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void aShardRejectsTheKeysOfAnother() throws Exception {
        addHost();
        succeeds("groups create data --shards 2 --replicas 1");
        String right = ShardedMap.groupOf("data", 2, "k");
        String wrong = right.equals("data-0-of-2") ? "data-1-of-2" : "data-0-of-2";
        String error = "the key belongs to shard '" + right + "', not to '" + wrong + "'";

        assertThat(fails(2, "put k v --group " + wrong)).contains(error);
        cli.in("put k v\n".getBytes(StandardCharsets.UTF_8));
        assertThat(fails(2, "shell --group " + wrong)).contains(error);
        assertThat(succeeds("list --group " + wrong)).isEmpty();

        succeeds("put k v --group " + right);
        try (PandoClient shard = PandoClient.connect(hosts.get(0).address()).group(wrong)) {
            ReplicatedMap.of(shard, "data").put("k", new byte[1]);
        }
        assertThat(succeeds("delete k --group " + wrong)).isEqualTo("deleted");
    }

    @Test
    void commandsForAClusterTakeAGroup() throws Exception {
        String first = addHost();
        succeeds("groups create orders --replicas 1");
        String second = addHost();

        assertThat(fails(1, "leave --group orders --via " + second)).contains("runs no replica of group 'orders'");
        assertThat(fails(1, "leave --group orders --via " + first.replace("127.0.0.1", "localhost")))
                .contains("spelled as it advertises itself: " + first);
        assertThat(fails(1, "groups create orders --replicas 2").strip())
                .isEqualTo("pando groups create: Group 'orders' already exists on " + first + ". Nothing has changed."
                        + " To accept existing groups, add --if-not-exists.");
        succeeds("groups create orders --replicas 2 --if-not-exists");
        succeeds("put k v --group orders");
        assertThat(Json.parse(succeeds("members --json --group orders")).path("members"))
                .hasSize(2);
        assertThat(succeeds("groups wait-to-stop " + first)).isEqualTo(first + " can be stopped");
        succeeds("leave --group orders --via " + first);
        JsonNode group =
                Json.parse(succeeds("groups list --json")).path("groups").path(0);
        assertThat(group.path("leader").asText()).isEqualTo(second);

        cli.in("get k\nstatus\n".getBytes(StandardCharsets.UTF_8));
        assertThat(succeeds("shell --group orders")).startsWith("v");
    }

    @Test
    void aHostThatRespondsMayBeNamedByAnyOfItsAddresses() throws Exception {
        String first = addHost();
        String alias = first.replace("127.0.0.1", "localhost");
        succeeds("groups create g --replicas 1");
        String second = addHost();

        assertThat(succeeds("groups wait-to-stop " + alias)).isEqualTo(first + " can be stopped");
        assertThat(succeeds("groups resume g " + alias)).endsWith("is running");
        assertThat(fails(1, "groups replace g " + alias)).contains("on " + first + " is running");
        for (String drain : List.of("drain ", "rebalance --drain ")) {
            assertThat(succeeds("groups " + drain + alias + " --dry-run"))
                    .startsWith("move g from " + first + " to " + second);
        }
    }

    @Test
    void deletingAnAbsentGroupFailsOnlyIfSomethingElseWasMeant() throws Exception {
        addHost();
        succeeds("groups create data --shards 2 --replicas 1");
        succeeds("groups create orders users --replicas 1");

        assertThat(fails(1, "groups delete data")).contains("for the sharded map data, give --shards 2");
        assertThat(fails(1, "groups delete data --shards 8 --json")).contains("give --shards 2");
        assertThat(fails(1, "groups delete orders --shards 2")).contains("for the group orders, leave out --shards");
        assertThat(fails(1, "groups delete Data --shards 2")).contains("did you mean 'data'?");
        assertThat(fails(1, "groups delete users Orders").strip())
                .endsWith("pando groups delete: deleted group users; 1 did not exist; names are case-sensitive: did"
                        + " you mean 'orders'?");

        assertThat(succeeds("groups delete users")).startsWith("deleted 0 groups; 1 did not exist");
        assertThat(succeeds("groups delete data --shards 2")).isEqualTo("deleted 2 groups");
        assertThat(succeeds("groups delete data --shards 2")).startsWith("deleted 0 groups; 2 did not exist");
        assertThat(fails(2, "get k")).contains("no sharded map; give --group NAME");
    }

    @Test
    void variablesThatAreNamedLikeTheFlagsOfGroupsChangeNothing() {
        try (Member plain =
                ReplicatedMap.register(Raft.options(), "map").ephemeral().start("127.0.0.1:0")) {
            cli.variable("PANDO_VIA", plain.self().address());
            List.of("GROUP", "SHARDS", "CLUSTER", "REPLICAS", "PARALLEL", "DRAIN", "THREADS", "MAX_GROUPS")
                    .forEach(name -> cli.variable("PANDO_" + name, "pando"));

            for (String line : List.of("status", "put k v", "get k")) {
                succeeds(line);
                assertThat(cli.err()).as(line).isEmpty();
            }
        }
    }

    @Test
    void aHostWithTlsServesOnlyClientsWithACertificate() throws Exception {
        String tls = folder.resolve("tls").toString();
        succeeds("certs localhost --out " + tls);
        hosts.add(MemberInProcess.run("host", folder.resolve("h"), "--tls-dir", tls));
        String create = "groups create g --replicas 1 --via " + hosts.get(0).address();

        assertThat(fails(4, create)).contains("TLS");
        assertThat(succeeds(create + " --tls-dir " + tls)).isEqualTo("created group g with 1 replica(s)");
    }

    @Test
    void mistakesGetAMessageThatSaysWhatToDo() throws Exception {
        String host = addHost();

        assertThat(fails(2, "status")).contains(host + " is a host", "give --group NAME");
        assertThat(fails(2, "put k v"))
                .contains("the hosts have no groups; create a sharded map with `pando groups create NAME --shards N`");
        assertThat(fails(1, "status --group absent")).contains("'absent'");
        assertThat(fails(2, "groups")).contains("Missing command: one of list, create");
        assertThat(fails(2, "groups create a/b")).contains("A group name must");
        assertThat(fails(2, "groups rebalance --parallel 0")).contains("1 to 32");
        assertThat(fails(2, "groups delete g --cluster xyz")).contains("xyz");
        assertThat(fails(1, "groups create g")).contains("needs 3 host(s)");
        assertThat(fails(1, "groups create other --shards 1 --replicas 1")).contains("have no map 'other'");
        String elsewhere = addHost();
        hosts.remove(1).close();
        cli.variable("PANDO_VIA", host);
        assertThat(fails(2, "groups wait-to-stop --timeout " + Cli.EXPIRING_TIMEOUT + " " + elsewhere))
                .contains("use one of " + host);
        assertThat(fails(1, "status --group other")).contains("sharded map", "such as other-0-of-1");
        assertThat(fails(1, "status --group OTHER-0-of-1")).contains("did you mean 'other-0-of-1'?");
        assertThat(fails(1, "groups drain " + host)).contains("Too few hosts would remain");
        assertThat(fails(1, "groups replace other-0-of-1 " + host)).contains("is running");
        assertThat(fails(1, "groups resume absent " + host)).contains("has no replica of group 'absent'");
        assertThat(fails(2, "host --listen :0 --data " + folder.resolve("unused") + " --max-groups 0"))
                .contains("at least 1");
        try (Member plain = Raft.options().ephemeral().start("127.0.0.1:0")) {
            assertThat(fails(
                            4,
                            "groups create g --timeout " + Cli.EXPIRING_TIMEOUT + " --via " + addHost() + ","
                                    + plain.self().address()))
                    .contains("create: " + plain.self().address() + " is a single-group member, not a host. Remove it");
            cli.variable("PANDO_VIA", plain.self().address());
            assertThat(fails(2, "status --group g")).contains("leave out --group");
            assertThat(fails(2, "groups list")).contains("give the address of a `pando host`");
            assertThat(fails(2, "get k --shards 2")).contains("--shards applies only to hosts");
        }
    }
}
