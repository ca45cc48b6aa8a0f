package dev.pando.http;

import static dev.pando.http.Client.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.AccessStatus;
import dev.pando.GroupListing;
import dev.pando.Host;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.Status;
import dev.pando.Trouble;
import dev.pando.Vitals;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.context.ServerResources;
import dev.pando.http.host.GroupApis;
import dev.pando.http.json.Json;
import dev.pando.http.request.Route;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host's own routes, and a member's routes for each of its replicas. */
@Tag("slow")
@Tag("real-clock")
class HostRoutesTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final String READ_TOKEN = "fedcba9876543210";

    @TempDir
    private Path dir;

    @Test
    void eachReplicaHasAMembersRoutes() {
        try (ServedHosts hosts = new ServedHosts(dir, 2, 1)) {
            Member leader = hosts.create("a", 0, 1);
            hosts.create("b", 1);
            hosts.create("raw", 1);
            Client client = hosts.client(1);

            assertThat(client.get("/groups/a/events").lines())
                    .map(event -> event.path("type").asText())
                    .endsWith("roster", "term");
            try (Client.Stream watch = client.follow("/groups/a/map/x/y")) {
                assertThat(watch.next().data().path("version").asLong()).isZero();
                client.send("PUT", "/groups/b/map/x/y", "of b");
                String session = client.send("POST", "/groups/a/sessions", "")
                        .json()
                        .path("session")
                        .asText();
                String[] once = {"Idempotency-Key", session + "/1", "If-None-Match", "*"};
                Client.Response first = client.send("PUT", "/groups/a/map/x/y", "of a", once);

                assertThat(first.status()).isEqualTo(200);
                assertThat(client.send("PUT", "/groups/a/map/x/y", "of a", once).json())
                        .isEqualTo(first.json());
                assertThat(watch.next().data().path("value").asText()).isEqualTo("of a");
                assertThat(client.send("PUT", "/groups/a/map/x/y", "new", "If-Match", first.header("ETag"))
                                .status())
                        .isEqualTo(200);
            }
            assertThat(client.get("/groups/b/map/x/y").text()).isEqualTo("of b");
            assertThat(client.postJson("/groups/raw/log", "{\"payload\": \"p\"}")
                            .status())
                    .isEqualTo(200);
            assertThat(client.get("/groups/raw/log?last=1")
                            .json()
                            .path("payload")
                            .asText())
                    .isEqualTo("p");
            assertThat(problem(client.get("/groups/raw/map/k"))).isEqualTo("409 not-served");
            assertThat(client.get("/groups/a/health/ready").status()).isEqualTo(200);

            JsonNode status = client.get("/groups/a/status").json();
            assertThat(OpenApi.of(client).violations("Status", status)).isEmpty();
            assertThat(status.path("group").asText()).isEqualTo("a");
            assertThat(status.path("joinFlags").isNull()).isTrue();
            String self = status.path("self").asText();
            assertThat(client.postJson("/groups/a/leadership", "{}")
                            .json()
                            .path("leader")
                            .asText())
                    .isEqualTo(self);

            assertThat(hosts.client(0)
                            .send("DELETE", "/groups/a/members/" + leader.self().id(), "")
                            .status())
                    .isEqualTo(204);
            assertThat(client.get("/groups/a/members").json().findValuesAsText("id"))
                    .containsExactly(self);
        }
    }

    @Test
    void ongoingFailureShowsInTheGroupsStatusAndInTheListings() {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 1)) {
            Member member = hosts.create("raw", 0);
            Client client = hosts.client(0);
            assertThat(member.log().project(() -> null).closed()).failsWithin(RealClock.TIMEOUT);

            JsonNode status = client.get("/groups/raw/status").json();
            assertThat(OpenApi.of(client).violations("Status", status)).isEmpty();
            assertThat(status.at("/failures/0/kind").asText()).isEqualTo("projection");
            assertThat(status.at("/failures/0/message").asText()).contains("factory returned null");
            assertThat(client.get("/groups").text()).contains("factory returned null");
            try (PandoClient remote = PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT)) {
                GroupListing listing = remote.groups().list();
                assertThat(listing.troubles()).map(Trouble::kind).containsExactly(Trouble.Kind.REPLICA_UNHEALTHY);
                assertThat(listing.groups().get(0).trouble()).startsWith("A projection has failed on ");
                assertThat(listing.groups().get(0).canServe()).isTrue();
            }
        }
    }

    @Test
    void aGroupThatCannotBeServedSaysWhyAndLeavesTheHostReady() {
        try (ServedHosts hosts = new ServedHosts(dir, 2, 1)) {
            Client client = hosts.client(0);
            String address = hosts.host(0).address();
            assertThat(client.get("/health/ready").text()).isEqualTo("{\"status\":\"ready\"}");
            hosts.create("elsewhere", 1);
            hosts.create("well", 0);
            hosts.create("stopped", 0).close();
            hosts.create("failed", 0).close();
            hosts.broken.add("failed");
            assertThatThrownBy(() -> hosts.host(0).resume("failed")).hasMessageContaining("broken on purpose");

            assertThat(List.of("elsewhere/status", "elsewhere", "stopped/log", "failed/map/k", "%7B/status", "well/x"))
                    .map(path -> problem(client.get("/groups/" + path)))
                    .containsExactly(
                            "404 unknown-group",
                            "404 unknown-group",
                            "503 replica-not-running",
                            "503 replica-not-running",
                            "400 invalid-request",
                            "404 not-found");
            assertThat(detail(client.get("/groups/stopped/status")))
                    .isEqualTo("The replica of group 'stopped' at " + address + " is stopped.");
            assertThat(detail(client.postJson("/log", "{}"))).contains("Use /groups/NAME/log;");
            assertThat(client.send("PUT", "/groups/well/status", "").header("Allow"))
                    .isEqualTo("GET, HEAD");
            assertThat(client.get("/health/ready").status()).isEqualTo(200);
            assertThat(client.get("/health/live").status()).isEqualTo(200);
            assertThat(OpenApi.of(client)
                            .violations("Group", client.get("/groups/stopped").json()))
                    .isEmpty();
            assertThat(names(client, "?trouble=true")).containsExactly("failed", "stopped");
        }
    }

    @Test
    void aFailedReplicaIsReportedWithItsCause() {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 1)) {
            hosts.create("g", 0);
        }
        try (Host host = Raft.options().dataDir(dir.resolve("host0")).host(":0", group -> {
                    throw new IllegalStateException("broken on purpose");
                });
                HttpServer server = HttpServer.start(host, ":0")) {
            Client client = new Client(server);

            assertThat(detail(client.get("/groups/g/status"))).contains("has failed: ", "broken on purpose");
            assertThat(client.get("/groups/g").json().path("trouble").asText()).contains("broken on purpose");
            assertThat(client.get("/status").json()).isEqualTo(Client.json("""
                    {"address": "%1$s",
                     "groups": {"total": 1, "starting": 0, "running": 0, "stopped": 0, "failed": 1, "leading": 0,
                                "inTrouble": 1},
                     "hosts": [{"address": "%1$s", "connected": true, "replicas": 0, "leaders": 0, "unreachable": 0}],
                     "access": {"mode": "off", "hash": "", "problem": "", "denials": 0},
                     "caller": {"principal": "anonymous", "roles": ["monitor", "read", "write", "admin"]}}
                    """.formatted(host.address())));
            assertThat(problem(client.get("/health/ready"))).isEqualTo("503 not-ready");
            assertThat(problem(client.get("/map/k"))).isEqualTo("409 not-served");
        }
    }

    @Test
    void aHostIsUnreadyWhileMostOfItsReplicasHaveFailed() {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 1)) {
            List.of("raw-a", "raw-b", "raw-c", "raw-d").forEach(group -> hosts.create(group, 0));
        }
        List<String> broken = new CopyOnWriteArrayList<>(List.of("raw-a", "raw-b", "raw-c"));
        try (Host host = Raft.options().dataDir(dir.resolve("host0")).host(":0", group -> {
                    if (broken.contains(group)) {
                        throw new IllegalStateException("broken on purpose");
                    }
                    return Raft.options();
                });
                HttpServer server = HttpServer.start(host, ":0")) {
            Client client = new Client(server);

            assertThat(problem(client.get("/health/ready"))).isEqualTo("503 not-ready");
            assertThat(detail(client.get("/health/ready")))
                    .isEqualTo("Of this host's 4 replica(s), 3 have failed or halted, and 0 have restarted and are not"
                            + " confirmed yet. The host's log and /groups?trouble=true give the causes.");
            assertThat(client.get("/health/live").status()).isEqualTo(200);

            broken.clear();
            host.resume("raw-a");
            assertThat(client.get("/health/ready").status()).isEqualTo(200);
        }
    }

    @Test
    void streamsEndWithTheirReplicaAndItsSuccessorIsServed() {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 1, options -> options.maxFollowers(2))) {
            Member a = hosts.create("a", 0);
            hosts.create("b", 0);
            Client client = hosts.client(0);
            try (Client.Stream ofA = client.follow("/groups/a/map/k");
                    Client.Stream ofB = client.follow("/groups/b/map/k")) {
                ofA.next();
                ofB.next();
                assertThat(problem(client.get("/groups/a/log"))).isEqualTo("503 overloaded");

                a.close();

                assertThat(ofA.next().data().path("type").asText()).isEqualTo("/problems/replica-not-running");
                client.send("PUT", "/groups/b/map/k", "1");
                assertThat(ofB.next().data().path("value").asText()).isEqualTo("1");
            }
            hosts.host(0).resume("a");
            assertThat(client.send("PUT", "/groups/a/map/k", "2").status()).isEqualTo(200);
            hosts.host(0).delete("a");
            hosts.create("a", 0);
            assertThat(problem(client.get("/groups/a/map/k"))).isEqualTo("404 no-value");
        }
    }

    @Test
    void anUnusedReplicaIsReleased() {
        AtomicLong now = new AtomicLong();
        try (Host host = Raft.options().ephemeral().host(":0", group -> Raft.options())) {
            host.start("g");
            ServerResources resources = ServerResources.of(
                    Runnable::run,
                    new ScheduledExecutorScheduler(),
                    HttpServer.options().clock(now::get).settings());
            GroupApis groups = new GroupApis(host, resources, List.of(), ServedRecipes.NONE);
            List<Route> first = groups.routesOf("g");

            now.addAndGet(GroupApis.UNUSED_NANOS - 1);
            groups.tick();
            assertThat(groups.routesOf("g")).isSameAs(first);

            now.addAndGet(GroupApis.UNUSED_NANOS);
            groups.tick();
            assertThat(groups.routesOf("g")).isNotSameAs(first);
        }
    }

    @Test
    void groupsAreFilteredAndListedInPages() {
        try (ServedHosts hosts = new ServedHosts(dir, 2, 1)) {
            List.of("Orders-1", "orders-2", "orders-3", "users").forEach(name -> hosts.create(name, 0, 1));
            Client client = hosts.client(0);

            assertThat(names(client, "?contains=ORD&limit=2")).containsExactly("Orders-1", "orders-2", "…");
            assertThat(names(client, "?contains=ORD&limit=1&after=orders-2")).containsExactly("orders-3");
            assertThat(names(client, "?trouble=true")).isEmpty();
            assertThat(names(client, "?trouble=false")).hasSize(4);
            assertThat(problem(client.get("/groups?limit=1001"))).isEqualTo("400 invalid-request");
            assertThat(client.get("/status").json().path("hosts"))
                    .containsExactlyInAnyOrder(share(hosts.host(0), 4, 4, 0), share(hosts.host(1), 4, 0, 0));
            assertThat(client.get("/groups/users/status").status()).isEqualTo(200);
        }
    }

    /** A replica's timeline begins with the first request for it, which may come long after the election. */
    @Test
    void anElectionIsDatedByItsOwnTimeAndNotByTheFirstRequest() {
        try (Host host = Raft.options().ephemeral().host(":0", group -> Raft.options())) {
            Member replica = host.start("g");
            replica.log().append(new byte[1]);
            try (HttpServer server = HttpServer.start(anHourLater(replica), ":0")) {
                JsonNode elected = new Client(server)
                        .get("/events").lines().stream()
                                .filter(event -> event.path("type").asText().equals("term"))
                                .findFirst()
                                .orElseThrow();

                assertThat(Instant.parse(elected.path("at").asText()))
                        .isBefore(Instant.now().minus(Duration.ofMinutes(59)));
            }
        }
    }

    /** Returns a wrapper whose status says that the member has run for another hour since its events. */
    private static Member anHourLater(Member member) {
        return (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (proxy, method, arguments) -> method.getName().equals("status")
                        ? anHourLater(member.status())
                        : method.invoke(member, arguments));
    }

    private static Status anHourLater(Status status) {
        Vitals vitals = status.vitals();
        Vitals later = new Vitals(
                vitals.uptimeMs() + Duration.ofHours(1).toMillis(),
                vitals.storage(),
                vitals.appends(),
                vitals.writes(),
                vitals.elections(),
                vitals.network(),
                vitals.waiting(),
                vitals.divergedMachines(),
                vitals.partlyComparedMachines(),
                vitals.archive());
        return new Status(
                status.cluster(),
                status.self(),
                status.term(),
                status.leader(),
                status.commitIndex(),
                status.appliedIndex(),
                status.lastIndex(),
                status.canCommit(),
                status.rosterIndex(),
                status.protocolLevel(),
                status.members(),
                status.machines(),
                status.obstacle(),
                later,
                status.events(),
                status.spareVoters(),
                AccessStatus.OFF,
                Map.of(),
                List.of(),
                List.of());
    }

    @Test
    void aLostReplicaShowsOnTheLeadersHost() {
        try (ServedHosts hosts = new ServedHosts(dir, 3, 1)) {
            CompletableFuture<MemberEvent> noticed = new CompletableFuture<>();
            Member.Subscription unused = hosts.create("g", 0, 1, 2).onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.SILENT) {
                    noticed.complete(event);
                }
            });

            hosts.create("other", 2, 0);
            hosts.host(2).member("g").orElseThrow().close();
            noticed.join();

            assertThat(hosts.client(0).get("/groups/g").json().path("trouble").asText())
                    .isEqualTo("The replica at " + hosts.host(2).address() + " is unreachable.");
            assertThat(hosts.client(0).get("/status").json().path("hosts")).contains(share(hosts.host(2), 2, 1, 1));
        }
    }

    @Test
    void credentialsAreCheckedBeforeAGroupIsLookedUp() {
        try (ServedHosts hosts =
                new ServedHosts(dir, 1, 1, options -> options.token(TOKEN).readToken(READ_TOKEN))) {
            hosts.create("g", 0);
            Client client = hosts.client(0);
            String[] reader = {"Authorization", "Bearer " + READ_TOKEN};

            assertThat(List.of("/status", "/groups", "/groups/g", "/groups/g/log", "/groups/none/log", "/metrics"))
                    .map(path -> problem(client.get(path)))
                    .containsOnly("401 token-needed");
            assertThat(problem(client.get("/groups/g/health/ready"))).isEqualTo("401 token-needed");
            assertThat(problem(client.get("/map/k"))).isEqualTo("401 token-needed");
            assertThat(List.of("/", "/groups/g/", "/groups/none/", "/host.js", "/health/live", "/health/ready"))
                    .map(path -> client.get(path).status())
                    .containsOnly(200);
            assertThat(client.send("HEAD", "/groups/g/status", "", reader).status())
                    .isEqualTo(200);
            assertThat(problem(client.send("PUT", "/groups/g/map/k", "v", reader)))
                    .isEqualTo("403 read-only");
            assertThat(problem(client.get("/groups/g/log", "Origin", "http://example.org")))
                    .isEqualTo("403 foreign-page");
            assertThat(client.send("PUT", "/groups/g/map/k", "v", "Authorization", "Bearer " + TOKEN)
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void optionsThatDoNotSuitAreRejected() {
        ServedMap ofMember = new ServedMap("data");
        HttpOptions sharded = HttpServer.options().shards(4, () -> PandoClient.connect(List.of()));
        try (Member member = ofMember.register(Raft.options().ephemeral()).start(":0");
                Host host = Raft.options().ephemeral().host(":0", group -> Raft.options())) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> HttpServer.options().map(ofMember).start(host, ":0"))
                    .withMessageContaining("registerForGroup");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> sharded.start(host, ":0"))
                    .withMessageContaining("HttpOptions.map");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> sharded.start(member, ":0"))
                    .withMessageContaining("Only a host");
        }
    }

    private static JsonNode share(Host host, int replicas, int leaders, int unreachable) {
        return Json.object()
                .put("address", host.address())
                .put("connected", true)
                .put("replicas", replicas)
                .put("leaders", leaders)
                .put("unreachable", unreachable);
    }

    /** Returns the names on a page, and an ellipsis if there are more. */
    private static List<String> names(Client client, String query) {
        JsonNode page = client.get("/groups" + query).json();
        List<String> names = new ArrayList<>(page.findValuesAsText("name"));
        if (page.path("more").asBoolean()) {
            names.add("…");
        }
        return names;
    }

    private static String detail(Client.Response response) {
        return response.json().path("detail").asText();
    }

    @Test
    void aFencedHostIsUnready() throws IOException {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 1)) {
            hosts.create("raw", 0);
        }
        Files.createFile(dir.resolve("host0/catalog/host.fence"));

        try (ServedHosts hosts = new ServedHosts(dir, 1, 1)) {
            assertThat(detail(hosts.client(0).get("/health/ready"))).startsWith("The host is fenced.");
        }
    }
}
