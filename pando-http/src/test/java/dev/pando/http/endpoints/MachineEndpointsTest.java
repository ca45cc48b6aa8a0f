package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.http.Client;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.OpenApi;
import dev.pando.http.ServedMap;
import dev.pando.http.json.Json;
import dev.pando.http.problem.Problem;
import dev.pando.http.request.Exchange;
import dev.pando.testsupport.RealClock;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Skipping, retiring, and requests for state machines that are halted, retired or pending. */
@Tag("real-clock")
@Tag("extended")
class MachineEndpointsTest {
    private static final MachineType<String, String> LEDGER =
            new MachineType<>("../<b>ö?#%", Codec.strings(), Codec.strings(), "ledger");

    private final ServedMap map = new ServedMap("settings");
    private final RaftOptions options = Raft.options()
            .ephemeral()
            .electionTimeout(RealClock.ELECTION_TIMEOUT)
            .machine(LEDGER, () -> new Fragile<>("poison"::equals, () -> "done"));
    private final HttpOptions http = HttpServer.options().map(map);

    @Test
    void aHaltIsShownAndSkippedWhileTheMapServes() {
        try (Member member = map.register(options).start(":0");
                HttpServer server = http.start(member, ":0")) {
            Client client = new Client(server);
            MachineHaltedException halt = halt(member);

            assertThat(client.send("PUT", "/map/k", "v").status()).isEqualTo(200);
            JsonNode status = client.get("/status").json();
            assertThat(OpenApi.of(client).violations("Status", status)).isEmpty();
            assertThat(status.at("/machines/details"))
                    .isEqualTo(Client.json(String.format(
                            Locale.ROOT,
                            """
                    [{"name": "../<b>ö?#%%", "kind": "ledger", "state": "halted", "haltedIndex": %1$d, "trouble": "%2$s",
                      "remedy": "skip", "skipCommand": "pando skip %1$d --via %3$s"},
                     {"name": "settings", "kind": "pando/map", "state": "running", "haltedIndex": 0, "trouble": "",
                      "remedy": "", "skipCommand": null}]
                    """,
                            halt.index(),
                            halt.getMessage(),
                            member.self().address())));
            assertProblem(client.get("/health/ready"), Problem.HALTED, false);

            assertProblem(client.postJson("/skip", "{\"index\": 1}"), Problem.NOT_DONE, false);
            assertThat(client.postJson("/skip", "{\"index\": " + halt.index() + "}")
                            .status())
                    .isEqualTo(204);
            assertThat(member.machine(LEDGER).submit("after")).isEqualTo("done");
            assertThat(client.get("/log").lines().stream().flatMap(entry -> entry.findValuesAsText("note").stream()))
                    .containsExactly("request to skip entry " + halt.index());
        }
    }

    @Test
    @Tag("slow")
    void alarmIsShownAndSettled() {
        RaftOptions plain = Raft.options().ephemeral().electionTimeout(RealClock.ELECTION_TIMEOUT);
        try (Member a = plain.machine(LEDGER, () -> new Fragile<>(command -> false, () -> "right"))
                        .start("127.0.0.1:0");
                Member b = plain.machine(LEDGER, () -> new Fragile<>(command -> false, () -> "wrong"))
                        .join("127.0.0.1:0", a.self().address());
                HttpServer server = HttpServer.options().start(a, "127.0.0.1:0")) {
            Client client = new Client(server);
            a.machine(LEDGER).submit("differs");
            awaitAlarms(client, 1);

            JsonNode status = client.get("/status").json();
            assertThat(OpenApi.of(client).violations("Status", status)).isEmpty();
            assertThat(status.at("/alarms/0/kind").asText()).isEqualTo("disputed");
            assertThat(status.at("/alarms/0/members")).hasSize(2);
            assertThat(status.at("/alarms/0/command").asText())
                    .isEqualTo(
                            "pando replace-state MEMBER --yes --via " + a.self().address());

            assertProblem(client.postJson("/replace-state", "{}"), Problem.INVALID_REQUEST, false);
            assertProblem(
                    client.postJson("/replace-state", "{\"member\": \"" + "1".repeat(32) + "\"}"),
                    Problem.NOT_DONE,
                    false);
            assertThat(client.postJson(
                                    "/replace-state",
                                    "{\"member\": \"" + b.self().id() + "\"}")
                            .status())
                    .isEqualTo(204);
            awaitAlarms(client, 0);

            a.machine(LEDGER).submit("differs again");
            awaitAlarms(client, 1);
            assertThat(client.postJson("/dismiss-alarm", "").status()).isEqualTo(204);
            awaitAlarms(client, 0);
        }
    }

    private static void awaitAlarms(Client client, int count) {
        try (Client.Stream statuses = client.follow("/status?everyMs=250", "Accept", "text/event-stream")) {
            JsonNode alarms;
            do {
                alarms = statuses.next().data().findPath("alarms");
            } while (!alarms.isArray() || alarms.size() != count);
        }
    }

    @Test
    void skipCanBeForced() {
        try (Member member = map.register(options).start("127.0.0.1:0");
                HttpServer server = http.start(member, "127.0.0.1:0")) {
            Client client = new Client(server);
            String body = "{\"index\": " + halt(member).index() + ", \"force\": ";

            assertProblem(client.postJson("/skip", body + "1}"), Problem.INVALID_REQUEST, false);
            assertThat(client.postJson("/skip", body + "true}").status()).isEqualTo(204);
        }
    }

    @Test
    void failingDeadlineIsPostponedAndNotSkipped() {
        try (Member member = Raft.options()
                        .ephemeral()
                        .machine(LEDGER, BrokenAlarm::new)
                        .start("127.0.0.1:0");
                HttpServer server = HttpServer.options().start(member, "127.0.0.1:0")) {
            Client client = new Client(server);
            member.machine(LEDGER).submit("set");
            String index = "{\"index\": " + halt(member).index();

            assertThat(client.get("/status")
                            .json()
                            .at("/machines/details/0/skipCommand")
                            .isNull())
                    .isTrue();
            assertProblem(client.postJson("/skip", index + "}"), Problem.NOT_DONE, false);
            assertProblem(
                    client.postJson("/postponement", index + ", \"delayMs\": 0}"), Problem.INVALID_REQUEST, false);
            assertThat(client.postJson("/postponement", index + ", \"delayMs\": 3600000}")
                            .status())
                    .isEqualTo(204);
            assertThat(member.machine(LEDGER).submit("after")).isEqualTo("after");
        }
    }

    @Test
    void aHaltedMapFailsOnlyItsOwnRoutes() {
        MachineType<?, ?> type = map.register(Raft.options()).machines().get(0).type();
        try (Member member = withFailing(type).start(":0");
                HttpServer server = http.start(member, ":0")) {
            Client client = new Client(server);

            assertProblem(client.send("PUT", "/map/k", "v"), Problem.HALTED, true);
            assertProblem(client.get("/map/k"), Problem.HALTED, false);
            assertProblem(client.get("/health/ready"), Problem.HALTED, false);
            assertThat(List.of("/status", "/members", "/log", "/events", "/health/live"))
                    .allMatch(path -> client.get(path).status() == 200);
            assertThat(client.send("POST", "/sessions", "").status()).isEqualTo(200);
        }
    }

    @Test
    void aRetiredMapRejectsRequestsDefinitely() {
        try (Member member = map.register(options).start(":0");
                HttpServer server = http.start(member, ":0")) {
            Client client = new Client(server);
            assertThat(client.send("PUT", "/map/k", "v").status()).isEqualTo(200);

            assertThat(retire(client, "settings").status()).isEqualTo(204);

            assertProblem(client.send("PUT", "/map/k", "v"), Problem.NOT_DONE, false);
            String key =
                    client.send("POST", "/sessions", "").json().get("session").asText() + "/1";
            assertProblem(client.send("PUT", "/map/k", "v", "Idempotency-Key", key), Problem.NOT_DONE, false);
            assertProblem(client.get("/map/k"), Problem.NOT_DONE, false);
            try (Client.Stream watch = client.follow("/map")) {
                assertThat(watch.status()).isEqualTo(409);
            }
            assertProblem(retire(client, "other"), Problem.NOT_DONE, false);
            assertThat(retire(client, LEDGER.name()).status()).isEqualTo(204);
        }
    }

    @Test
    void retiringTheMapEndsItsWatches() {
        try (Member member = map.register(options).start(":0");
                HttpServer server = http.start(member, ":0")) {
            Client client = new Client(server);
            client.send("PUT", "/map/k", "v");
            try (Client.Stream key = client.follow("/map/k");
                    Client.Stream prefix = client.follow("/map")) {
                key.next();
                retire(client, "settings");
                assertThat(List.of(key.next(), prefix.next()))
                        .extracting(event ->
                                event.type() + " " + event.data().path("type").asText())
                        .containsOnly("problem /problems/not-done");
            }
        }
    }

    @Test
    void aHaltOfTheMapEndsItsWatches() {
        MachineType<?, ?> type = map.register(Raft.options()).machines().get(0).type();
        try (Member member = withFailingCommands(type).start(":0");
                HttpServer server = http.start(member, ":0");
                Client.Stream watch = new Client(server).follow("/map")) {
            new Client(server).send("PUT", "/map/k", "v");
            assertThat(watch.next().data().path("type").asText()).isEqualTo(Problem.HALTED.type());
        }
    }

    @Test
    void aPendingMapRejectsWritesDefinitely() {
        try (Member seed = options.start(":0");
                Member member =
                        map.register(options).join(":0", List.of(seed.self().address()));
                HttpServer server = http.start(member, ":0")) {
            assertProblem(new Client(server).send("PUT", "/map/k", "v"), Problem.NOT_DONE, false);
            assertProblem(new Client(server).get("/map/k"), Problem.NO_VALUE, false);
        }
    }

    @Test
    void aRawAppendIsRejectedDefinitely() {
        try (Member member = options.start(":0");
                HttpServer server = HttpServer.start(member, ":0")) {
            Client client = new Client(server);
            String payload = "{\"payload\": \"x\"}";
            String key =
                    client.send("POST", "/sessions", "").json().get("session").asText() + "/1";

            assertProblem(client.postJson("/log", payload), Problem.NOT_SERVED, false);
            assertProblem(client.post("/log", Exchange.LINES, payload), Problem.NOT_SERVED, false);
            assertProblem(client.postJson("/log", payload, "Idempotency-Key", key), Problem.NOT_SERVED, false);
        }
    }

    @Test
    void badInputFailsOnlyItsRequest() {
        try (Member member = map.register(options.maxEntryBytes(1_024)).start(":0");
                HttpServer server = http.start(member, ":0")) {
            Client client = new Client(server);
            String oversized = "/map/" + "k".repeat(2_000);

            assertProblem(client.send("PUT", oversized, "v"), Problem.TOO_LARGE, false);
            assertThat(client.get(oversized).status()).isIn(404, 413);
            assertProblem(client.send("PUT", "/map/%ED%A0%80", "v"), Problem.INVALID_REQUEST, false);
            for (String body : List.of("{}", "{\"index\": 0}", "{\"index\": \"x\"}", "{\"index\": 1.5}")) {
                assertProblem(client.postJson("/skip", body), Problem.INVALID_REQUEST, false);
            }
            assertProblem(client.postJson("/retirement", "{\"machine\": 7}"), Problem.INVALID_REQUEST, false);
            assertProblem(retire(client, ""), Problem.INVALID_REQUEST, false);
            assertProblem(retire(client, "x".repeat(101)), Problem.INVALID_REQUEST, false);
            assertThat(client.send("PUT", "/map/k", "v").status()).isEqualTo(200);
        }
    }

    @Test
    void skippingAndRetiringNeedTheToken() {
        try (Member member = options.start(":0");
                HttpServer server =
                        HttpServer.options().token("0123456789abcdef").start(member, ":0")) {
            assertProblem(new Client(server).postJson("/skip", "{\"index\": 1}"), Problem.TOKEN_NEEDED, false);
            assertProblem(retire(new Client(server), LEDGER.name()), Problem.TOKEN_NEEDED, false);
        }
    }

    private <C, R> RaftOptions withFailing(MachineType<C, R> type) {
        return options.machine(
                type,
                () -> new Fragile<C, R>(command -> true, () -> {
                    throw new IllegalStateException("no result");
                }));
    }

    /** Responds to each query like an empty map. */
    private <C, R> RaftOptions withFailingCommands(MachineType<C, R> type) {
        return options.machine(
                type,
                () -> new Fragile<C, R>(command -> true, () -> type.results().decode(new byte[3])));
    }

    private static Client.Response retire(Client client, String name) {
        return client.postJson("/retirement", Json.object().put("machine", name).toString());
    }

    private static MachineHaltedException halt(Member member) {
        return catchThrowableOfType(
                MachineHaltedException.class, () -> member.machine(LEDGER).submit("poison"));
    }

    private static void assertProblem(Client.Response response, Problem problem, boolean mayHaveTakenEffect) {
        assertThat(List.of(
                        response.status(),
                        response.json().path("type").asText(),
                        response.json().path("mayHaveTakenEffect").asBoolean()))
                .as(response.text())
                .isEqualTo(List.of(problem.status(), problem.type(), mayHaveTakenEffect));
    }

    /** Fails on the commands that match, and returns a fixed result for the others. */
    private record Fragile<C, R>(Predicate<C> isPoison, Supplier<R> result) implements StateMachine<C, R> {
        @Override
        public R apply(CommandContext context, C command) {
            if (isPoison.test(command)) {
                throw new IllegalStateException("poisoned");
            }
            return result.get();
        }

        @Override
        public R query(C query) {
            return result.get();
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    /** Has a deadline from its first command on, and cannot handle it. */
    private static final class BrokenAlarm implements StateMachine<String, String> {
        private boolean isSet;

        @Override
        public String apply(CommandContext context, String command) {
            isSet = true;
            return command;
        }

        @Override
        public long nextDeadlineMs() {
            return isSet ? 0 : NO_DEADLINE;
        }

        @Override
        public void onDeadline(CommandContext context) {
            throw new IllegalStateException("a bug");
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {
            isSet = true;
        }
    }
}
