package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.PandoClient;
import dev.pando.QuotaExceededException;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedQueue;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("real-clock")
final class RecipeCommandsTest {
    /** Another thread sets the default quota. Offering this many items takes far longer than that thread can stall. */
    private static final int MAX_ITEMS = 300_000;

    private static MemberInProcess member;

    private final Cli cli = new Cli(PandoFacade.PANDO).variable("PANDO_VIA", member.address());

    @TempDir
    Path dir;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        Path config = Files.writeString(home.resolve("conf"), "locks = l\nqueue = [a, b]\ncounter = c\n");
        member = MemberInProcess.run("start", home.resolve("data"), "--config", config.toString());
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private String run(int exitCode, String line) {
        assertThat(cli.run(line.split(" "))).as(cli.err()).isEqualTo(exitCode);
        return cli.out().strip();
    }

    @Test
    void itemBecomesADeadLetterAndIsRequeued() {
        cli.variable("PANDO_QUEUE", "a").in(new byte[] {'x', '\n', 27, -1});
        run(0, "queue limit 1");
        String id = run(0, "queue offer");
        String token = run(0, "queue take --raw").lines().findFirst().orElseThrow();
        assertThat(cli.outBytes()).endsWith('\n', 'x', '\n', 27, -1);
        run(8, "queue take --wait 1ms");
        run(0, "queue renew " + token);
        run(0, "queue give-back " + token);
        assertThat(run(9, "queue done --json " + token)).isEqualTo("{\"done\":false}");
        run(9, "queue done " + id);
        assertThat(cli.err()).contains("lease has ended", "not the item's id");
        assertThat(run(0, "queue status")).isEqualTo("0 ready, 0 taken, 0 delayed, 1 dead letter(s), delivery limit 1");
        assertThat(run(0, "queue dead-letters")).isEqualTo(id + "\t1\tx\\u000a\\u001b\\xff");
        run(0, "queue requeue " + id);
        run(8, "queue discard " + id);
        run(0, "queue done " + Json.parse(run(0, "queue take --json")).get("token"));
        run(8, "queue take");
    }

    @Test
    void ambiguousQueueNeedsTheFlagAndValuesStayVerbatim() {
        run(2, "queue status");
        assertThat(cli.err()).contains("give --queue with 'a' or 'b'");
        cli.variable("PANDO_QUEUE", "a,b");
        run(2, "queue status");
        run(1, "queue status --queue c");
        run(0, "queue offer --queue b -- @@x");
        assertThat(run(0, "queue take --queue b")).endsWith("\n@@x");
    }

    @Test
    void counterAddsAndSetsConditionally() {
        assertThat(run(0, "counter add")).isEqualTo("1");
        assertThat(run(0, "counter add -5 --json")).isEqualTo("{\"value\":-4}");
        run(9, "counter set 7 --if-value 0");
        run(0, "counter set 7 --if-value -4");
        run(1, "counter add " + Long.MAX_VALUE);
        assertThat(run(0, "counter get")).isEqualTo("7");
    }

    @Test
    void candidateHoldsTheLockUntilInterrupted() throws Exception {
        try (CommandInBackground leader = new CommandInBackground("elect", "e\t", "x\n", "--via", member.address())) {
            String token = leader.nextLine();
            assertThat(run(0, "elect e\t")).isEqualTo("x\\u000a");
            assertThat(run(0, "locks e")).isEqualTo("e\\u0009\tx\\u000a\t" + token + "\t0");
            run(9, "lock e\t --wait 0 -- true");
            run(9, "unlock e\t 0");
            leader.interrupt();
            assertThat(leader.exitCode()).isZero();
        }
        run(8, "elect e\t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock -- true x",
                "lock x --",
                "lock x true -- y",
                "lock x --ttl 0",
                "lock x --wait 0 --conflict-exit-code 256 -- true",
                "lock x --wait 0 --conflict-exit-code -1 -- true",
                "lock x --conflict-exit-code 0 -- true",
                "elect x --conflict-exit-code 0",
                "elect x -- true",
                "quota --locks l --queue a"
            })
    void ambiguousArgumentsAreUsageErrors(String line) {
        run(2, line);
    }

    @Test
    void conflictExitCodeAppliesOnlyToABusyLockAndIsSilentIfZero() throws Exception {
        try (CommandInBackground holder = new CommandInBackground("lock", "busy", "--via", member.address())) {
            holder.nextLine();
            run(75, "lock busy --wait 0 --conflict-exit-code 75 -- true");
            assertThat(cli.err()).contains("'busy' did not become free");
            assertThat(run(0, "elect busy me --wait 1ms --conflict-exit-code 0 -- false"))
                    .isEmpty();
            assertThat(cli.err()).isEmpty();
            holder.interrupt();
            assertThat(holder.exitCode()).isZero();
        }
        Path script = Files.writeString(dir.resolve("script"), "exit 9");
        run(9, "lock busy --wait 0 --conflict-exit-code 0 -- sh " + script);
    }

    @Test
    void twoRecipesCannotShareAName() {
        run(2, "start --listen 127.0.0.1:0 --map x --queue x --data " + dir);
        assertThat(cli.err()).contains("--map and --queue both name 'x'");
    }

    @Test
    void restoredMemberHasTheRecipes() throws Exception {
        String value = run(0, "counter get");
        run(0, "backup " + dir.resolve("backup"));
        try (MemberInProcess restored = MemberInProcess.run(
                "start",
                dir.resolve("data"),
                "--restore=" + dir.resolve("backup"),
                "--locks=l",
                "--queue=a",
                "--queue=b",
                "--counter=c")) {
            assertThat(run(0, "counter get --via " + restored.address())).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "host"})
    void recipeFlagsAlsoServeTheRecipesOverHttp(String command) throws Exception {
        try (MemberInProcess served =
                MemberInProcess.run(command, dir, "--locks=l", "--queue=q", "--counter=c", "--http=127.0.0.1:0")) {
            cli.variable("PANDO_VIA", served.address());
            URI base = URI.create(served.http()).resolve("/");
            String group = "";
            if (command.equals("host")) {
                run(0, "groups create g --replicas 1");
                group = " --group g";
                base = base.resolve("groups/g/");
            }

            post(base.resolve("locks/x/acquire"), "{'owner': 'ann', 'leaseMs': 600000, 'waitMs': 60000}");
            post(base.resolve("queues/q/offer"), "{'payload': 'job'}");
            post(base.resolve("counters/c/add"), "{'delta': 5}");

            assertThat(run(0, "elect x" + group)).isEqualTo("ann");
            assertThat(run(0, "queue take" + group)).endsWith("\njob");
            assertThat(run(0, "counter get" + group)).isEqualTo("5");
        }
    }

    private static void post(URI uri, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @Test
    void hostedQueuesAndLocksGetQuotas() throws Exception {
        try (MemberInProcess host = MemberInProcess.run("host", dir, "--locks=l", "--queue=q", "--map-memory=16k");
                PandoClient client = PandoClient.connect(host.address())) {
            client.groups().create(List.of("g"), 1);
            try (PandoClient group = client.group("g")) {
                ReplicatedQueue queue = ReplicatedQueue.of(group, "q");
                assertThatThrownBy(() -> IntStream.range(0, MAX_ITEMS).forEach(i -> queue.offer(new byte[1024])))
                        .isInstanceOf(QuotaExceededException.class);
            }
            cli.variable("PANDO_VIA", host.address()).variable("PANDO_LOCKS", "l");
            run(2, "queue status");
            run(2, "quota --queue q");
            assertThat(run(0, "quota --group g --queue q 1g"))
                    .doesNotStartWith("0 B")
                    .endsWith("limit 1.0 GiB");
            run(0, "queue offer --group g x");
            run(0, "quota --group g --locks l 1");
            run(10, "lock --group g x -- true");
        }
    }
}
