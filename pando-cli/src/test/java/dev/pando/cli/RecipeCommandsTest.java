package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.CONFLICT;
import static dev.pando.cli.ExpectedExitCodes.FAILED;
import static dev.pando.cli.ExpectedExitCodes.NOT_FOUND;
import static dev.pando.cli.ExpectedExitCodes.OK;
import static dev.pando.cli.ExpectedExitCodes.QUOTA_EXCEEDED;
import static dev.pando.cli.ExpectedExitCodes.USAGE;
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

/**
 * Runs the commands for the built-in state machines (recipes) against a real member, which has the lock table "l", the
 * queues "a" and "b", and the counter "c".
 */
@Tag("slow")
@Tag("real-clock")
final class RecipeCommandsTest {
    /** Another thread sets the default quota. Offering this many items takes far longer than that thread can stall. */
    private static final int MAX_ITEMS = 300_000;

    private static final byte ESCAPE = 27;
    private static final byte NOT_UTF8 = (byte) 0xff;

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

    /** Runs a command, checks its exit code, and returns its output. */
    private String run(int exitCode, String line) {
        assertThat(cli.run(line.split(" "))).as(cli.err()).isEqualTo(exitCode);
        return cli.out().strip();
    }

    @Test
    void itemBecomesADeadLetterAndIsRequeued() {
        cli.variable("PANDO_QUEUE", "a").in(new byte[] {'x', '\n', ESCAPE, NOT_UTF8});
        run(OK, "queue limit 1");
        String id = run(OK, "queue offer");
        String token = run(OK, "queue take --raw").lines().findFirst().orElseThrow();
        assertThat(cli.outBytes()).endsWith('\n', 'x', '\n', ESCAPE, NOT_UTF8);
        run(NOT_FOUND, "queue take --wait 1ms");
        run(OK, "queue renew " + token);

        // The only allowed delivery ends without success, so the item is set aside as a dead letter.
        run(OK, "queue give-back " + token);
        assertThat(run(CONFLICT, "queue done --json " + token)).isEqualTo("{\"done\":false}");
        run(CONFLICT, "queue done " + id);
        assertThat(cli.err()).contains("lease has ended", "not the item's id");
        assertThat(run(OK, "queue status"))
                .isEqualTo("0 ready, 0 taken, 0 delayed, 1 dead letter(s), delivery limit 1");
        assertThat(run(OK, "queue dead-letters")).isEqualTo(id + "\t1\tx\\u000a\\u001b\\xff");

        // Once requeued, the item is no dead letter, and can be taken again.
        run(OK, "queue requeue " + id);
        run(NOT_FOUND, "queue discard " + id);
        String retaken = run(OK, "queue take --json");
        run(OK, "queue done " + Json.parse(retaken).get("token"));
        run(NOT_FOUND, "queue take");
    }

    @Test
    void ambiguousQueueNeedsTheFlagAndValuesStayVerbatim() {
        run(USAGE, "queue status");
        assertThat(cli.err()).contains("give --queue with 'a' or 'b'");
        cli.variable("PANDO_QUEUE", "a,b");
        run(USAGE, "queue status");
        run(FAILED, "queue status --queue c");
        run(OK, "queue offer --queue b -- @@x");
        assertThat(run(OK, "queue take --queue b")).endsWith("\n@@x");
    }

    @Test
    void counterAddsAndSetsConditionally() {
        assertThat(run(OK, "counter add")).isEqualTo("1");
        assertThat(run(OK, "counter add -5 --json")).isEqualTo("{\"value\":-4}");
        run(CONFLICT, "counter set 7 --if-value 0");
        run(OK, "counter set 7 --if-value -4");
        run(FAILED, "counter add " + Long.MAX_VALUE);
        assertThat(run(OK, "counter get")).isEqualTo("7");
    }

    @Test
    void candidateHoldsTheLockUntilInterrupted() throws Exception {
        // The names of the election and the candidate contain control characters, which the output must escape.
        try (CommandInBackground leader = new CommandInBackground("elect", "e\t", "x\n", "--via", member.address())) {
            String token = leader.nextLine();
            assertThat(run(OK, "elect e\t")).isEqualTo("x\\u000a");
            assertThat(run(OK, "locks e")).isEqualTo("e\\u0009\tx\\u000a\t" + token + "\t0");
            run(CONFLICT, "lock e\t --wait 0 -- true");
            run(CONFLICT, "unlock e\t 0");
            leader.interrupt();
            assertThat(leader.exitCode()).isZero();
        }
        run(NOT_FOUND, "elect e\t");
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
        run(USAGE, line);
    }

    @Test
    void conflictExitCodeAppliesOnlyToABusyLockAndIsSilentIfZero() throws Exception {
        try (CommandInBackground holder = new CommandInBackground("lock", "busy", "--via", member.address())) {
            holder.nextLine();
            run(75, "lock busy --wait 0 --conflict-exit-code 75 -- true");
            assertThat(cli.err()).contains("'busy' did not become free");
            assertThat(run(OK, "elect busy me --wait 1ms --conflict-exit-code 0 -- false"))
                    .isEmpty();
            assertThat(cli.err()).isEmpty();
            holder.interrupt();
            assertThat(holder.exitCode()).isZero();
        }

        // The lock is free now, so the command's own exit code is kept, although it equals that of a conflict.
        Path script = Files.writeString(dir.resolve("script"), "exit 9");
        run(CONFLICT, "lock busy --wait 0 --conflict-exit-code 0 -- sh " + script);
    }

    @Test
    void twoRecipesCannotShareAName() {
        run(USAGE, "start --listen 127.0.0.1:0 --map x --queue x --data " + dir);
        assertThat(cli.err()).contains("--map and --queue both name 'x'");
    }

    @Test
    void restoredMemberHasTheRecipes() throws Exception {
        String value = run(OK, "counter get");
        run(OK, "backup " + dir.resolve("backup"));
        try (MemberInProcess restored = MemberInProcess.run(
                "start",
                dir.resolve("data"),
                "--restore=" + dir.resolve("backup"),
                "--locks=l",
                "--queue=a",
                "--queue=b",
                "--counter=c")) {
            assertThat(run(OK, "counter get --via " + restored.address())).isEqualTo(value);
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
                run(OK, "groups create g --replicas 1");
                group = " --group g";
                base = base.resolve("groups/g/");
            }

            post(base.resolve("locks/x/acquire"), "{'owner': 'ann', 'leaseMs': 600000, 'waitMs': 60000}");
            post(base.resolve("queues/q/offer"), "{'payload': 'job'}");
            post(base.resolve("counters/c/add"), "{'delta': 5}");

            assertThat(run(OK, "elect x" + group)).isEqualTo("ann");
            assertThat(run(OK, "queue take" + group)).endsWith("\njob");
            assertThat(run(OK, "counter get" + group)).isEqualTo("5");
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
            run(USAGE, "queue status");
            run(USAGE, "quota --queue q");
            assertThat(run(OK, "quota --group g --queue q 1g"))
                    .doesNotStartWith("0 B")
                    .endsWith("limit 1.0 GiB");
            run(OK, "queue offer --group g x");
            run(OK, "quota --group g --locks l 1");
            run(QUOTA_EXCEEDED, "lock --group g x -- true");
        }
    }
}
