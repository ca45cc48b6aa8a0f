package dev.pando.http.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.http.Client;
import dev.pando.http.ServedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code If-Match} and {@code If-None-Match} on the map's keys. */
@Tag("slow")
@Tag("real-clock")
class ConditionalRequestsTest {
    private static ServedCluster cluster;
    private static Client client;

    @BeforeAll
    static void start() {
        cluster = new ServedCluster(1, true);
        client = cluster.client(0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** V is the key's current version. The statuses are those of GET, PUT and DELETE, with a value and without. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        *               |               | 200 200 204 | 404 412 412
        "V"             |               | 200 200 204 | 404 412 412
        "1", , "a,b","V"|               | 200 200 204 | 404 412 412
        "1", "2"        |               | 412 412 412 | 404 412 412
        W/"V"           |               | 200 200 204 | 404 412 412
        "0V"            |               | 412 412 412 | 404 412 412
        "0"             |               | 412 412 412 | 404 200 412
                        | *             | 304 412 412 | 404 200 404
                        | W/"V"         | 304 412 412 | 404 200 404
                        | "1", "V"      | 304 412 412 | 404 200 404
                        | "1", W/"2"    | 200 200 204 | 404 200 404
        *               | "1"           | 200 200 204 | 404 412 412
        "V"             | "V"           | 304 412 412 | 404 412 412
        "1"             | "V"           | 412 412 412 | 404 412 412
        V               |               | 400 400 400 | 404 400 400
                        | "V" "1"       | 400 400 400 | 404 400 400
        *, "V"          |               | 400 400 400 | 404 400 400
        """)
    void conditionsDecide(@Nullable String ifMatch, @Nullable String ifNoneMatch, String present, String absent) {
        List<String> statuses = new ArrayList<>();
        for (boolean hasValue : List.of(true, false)) {
            for (String method : List.of("GET", "PUT", "DELETE")) {
                String version = client.send("PUT", "/map/k", "old")
                        .json()
                        .get("version")
                        .asText();
                if (!hasValue) {
                    client.send("DELETE", "/map/k", "");
                }
                List<String> headers = new ArrayList<>();
                if (ifMatch != null) {
                    headers.addAll(List.of("If-Match", ifMatch.replace("V", version)));
                }
                if (ifNoneMatch != null) {
                    headers.addAll(List.of("If-None-Match", ifNoneMatch.replace("V", version)));
                }
                int status = client.send(
                                method, "/map/k", method.equals("PUT") ? "new" : "", headers.toArray(String[]::new))
                        .status();
                statuses.add(Integer.toString(status));
                boolean isUnchanged = client.get("/map/k").header("ETag").equals(hasValue ? '"' + version + '"' : "");
                assertThat(isUnchanged).as(method).isEqualTo(method.equals("GET") || status >= 300);
            }
        }
        assertThat(String.join(" ", statuses)).isEqualTo(present + " " + absent);
    }

    @Test
    void aListMaySpanHeaderLinesAndOneOfSeveralWritersWins() {
        String tag = client.send("PUT", "/map/race", "0").header("ETag");
        List<CompletableFuture<Integer>> writers = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> client.send("PUT", "/map/race", "x", "If-Match", "\"1\"", "If-Match", tag)
                                .status(),
                        task -> new Thread(task).start()))
                .toList();
        assertThat(writers.stream().map(CompletableFuture::join).sorted())
                .containsExactly(200, 412, 412, 412, 412, 412, 412, 412);
    }
}
