package dev.pando.http.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Host;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.core.membership.ClusterId;
import dev.pando.http.Client;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.OpenApi;
import dev.pando.http.ServedHosts;
import dev.pando.recipes.ShardedMap;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a host's HTTP server reports about all hosts and their groups. Hosts are standalone until the first change
 * through {@code groups()} makes them a fleet, which records its decisions in a Raft group, the metadata group.
 * {@code hosts.create(name, 1, 2)} starts a group directly on the hosts with those numbers.
 */
@Tag("slow")
@Tag("real-clock")
final class FleetRouteTest {
    @TempDir
    private Path dir;

    @Test
    void withoutAMetadataQuorumAHostStaysReadyAndListsEachDeadHostOnce() {
        try (ServedHosts hosts = startHosts(3)) {
            List<String> addresses = List.of(
                    hosts.host(0).address(),
                    hosts.host(1).address(),
                    hosts.host(2).address());
            hosts.create("here", 0);
            hosts.create("elsewhere", 1, 2);
            try (PandoClient admin = PandoClient.connect(addresses)) {
                admin.groups().create("everywhere", 3);
            }
            hosts.host(1).close();
            hosts.host(2).close();
            Client client = hosts.client(0);

            JsonNode fleet = fleet(client);

            assertThat(fleet.path("standalone").asBoolean()).isFalse();
            assertThat(fleet.path("hosts"))
                    .map(host -> host.path("address").asText() + " "
                            + host.path("condition").asText())
                    .containsExactlyInAnyOrder(
                            addresses.get(0) + " ok",
                            addresses.get(1) + " unreachable",
                            addresses.get(2) + " unreachable");
            assertThat(fleet.at("/listing/groups").asInt()).as("%s", fleet).isEqualTo(3);
            assertThat(fleet.at("/listing/unavailableGroups").findValuesAsText("name"))
                    .containsExactly("elsewhere", "everywhere");
            assertThat(client.get("/health/ready").status()).isEqualTo(200);
            assertThat(client.get("/groups").json().findValuesAsText("name")).containsExactly("everywhere", "here");
            // The metadata group is not served.
            assertThat(client.get("/groups/_fleet/status").status()).isEqualTo(400);
        }
    }

    /**
     * Two separate clusters have the same group name. Adopting one of them fences the other: its replica keeps its
     * data, but must no longer serve.
     */
    @Test
    void aFencedReplicaEndsItsStreamsAndServesNoRouteButGivesItsReason() {
        String shard = "data-0-of-1";
        String key = "/groups/" + shard + "/map/k";
        try (ServedHosts hosts = startHosts(2);
                PandoClient admin = PandoClient.connect(
                        hosts.host(0).address(), hosts.host(1).address())) {
            hosts.create(shard, 0);
            ClusterId chosen = hosts.create(shard, 1).status().cluster();
            Client client = hosts.client(0);
            client.send("PUT", "/map/k", "old");
            hosts.client(1).send("PUT", key, "new");
            try (Client.Stream watch = client.follow(key)) {
                assertThat(watch.next().data().path("value").asText()).isEqualTo("old");

                admin.groups().adopt(shard, chosen);

                assertThat(watch.next().data().path("type").asText()).isEqualTo("/problems/replica-not-running");
            }

            String remedy = "pando groups adopt " + shard;
            Client.Response rejection = client.get(key + "?consistency=local");
            assertThat(rejection.status()).isEqualTo(503);
            assertThat(rejection.text()).contains(remedy);
            assertThat(client.get("/groups/" + shard).text()).contains(remedy);
            assertThat(client.get("/map/k").text())
                    .as("the sharded map, whose client is cached")
                    .isEqualTo("new");
            assertThat(fleet(client).findValuesAsText("action")).containsExactly("backup", "adopt");
        }
    }

    @Test
    void aStandaloneHostListsTheHostsThatItsGroupsLeadToAndStaysStandalone() {
        try (ServedHosts hosts = startHosts(2)) {
            hosts.create("shared", 0, 1);
            hosts.create("stopped", 1).close();

            JsonNode fleet = fleet(hosts.client(0));

            assertThat(fleet.path("standalone").asBoolean()).isTrue();
            assertThat(fleet.findValuesAsText("condition")).containsExactly("ok", "ok");
            assertThat(fleet.at("/listing/unavailableGroups").findValuesAsText("name"))
                    .containsExactly("stopped");
        }
    }

    @Test
    void aMissingOrFailingClientIsNamedInPlaceOfTheListing() {
        HttpOptions failing = HttpServer.options().client(() -> {
            throw new IllegalStateException("No certificate.");
        });
        try (Host host = Raft.options().ephemeral().host(":0", group -> Raft.options());
                HttpServer without = HttpServer.start(host, ":0");
                HttpServer broken = failing.start(host, ":0")) {
            assertThat(fleet(new Client(without)).path("listingProblem").asText())
                    .endsWith("Set HttpOptions.client.");
            assertThat(fleet(new Client(broken))).isEqualTo(Client.json("""
                    {"standalone": true, "id": null, "controller": null, "problem": "", "hosts": [], "operations": [],
                     "listing": null, "listingProblem": "No certificate."}"""));
        }
    }

    @Test
    void pagesListShardsByNumberEvenAfterADeletedOne() {
        List<String> names = new ArrayList<>(List.of("a", "data-5"));
        names.addAll(ShardedMap.groups("data", 12));
        names.add("z");
        try (Host host = Raft.options().ephemeral().host(":0", group -> Raft.options());
                HttpServer server = HttpServer.start(host, ":0")) {
            names.forEach(host::start);
            Client client = new Client(server);

            for (int i = 0; i < names.size(); i++) {
                String previous = i == 0 ? "" : names.get(i - 1);
                assertThat(namesAfter(client, previous)).isEqualTo(names.subList(i, names.size()));
            }
            host.delete("data-9-of-12");
            assertThat(namesAfter(client, "data-9-of-12")).startsWith("data-10-of-12");
        }
    }

    private static List<String> namesAfter(Client client, String after) {
        return client.get("/groups?after=" + after).json().findValuesAsText("name");
    }

    /** Waits for the listing. The server responds without it after a few seconds, and the next request waits on. */
    private static JsonNode fleet(Client client) {
        JsonNode fleet;
        do {
            fleet = client.get("/fleet").json();
        } while (fleet.path("listingProblem").asText().equals("Some hosts have yet to respond."));
        assertThat(OpenApi.of(client).violations("Fleet", fleet)).isEmpty();
        return fleet;
    }

    private ServedHosts startHosts(int count) {
        int shards = 1;
        return new ServedHosts(dir, count, shards);
    }
}
