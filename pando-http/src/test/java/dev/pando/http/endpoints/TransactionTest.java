package dev.pando.http.endpoints;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.Client;
import dev.pando.http.DurableServer;
import dev.pando.http.OpenApi;
import dev.pando.http.ServedCluster;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code POST /transaction}. The bodies here have single quotes in place of double quotes. */
@Tag("real-clock")
@Tag("extended")
class TransactionTest {
    private static final String KEY = "Idempotency-Key";

    private static ServedCluster cluster;
    private static Client one;
    private static Client other;

    @BeforeAll
    static void start() {
        cluster = new ServedCluster(2, true);
        one = cluster.client(0);
        other = cluster.client(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static JsonNode json(String text) {
        return Client.json(text.replace('\'', '"'));
    }

    private static Client.Response commit(Client client, String body, String... headers) {
        return client.postJson("/transaction", body.replace('\'', '"'), headers);
    }

    private static String outcome(Client.Response response) {
        return (response.status() + " " + response.json().path("type").asText() + " "
                        + response.json().path("key").asText())
                .strip();
    }

    private static String openSession(Client client) {
        return client.send("POST", "/sessions", "").json().get("session").asText();
    }

    @Test
    void allChangesAreAppliedAtOneVersion() {
        JsonNode before = one.send("PUT", "/map/a/old", "ö").json().get("version");
        String body = """
                {'put': [{'key': 'a/text', 'value': 'ö'}, {'valueBase64': '/wA=', 'key': 'a/bytes'},
                         {'key': 'expiring', 'value': '', 'ttlMs': 3600000}],
                 'delete': ['a/old', 'a/absent'],
                 'if': [{'key': 'a/old', 'version': %s}, {'key': 'a/old', 'exists': true},
                        {'key': 'a/old', 'value': 'ö'}, {'key': 'a/old', 'valueBase64': 'w7Y='},
                        {'key': 'a/text', 'exists': false}, {'key': 'a/text', 'version': 0}]}""".formatted(before);

        JsonNode version = commit(other, body).json().get("version");

        assertThat(one.get("/keys?prefix=a/").json().get("entries")).isEqualTo(json("""
                [{'key': 'a/bytes', 'version': %s, 'valueBase64': '/wA='},
                 {'key': 'a/text', 'version': %s, 'value': 'ö'}]""".formatted(version, version)));
        assertThat(one.get("/keys?prefix=expiring")
                        .json()
                        .at("/entries/0/expiresAtMs")
                        .asLong())
                .isGreaterThanOrEqualTo(3_600_000);
        assertThat(OpenApi.of(one).violations("Transaction", json(body))).isEmpty();
    }

    @Test
    void aFailedConditionChangesNothingAndNamesItsKey() {
        one.send("PUT", "/map/b/set", "1");
        JsonNode before = one.get("/keys?prefix=b/").json();
        String body = "{'if': [{'key': 'b/x', 'exists': false}, %s], 'put': [{'key': 'b/x', 'value': ''}],"
                + " 'delete': ['b/set']}";

        assertThat(List.of("'version': 1", "'version': 0", "'exists': false", "'value': '2'", "'valueBase64': ''"))
                .extracting(test -> outcome(commit(other, body.formatted("{'key': 'b/set', " + test + "}"))))
                .containsOnly("412 /problems/condition-failed b/set");
        assertThat(List.of("'exists': true", "'value': ''"))
                .extracting(test -> outcome(commit(other, body.formatted("{'key': 'b/unset', " + test + "}"))))
                .containsOnly("412 /problems/condition-failed b/unset");
        assertThat(one.get("/keys?prefix=b/").json()).isEqualTo(before);
    }

    @Test
    void aMalformedBodyIsRejectedWithItsPlaceAndChangesNothing() {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("'iff': []", "'/iff' in the transaction is an unknown field; allowed fields: if, put, delete.");
        details.put("'if': [{'key': 'k', 'verison': 1}]", "'/if/0/verison' in the transaction is an unknown field");
        details.put("'if': [{'key': 'k', 'version': 1}], 'if': []", "Duplicate field 'if'");
        details.put("'if': [{'key': 'k', 'version': 1, 'version': 0}]", "Duplicate field 'version'");
        details.put("'if': null", "'/if' in the transaction must be an array.");
        details.put("'if': {'key': 'k', 'version': 1}", "'/if' in the transaction must be an array.");
        details.put("'if': [null]", "'/if/0' in the transaction must be an object.");
        details.put("'if': [{'key': 'k'}]", "'/if/0' in the transaction must have 'key' and exactly one of");
        details.put("'if': [{'version': 0}]", "must have 'key' and exactly one of");
        details.put("'if': [{'key': 'k', 'version': 0, 'exists': true}]", "must have 'key' and exactly one of");
        details.put("'if': [{'key': 'k', 'version': null}]", "'/if/0/version' in the transaction must be an integer");
        details.put("'if': [{'key': 'k', 'version': 0.5}]", "must be an integer");
        details.put("'if': [{'key': 'k', 'version': -1}]", "must be an integer from 0");
        details.put("'if': [{'key': 'k', 'version': 18446744073709551616}]", "must be an integer from 0");
        details.put("'if': [{'key': 'k', 'exists': 'true'}]", "must be true or false");
        details.put("'put': [{'key': 'k', 'value': 1}]", "'/put/0/value' in the transaction must be a string.");
        details.put("'put': [{'key': 'k', 'value': '', 'version': 1}]", "'/put/0/version' in the transaction is an");
        details.put("'put': [{'key': 'k'}]", "either 'value' or 'valueBase64'");
        details.put("'put': [{'key': 'k', 'value': '', 'valueBase64': ''}]", "either 'value' or 'valueBase64'");
        details.put("'put': [{'key': 'k', 'valueBase64': '*'}]", "is not valid Base64");
        details.put("'put': [{'key': 'k', 'value': '\\ud800'}]", "unpaired surrogate");
        details.put("'put': [{'key': 'k', 'value': '', 'ttlMs': 0}]", "must be an integer from 1");
        details.put("'put': [{'key': '', 'value': ''}]", "has an empty key");
        details.put("'put': [{'key': 'kept', 'value': ''}]", "already changes the key 'kept'");
        details.put("'if': []} {'if': []", "More follows");
        details.put("'if': [", "not valid JSON");
        one.send("PUT", "/map/kept", "1");

        details.forEach((fields, detail) -> {
            Client.Response response = commit(one, "{'delete': ['kept'], " + fields + "}");
            assertThat(outcome(response)).as(fields).isEqualTo("400 /problems/invalid-request");
            assertThat(response.json().get("detail").asText()).as(fields).contains(detail);
        });
        assertThat(List.of("", "[]", "{'delete': ['kept']", "{'delete': ['kept'"))
                .extracting(body -> outcome(commit(one, body)))
                .containsOnly("400 /problems/invalid-request");
        assertThat(commit(one, "{'delete': ['kept']}", "If-Match", "\"1\"").status())
                .isEqualTo(412);
        assertThat(one.get("/map/kept").text()).isEqualTo("1");
    }

    private static String deletes(int count) {
        return IntStream.range(0, count).mapToObj(i -> "'d/" + i + "'").collect(joining(",", "{'delete': [", "]}"));
    }

    @Test
    void theLimitsAreEnforced() {
        String half = "x".repeat(600_000);
        String put = "{'put': [{'key': 'l/1', 'value': '%s'}, {'key': 'l/2', 'value': '%s'}]}";

        assertThat(outcome(commit(one, deletes(1_000)))).isEqualTo("200");
        assertThat(commit(one, deletes(1_001)).text()).contains("invalid-request", "at most 1000 changes");
        assertThat(outcome(commit(one, put.formatted(half, half)))).isEqualTo("413 /problems/too-large");
        assertThat(one.get("/keys?prefix=l/").json().get("entries")).isEmpty();
    }

    @Test
    void aRetryGetsTheFirstResultAndAReusedNumberIsRejected() {
        String session = openSession(one);
        String claim = "{'if': [{'key': 'seat', 'exists': false}], 'put': [{'key': 'seat', 'value': 'ann'}]}";
        Client.Response first = commit(one, claim, KEY, session + "/1");
        Client.Response failed = commit(one, claim, KEY, session + "/2");
        one.send("DELETE", "/map/seat", "", KEY, session + "/3");

        assertThat(List.of(first.status(), failed.status())).containsExactly(200, 412);
        assertThat(commit(other, claim.replace(" ", ""), KEY, session + "/1").json())
                .isEqualTo(first.json());
        assertThat(commit(other, claim, KEY, session + "/2").json()).isEqualTo(failed.json());
        assertThat(List.of(
                        commit(other, claim.replace("ann", "bob"), KEY, session + "/1"),
                        commit(other, "{'delete': ['seat']}", KEY, session + "/2"),
                        commit(other, claim, KEY, session + "/3"),
                        other.send("PUT", "/map/seat", "ann", KEY, session + "/1")))
                .extracting(TransactionTest::outcome)
                .containsOnly("422 /problems/key-reused");
        assertThat(one.get("/map/seat").status()).isEqualTo(404);
    }

    @Test
    void aRetryIsRecognizedAfterCompactionAndARestart(@TempDir Path dir) {
        String key;
        JsonNode first;
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            key = openSession(server.client) + "/1";
            first = commit(server.client, deletes(1), KEY, key).json();
            server.compact();
        }
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            assertThat(commit(server.client, deletes(1), KEY, key).json()).isEqualTo(first);
            assertThat(commit(server.client, deletes(2), KEY, key).status()).isEqualTo(422);
        }
    }

    @Test
    void withoutAMapNothingIsAppended() {
        try (ServedCluster ofLog = new ServedCluster(1, false)) {
            assertThat(outcome(commit(ofLog.client(0), deletes(1)))).isEqualTo("409 /problems/not-served");
        }
    }
}
