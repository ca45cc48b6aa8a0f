package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Host;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.request.DecodedBodies;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.Tables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls a {@link Bank} over HTTP. The JSON in this class has single quotes in place of double ones. */
@Tag("real-clock")
final class ServiceRoutesTest {
    private static final Service BANK = Bank.named("bank");
    private static final String FIVE_FOR_ANN = "{'account': 'ann', 'amount': 5}";
    private static final String OF_ANN = "{'account': 'ann'}";

    private final Member member =
            Bank.handlersOf(BANK).register(Raft.options()).ephemeral().start(":0");
    private final HttpServer server = HttpServer.start(member, ":0", BANK);
    private final Client client = new Client(server);

    @AfterEach
    void close() {
        server.close();
        member.close();
    }

    private Client.Response post(String path, String body, String... headers) {
        return client.postJson("/services/bank/" + path, body.replace('\'', '"'), headers);
    }

    private static JsonNode json(String text) {
        return Client.json(text.replace('\'', '"'));
    }

    @Test
    void commandsAndQueriesReturnTheirResults() {
        assertThat(post("commands/deposit", FIVE_FOR_ANN).text()).isEqualTo("5");
        assertThat(post("queries/balance?consistency=lease", OF_ANN).text()).isEqualTo("5");
        assertThat(post("commands/close", OF_ANN).status()).isEqualTo(204);
        assertThat(post("queries/balance", OF_ANN).text()).isEqualTo("0");
    }

    record Remind(String who) implements Command<Void> {}

    @Test
    void statusSaysWhyAReleaseThatLacksAScheduledCommandIsNotReady(@TempDir Path data) {
        Service reminders = Service.named("reminders").command("remind", Remind.class);
        RaftOptions first = reminders
                .transactional(Tables.onHeap())
                .onVoidCommand(Remind.class, (tx, it) -> tx.schedule(it.who(), Instant.MAX, it))
                .register(Raft.options());
        try (Member other = first.dataDir(data).start(":0")) {
            reminders.of(other).submit(new Remind("ann"));
        }

        Service renamed = Service.named("reminders").command("nudge", Remind.class);
        RaftOptions second = renamed.transactional(Tables.onHeap())
                .onVoidCommand(Remind.class, (tx, it) -> {})
                .register(Raft.options());
        try (Member other = second.dataDir(data).resume(":0");
                HttpServer served = HttpServer.start(other, ":0", renamed)) {
            Client admin = new Client(served);
            renamed.of(other).submit(new Remind("bo"));
            renamed.of(other).submit(new Remind("cy")); // follows the check of the waiting work

            assertThat(admin.get("/status").json().path("notReady").asText()).contains("--command remind");
        }
    }

    @Test
    void agendaIsListedRetriedAndDropped() {
        Service reminders = Service.named("reminders").command("remind", Remind.class);
        RaftOptions options = reminders
                .transactional(Tables.onHeap())
                .onVoidCommand(
                        Remind.class, (tx, it) -> tx.schedule(it.who(), Instant.parse("2999-01-01T00:00:00Z"), it))
                .register(Raft.options());
        try (Member other = options.ephemeral().start(":0");
                HttpServer served = HttpServer.start(other, ":0", reminders)) {
            Client admin = new Client(served);
            String agenda = "/services/reminders/agenda";
            reminders.of(other).submit(new Remind("ann"));
            reminders.of(other).submit(new Remind("bo"));

            JsonNode first = admin.get(agenda + "?limit=1").json();
            JsonNode second =
                    admin.get(agenda + "?after=" + first.path("next").asText()).json();

            assertThat(first.path("items"))
                    .isEqualTo(json("[{'key': 'timer/ann', 'name': 'remind', 'time': '2999-01-01T00:00:00Z',"
                            + " 'content': {'who': 'ann'}}]"));
            assertThat(second.path("items").findValuesAsText("key")).containsExactly("timer/bo");
            assertThat(OpenApi.of(admin).violations("AgendaPage", second)).isEmpty();
            assertThat(admin.get(agenda + "?after=x").status()).isEqualTo(400);
            assertThat(admin.postJson(agenda + "/retry", "{}").status()).isEqualTo(204);
            assertThat(Stream.of("timer/ann", "timer/ann", "ann")
                            .map(key -> admin.postJson(agenda + "/drop", "{\"key\": \"" + key + "\"}"))
                            .map(Client.Response::status))
                    .containsExactly(204, 404, 400);
        }
    }

    @Test
    void numbersKeepEveryDigit() {
        String price = "12345678901234567890.10";
        String echo = "{'lines':[{'price':" + price + ",'count':1}],'colour':'RED'}";

        assertThat(post("queries/echo", echo).text()).contains(price);
        assertThat(post("commands/deposit", "{'account':'ann','amount':9007199254740993}")
                        .text())
                .isEqualTo("9007199254740993");
    }

    @Test
    void requestKeyIsAnyTextAndIsSharedWithJavaCallers() {
        assertThat(post("commands/deposit", FIVE_FOR_ANN, "Idempotency-Key", "pay/1 of 2")
                        .text())
                .isEqualTo("5");
        assertThat(post("commands/deposit", "{'amount':5,'account':'ann'}", "Idempotency-Key", "\"pay/1 of 2\"")
                        .text())
                .isEqualTo("5");
        assertThat(BANK.of(member).withKey("pay/1 of 2").submit(new Bank.Deposit("ann", 5)))
                .isEqualTo(5);

        Client.Response other = post("commands/withdraw", FIVE_FOR_ANN, "Idempotency-Key", "pay/1 of 2");

        assertThat(other.status()).isEqualTo(422);
        assertThat(post("commands/deposit", FIVE_FOR_ANN, "Idempotency-Key", "k".repeat(300))
                        .status())
                .isEqualTo(400);
        assertThat(post("queries/balance", OF_ANN).text()).isEqualTo("5");
    }

    @Test
    void keyOutsideAsciiIsTheSameInUtf8InLatin1AndInJava() throws IOException {
        BANK.of(member).withKey("zoë").submit(new Bank.Deposit("ann", 5));
        String body = json(FIVE_FOR_ANN).toString();
        String request = "POST /services/bank/commands/deposit HTTP/1.0\r\nContent-Type: application/json\r\n"
                + "Idempotency-Key: zoë\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;

        for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1)) {
            try (Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), server.uri().getPort())) {
                socket.getOutputStream().write(request.getBytes(encoding));

                assertThat(new String(socket.getInputStream().readAllBytes(), encoding))
                        .endsWith("\r\n\r\n5");
            }
        }
    }

    @Test
    void declaredErrorHasItsNameAndFields() {
        post("commands/deposit", "{'account': 'ann', 'amount': 3}");

        JsonNode problem = post("commands/withdraw", FIVE_FOR_ANN).json();

        assertThat(problem).isEqualTo(json("""
                {'type': '/problems/declared-error', 'title': 'The service reported an error', 'status': 409,
                 'detail': 'The account has too little.',
                 'whatToDo': '`error` has its declared name, and `fields` has its values.',
                 'mayHaveTakenEffect': false, 'error': 'overdrawn', 'fields': {'available': 3}}"""));
        assertThat(OpenApi.of(client).violations("BankProblem", problem)).isEmpty();
    }

    @Test
    void faultyHandlerNamesItsExceptionWithoutAStackTrace() {
        for (Client.Response response : List.of(
                post("commands/deposit", "{'account': 'bug', 'amount': 1}"),
                post("queries/balance", "{'account': 'bug'}"))) {
            JsonNode problem = response.json();

            assertThat(problem.path("type").asText()).as(response.text()).isEqualTo("/problems/handler-failed");
            assertThat(problem.path("mayHaveTakenEffect").asBoolean()).isFalse();
            assertThat(problem.path("detail").asText())
                    .contains("ArithmeticException")
                    .doesNotContain("\n", "\tat ");
        }
        assertThat(post("queries/balance", "{'account': 'number'}").status()).isEqualTo(500);
        JsonNode deposits = client.get("/services").json().at("/services/0/requests/0");
        assertThat(deposits.path("failures").asLong()).isOne();
        assertThat(deposits.path("lastFailure").asText()).contains("ArithmeticException", "(in Bank, line ");
    }

    private void assertRejected(String path, String body, String field, String detail) {
        Client.Response response = post(path, body);

        assertThat(response.status()).as(body).isEqualTo(400);
        assertThat(response.json().path("field").asText()).as(response.text()).isEqualTo(field);
        assertThat(response.json().path("detail").asText()).contains(detail).doesNotContain("dev.pando", "jackson");
    }

    @Test
    void absurdExponentNamesItsField() {
        String echo = "{'lines':[{'price':1e99999999,'count':1}],'colour':'RED'}";

        assertRejected("queries/echo", echo, "lines[0].price", "exponent");
        assertThat(post("queries/echo", echo.replace("99999999", "5000")).text())
                .contains("1E+5000");
    }

    @Test
    void bodyCountsAsItsDecodedObjects() {
        String echo = "{'lines':[" + "{'price':1,'count':1},".repeat(2_000) + "{'price':1,'count':1}],'colour':'RED'}";
        long quarter = HeapLimit.HTTP_DECODED_BODIES.bytes() / 4;
        CompletableFuture<Void> otherCalls = new CompletableFuture<>();
        try {
            for (long bytes : List.of(3 * quarter, quarter - 3L * echo.length())) {
                assertThat(DecodedBodies.PROCESS.during(bytes, () -> otherCalls))
                        .isNotDone();
            }

            assertThat(post("queries/echo", echo).status()).isEqualTo(503);
            assertThat(post("commands/deposit", FIVE_FOR_ANN).status()).isEqualTo(200);
        } finally {
            otherCalls.complete(null);
        }
        assertThat(post("queries/echo", echo).status()).isEqualTo(200);
    }

    @Test
    void badJsonNamesTheFieldAndAppendsNothing() {
        long lastIndex = member.status().lastIndex();

        assertRejected("commands/deposit", "{'account': 'ann'}", "amount", "amount");
        assertRejected("commands/deposit", "{'amount': 1}", "account", "account");
        assertRejected("commands/deposit", "{'account': null, 'amount': 1}", "account", "account");
        assertRejected("commands/deposit", "{'account': 'ann', 'amount': 1.5}", "amount", "integer");
        assertRejected("commands/deposit", "{'account': 'ann', 'amount': 1, 'amuont': 1}", "amuont", "amuont");
        assertRejected("commands/deposit", "{'account': 'ann', 'amount': 0}", "", "must be positive");
        assertRejected(
                "queries/echo",
                "{'lines': [{'price': 1, 'count': 'x'}], 'colour': 'RED'}",
                "lines[0].count",
                "integer");
        assertRejected("queries/echo", "{'lines': [], 'colour': 'BLUE'}", "colour", "GREEN");
        for (String time : List.of("'2030-12-31 09:00'", "1700000000")) {
            assertRejected(
                    "queries/echo", "{'lines': [], 'colour': 'RED', 'at': " + time + "}", "at", "2030-12-31T23:59:00Z");
        }
        for (String body : List.of("", "null", "[]", "{", FIVE_FOR_ANN + "{}", "{'amount': 1, 'amount': 2}")) {
            assertThat(post("commands/deposit", body).status()).as(body).isEqualTo(400);
        }

        assertThat(member.status().lastIndex()).isEqualTo(lastIndex);
    }

    @Test
    void unknownNameListsTheKnownOnes() {
        assertThat(post("commands/balance", OF_ANN).json().path("detail").asText())
                .contains("/services/bank/commands/deposit", "/services/bank/queries/balance");
        assertThat(client.postJson("/services/bnak/queries/balance", "{}").text())
                .contains("The services are: bank.");
        assertThat(client.get("/services/bank/queries/balance").header("Allow")).isEqualTo("POST");
    }

    @Test
    void limitsOfTheOtherRoutesApply() {
        String path = "/services/bank/commands/deposit";
        String body = json(FIVE_FOR_ANN).toString();

        assertThat(client.post(path, "text/plain", body).status()).isEqualTo(415);
        assertThat(client.postJson(path, body, "Origin", "https://other.example")
                        .status())
                .isEqualTo(403);
        assertThat(client.postJson(path, " ".repeat(3 << 20) + body).status()).isEqualTo(413);
        assertThat(post("queries/balance", OF_ANN).text()).isEqualTo("0");
    }

    @Test
    void queryWaitsUntilItsResultDiffersFromTheCallersTag() {
        String tag = post("queries/balance", OF_ANN).header("ETag").replace("\"", "");
        String waiting = "queries/balance?changedFrom=" + tag;
        assertThat(post(waiting + "&waitMs=1", OF_ANN).text()).isEqualTo("0");

        CompletableFuture<Client.Response> changed =
                CompletableFuture.supplyAsync(() -> post(waiting + "&waitMs=600000", OF_ANN));
        while (server.followers() == 0 && !changed.isDone()) {
            Thread.onSpinWait();
        }
        post("commands/deposit", FIVE_FOR_ANN);

        assertThat(changed.join().text()).isEqualTo("5");
        assertThat(post(waiting, OF_ANN).text()).isEqualTo("5");
    }

    @Test
    void administratorPagesThroughATable() {
        for (String account : List.of("ann", "bob", "<b>cy</b>")) {
            BANK.of(member).submit(new Bank.Deposit(account, account.length()));
        }

        JsonNode first = post("rows", "{'table': 'balances', 'limit': 2}").json();
        JsonNode second = post("rows", "{'table': 'balances', 'after': " + first.path("next") + "}")
                .json();

        assertThat(client.get("/services/bank/tables").json().path("rows").toString())
                .contains("balances");
        assertThat(first.path("rows")).isEqualTo(json("[['<b>cy</b>', 9], ['ann', 3]]"));
        assertThat(second.path("rows")).isEqualTo(json("[['bob', 3]]"));
        assertThat(second.path("more").asBoolean()).isFalse();
        assertThat(OpenApi.of(client).violations("RowPage", first)).isEmpty();
        assertThat(post("rows", "{'table': 'balance'}").text()).contains("invalid-request", "balances");
        assertThat(post("rows", "{'table': 'balances', 'limit': 1001}").status())
                .isEqualTo(400);
        assertThat(post("sql", "{'sql': 'select 1'}").status()).isEqualTo(400);
    }

    @Test
    void offsetAndWholeValuesAreChecked() {
        assertThat(post("rows", "{'table': 'balances', 'wholeValues': true}").json())
                .isEqualTo(json("{'columns': ['key', 'value'], 'rows': [], 'more': false, 'next': null}"));
        assertThat(post("rows", "{'table': 'balances', 'wholeValues': 1}").text())
                .contains("'wholeValues' must be true or false.");
        assertThat(post("sql", "{'sql': 'select 1', 'offset': -1}").text()).contains("'offset' must be");
    }

    @Test
    void documentDescribesEachRequestFromItsRecords() {
        OpenApi api = OpenApi.of(client);
        JsonNode echo = json("{'lines': [{'price': 1.5, 'count': 1}], 'at': '2027-01-01T00:00:00Z', 'colour': 'RED'}");
        JsonNode deposit = api.document().at("/paths/~1services~1bank~1commands~1deposit/post");

        assertThat(deposit.path("operationId").asText()).isEqualTo("bankDeposit");
        assertThat(api.violations("BankDeposit", json(FIVE_FOR_ANN))).isEmpty();
        assertThat(api.violations("BankDeposit", json(OF_ANN))).hasSize(1);
        assertThat(api.violations(
                        "BankEcho", post("queries/echo", echo.toString()).json()))
                .isEmpty();
        assertThat(api.violations("ServiceList", client.get("/services").json()))
                .isEmpty();
        assertThat(api.document().findValuesAsText("operationId")).doesNotHaveDuplicates();
    }

    @Test
    void readTokenRunsQueriesButNoCommandAndNoScan() {
        String token = "read-0123456789abcdef";
        String[] asReader = {"Authorization", "Bearer " + token};
        try (HttpServer guarded =
                HttpServer.options().readToken(token).services(BANK).start(member, ":0")) {
            Client reader = new Client(guarded);
            String body = json(OF_ANN).toString();

            assertThat(reader.postJson("/services/bank/queries/balance", body, asReader)
                            .text())
                    .isEqualTo("0");
            assertThat(List.of("commands/deposit", "rows", "sql"))
                    .map(path -> reader.postJson("/services/bank/" + path, body, asReader)
                            .status())
                    .containsOnly(403);
        }
    }

    @Test
    void serviceIsExposedOnlyOnRequest() {
        try (HttpServer plain = HttpServer.start(member, ":0")) {
            Client other = new Client(plain);

            assertThat(other.postJson("/services/bank/queries/balance", "{}").status())
                    .isEqualTo(404);
            assertThat(other.get("/services/bank/tables").status()).isEqualTo(404);
            assertThat(other.get("/openapi.json").text()).doesNotContain("bank");
        }
        assertThatThrownBy(() -> HttpServer.start(member, ":0", Bank.named("other")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("other");
    }

    @Test
    void hostServesTheServiceForTheGroupsThatHaveIt() {
        try (Host host = Raft.options()
                        .ephemeral()
                        .host(
                                ":0",
                                group -> group.equals("a")
                                        ? Bank.handlersOf(BANK).register(Raft.options())
                                        : Raft.options());
                HttpServer ofHost = HttpServer.options().services(BANK).start(host, ":0")) {
            host.start("a");
            host.start("b");
            Client other = new Client(ofHost);
            String body = json(FIVE_FOR_ANN).toString();

            assertThat(other.postJson("/groups/a/services/bank/commands/deposit", body)
                            .text())
                    .isEqualTo("5");
            assertThat(other.postJson("/groups/b/services/bank/commands/deposit", body)
                            .status())
                    .isEqualTo(404);
            assertThat(other.get("/openapi.json").text()).contains("/groups/{group}/services/bank/commands/deposit");
        }
    }
}
