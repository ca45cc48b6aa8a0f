package dev.pando.http.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Host;
import dev.pando.Raft;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.http.RecipeServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In {@code /locks/x/acquire}, the lock's name is {@code x}. A name that contains a slash must encode it. */
@Tag("real-clock")
@Tag("extended")
class RecipePathsTest {
    @Test
    void nameEndsAtTheFirstUnencodedSlash() {
        try (RecipeServer served = new RecipeServer(RecipeServer.OPTIONS)) {
            assertNamesAreOneSegment(served.client, "");
        }
    }

    @Test
    void nameInAGroupEndsAtTheFirstUnencodedSlash() {
        try (Host host = Raft.options().ephemeral().host(":0", group -> RecipeServer.register(Raft.options()));
                HttpServer server = RecipeServer.OPTIONS.start(host, ":0")) {
            host.start("g");
            assertNamesAreOneSegment(new Client(server), "/groups/g");
        }
    }

    private static void assertNamesAreOneSegment(Client client, String prefix) {
        for (String path :
                List.of("/locks/x/acquire", "/elections/x/resign", "/queues/jobs/take", "/counters/visits/add")) {
            Client.Response response = client.get(prefix + path);
            assertThat(response.status()).as(path).isEqualTo(405);
            assertThat(response.response().headers().allValues("Allow")).containsExactly("POST");
        }
        assertThat(client.get(prefix + "/locks/x/y").status()).isEqualTo(404);
        assertThat(client.get(prefix + "/locks/x%2Facquire").json().path("name").asText())
                .isEqualTo("x/acquire");
    }

    @Test
    void unknownNameListsTheServedOnes() {
        try (RecipeServer served = new RecipeServer(RecipeServer.OPTIONS)) {
            assertThat(served.client.get("/queues/typo").text()).contains("Served queues: jobs.");
            assertThat(served.client.get("/counters/typo").text()).contains("Served counters: visits.");
        }
    }
}
