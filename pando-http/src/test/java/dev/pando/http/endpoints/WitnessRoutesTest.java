package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The HTTP server of a witness: a member that votes, but runs no state machines and serves no data. */
@Tag("slow")
@Tag("real-clock")
class WitnessRoutesTest {
    @Test
    void aWitnessServesItsStatusAndNamesTheFullMembersForData() {
        ServedMap map = new ServedMap("m");
        try (Member full = map.register(Raft.options().ephemeral()).start(":0");
                Member witness = Raft.options()
                        .ephemeral()
                        .witness()
                        .join(":0", List.of(full.self().address()));
                HttpServer server = HttpServer.options().maps(List.of(map)).start(witness, ":0")) {
            Client client = new Client(server);

            assertThat(client.get("/health/live").status()).isEqualTo(200);
            assertThat(client.get("/status?local=true").text()).containsOnlyOnce("\"witness\":true");
            List<Client.Response> responses = List.of(
                    client.get("/log"),
                    client.get("/locks"),
                    client.get("/counters/c"),
                    client.send("PUT", "/map/k", "v"),
                    client.postJson("/sessions", "{}"));
            assertThat(responses).allSatisfy(response -> {
                assertThat(response.status()).isEqualTo(503);
                assertThat(response.text())
                        .contains("/problems/witness", full.self().address(), "\"mayHaveTakenEffect\":false")
                        .doesNotContain(witness.self().address());
            });
        }
    }
}
