package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.Client;
import dev.pando.http.OpenApi;
import dev.pando.http.ServedCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sets the limit on a map's size through {@code /quota}, and writes to a map that exceeds it. */
@Tag("slow")
@Tag("real-clock")
class QuotaEndpointsTest {
    private static final String VALUE_ABOVE_QUOTA = "x".repeat(2_000);

    private final ServedCluster cluster = new ServedCluster(/* size= */ 1, /* hasMap= */ true);
    private final Client client = cluster.client(0);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Client.Response setQuota(String limit) {
        return client.send("PUT", "/quota", "{\"quotaBytes\": " + limit + "}", "Content-Type", "application/json");
    }

    @Test
    void everyGrowingWriteToAFullMapGives507() {
        client.send("PUT", "/map/old", VALUE_ABOVE_QUOTA);
        setQuota("1000");
        String session =
                client.send("POST", "/sessions", "").json().get("session").asText();
        String transaction = "{\"put\": [{\"key\": \"k\", \"value\": \"v\"}]}";

        assertThat(List.of(
                        client.send("PUT", "/map/k", "v"),
                        client.postJson("/transaction", transaction),
                        client.send("PUT", "/map/k", "v", "Idempotency-Key", session + "/1"),
                        client.send("PUT", "/map/k", "v", "Idempotency-Key", session + "/1"),
                        client.postJson("/transaction", transaction, "Idempotency-Key", session + "/2")))
                .allSatisfy(response -> {
                    assertThat(response.status()).as(response.text()).isEqualTo(507);
                    assertThat(response.json().get("type").asText()).isEqualTo("/problems/quota-exceeded");
                    assertThat(response.json().get("mayHaveTakenEffect").asBoolean())
                            .isFalse();
                });
        assertThat(client.get("/map/old").text()).isEqualTo(VALUE_ABOVE_QUOTA);
        assertThat(client.send("DELETE", "/map/old", "").status()).isEqualTo(204);
        assertThat(client.send("PUT", "/map/k", "v").status()).isEqualTo(200);
    }

    @Test
    void quotaIsSetLiftedAndReset() {
        assertThat(setQuota("1000").json())
                .isEqualTo(usage("1000", /* isDefault= */ false))
                .isEqualTo(client.get("/quota").json());
        assertThat(setQuota("null").json()).isEqualTo(usage("null", /* isDefault= */ false));
        assertThat(client.send("DELETE", "/quota", "").json()).isEqualTo(usage("null", /* isDefault= */ true));
        assertThat(OpenApi.of(client).violations("Usage", client.get("/quota").json()))
                .isEmpty();
    }

    @Test
    void invalidLimitGives400() {
        assertThat(List.of("0", "-1", "1.5", "1e30", "\"1MiB\""))
                .allMatch(limit -> setQuota(limit).status() == 400);
        assertThat(client.send("PUT", "/quota", "").status()).isEqualTo(400);
    }

    private static JsonNode usage(String limit, boolean isDefault) {
        return Client.json("{\"bytes\": 0, \"quotaBytes\": " + limit + ", \"default\": " + isDefault + "}");
    }
}
