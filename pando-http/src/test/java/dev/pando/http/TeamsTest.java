package dev.pando.http;

import static dev.pando.http.TeamServer.anonymous;
import static dev.pando.http.TeamServer.bearer;
import static dev.pando.http.TeamServer.client;
import static dev.pando.http.TeamServer.secret;
import static dev.pando.http.TeamServer.tokenLine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.access.AuditLog;
import dev.pando.access.Permission;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.endpoints.MemberApi;
import dev.pando.recipes.ShardedMap;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.testing.TestAuthority;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What teams see of each other over HTTP, and how their credentials are checked, audited and withdrawn.
 * {@link TeamServer} describes the teams and the policy's notation.
 */
@Tag("slow")
@Tag("real-clock")
class TeamsTest {
    private static final String POLICY = """
            grant spiffe://test/a write */a-*
            grant spiffe://test/b write */b-*
            grant spiffe://test/ops admin *
            grant token:a write */a-*
            """ + tokenLine("a");

    @TempDir
    private Path dir;

    @Test
    void aTeamSeesOnlyItsOwnStateMachinesAndResults() throws Exception {
        try (TeamServer teams = new TeamServer(dir, POLICY);
                HttpServer server = teams.http.start(teams.member(), ":0")) {
            Client a = client(server, "a");
            Client b = client(server, "b");
            a.send("PUT", "/map/k?map=a-map", "of a");
            b.send("PUT", "/map/k?map=b-map", "of b");
            b.postJson("/locks/l/acquire?locks=b-locks", "{\"owner\": \"bob\", \"leaseMs\": 600000}");

            assertThat(a.get("/map/k?map=a-map&map=b-map").text()).isEqualTo("of a");
            assertThat(b.get("/map/k?map=b-map").text()).isEqualTo("of b");
            assertThat(a.get("/map/k?map=b-map").text()).contains("lacks the role 'read' on */b-map");
            assertThat(b.get("/map/k?map=").status()).isEqualTo(403);
            assertThat(b.get("/locks?locks=b-locks").text()).contains("bob");
            assertThat(a.get("/locks?locks=a-locks").text()).doesNotContain("bob");
            assertListingsHideTheOtherTeam(a, b);
            assertStolenKeyRevealsNoResult(a, b);
        }
    }

    private static void assertListingsHideTheOtherTeam(Client a, Client b) {
        for (String path : List.of("/status", "/queues", "/counters", "/queues/b-missing")) {
            assertThat(b.get(path).text()).contains("b-").doesNotContainPattern("a-(map|locks|queue|counter)");
        }
        assertThat(OpenApi.of(b).violations("Status", b.get("/status").json())).isEmpty();
        try (Client.Stream ofA = a.follow("/status");
                Client.Stream ofB = b.follow("/status")) {
            assertThat(ofA.next().data().toString()).contains("a-map").doesNotContain("b-map");
            assertThat(ofB.next().data().toString()).contains("b-map").doesNotContain("a-map");
        }
    }

    /** A retry gets the recorded result, so team b tries team a's {@code Idempotency-Key}. */
    private static void assertStolenKeyRevealsNoResult(Client a, Client b) {
        String session = a.send("POST", "/sessions", "").json().path("session").asText();
        String[] key = {"Idempotency-Key", session + "/1"};
        String take = "{\"leaseMs\": 600000}";
        a.postJson("/queues/a-queue/offer", "{\"payload\": \"private\"}");
        assertThat(a.postJson("/queues/a-queue/take", take, key).text()).contains("private");
        assertThat(b.postJson("/queues/a-queue/take", take, key).status()).isEqualTo(403);
        assertThat(b.postJson("/queues/b-queue/take", take, key).status()).isEqualTo(422);
        assertThat(b.send("PUT", "/map/k?map=b-map", "x", key).status()).isEqualTo(422);
    }

    @Test
    void aRequestKeyReturnsItsResultOnlyToThePrincipalThatUsedIt() throws Exception {
        String deposit = "/services/a-bank/commands/deposit";
        String json = "{\"account\": \"ann\", \"amount\": 5}";
        String[] key = {"Idempotency-Key", "k"};
        try (TeamServer teams = new TeamServer(dir, POLICY + "grant spiffe://test/b write */a-bank");
                HttpServer server = teams.http.start(teams.member(), ":0")) {
            Client a = client(server, "a");
            Client b = client(server, "b");
            assertThat(a.postJson(deposit, json, key).text()).isEqualTo("5");

            assertThat(Client.problem(b.postJson(deposit, json, key))).isEqualTo("422 key-reused");
            assertThat(a.postJson(deposit, json, key).text()).isEqualTo("5");

            // The server cannot decode this body, so it only looks up the key.
            String undecodable = json.replace("}", ", \"unknown\": null}");
            assertThat(Client.problem(b.postJson(deposit, undecodable, key))).endsWith("outcome-unknown");
            assertThat(a.postJson(deposit, undecodable, key).text()).isEqualTo("5");
            assertThat(b.postJson(deposit, json).text()).isEqualTo("10");
        }
    }

    @Test
    void aHostHidesTheGroupsOfOtherTeams() throws Exception {
        String own = "size{group=\"a-1\",machine=\"a-map\"} 1\n";
        String metrics = own + "size{group=\"a-1\",machine=\"b-map\"} 2\nterm{group=\"b-1\"} 3\ntotal 4\n";
        try (TeamServer teams =
                        new TeamServer(dir, "grant spiffe://test/a admin a-*/a-*\ngrant spiffe://test/ops monitor *");
                HttpServer server = teams.serveHost(teams.http.metrics(() -> metrics), "a-1", "b-1")) {
            Client a = client(server, "a");

            assertThat(client(server, "ops").get("/metrics").text()).isEqualTo(metrics);
            assertThat(a.get("/metrics").text()).isEqualTo(own);
            assertThat(a.get("/groups").json().findValuesAsText("name")).containsExactly("a-1");
            assertThat(a.get("/status").json().at("/groups/total").asInt()).isEqualTo(1);
            assertThat(a.get("/fleet").json().at("/listing/groups").asInt()).isLessThan(2); // 0 if the listing is late
            // The denial is the same for a group that exists (b-1) and one that does not (b-2).
            assertThat(a.get("/groups/b-1/keys").text().replace("b-1", "b-2"))
                    .isEqualTo(a.get("/groups/b-2/keys").text());
        }
    }

    /**
     * A gateway forwards its users' tokens over a connection with its own, privileged certificate. A request with a
     * token must get only that token's rights (compare etcd's CVE-2018-16886).
     */
    @Test
    void etcdCve201816886AGatewaysCertificateLendsNoRights() throws Exception {
        String shard = ShardedMap.groupOf("b-map", 2, "k");
        String otherShard = shard.equals("b-map-0-of-2") ? "b-map-1-of-2" : "b-map-0-of-2";
        String policy = tokenLine("a") + tokenLine("b") + "grant token:a write " + otherShard + "\ngrant token:b write "
                + shard;
        try (TeamServer teams = new TeamServer(dir, policy);
                HttpServer server = teams.serveHost(teams.http, shard)) {
            Client gateway = new Client(server, HttpsTest.trusting(TeamServer.CA, TeamServer.CA.member()));
            String path = "/map/k?map=b-map";

            assertThat(gateway.send("PUT", path, "of b", bearer("b")).status()).isEqualTo(200);
            assertThat(gateway.send("PUT", path, "of a", bearer("a")).status()).isEqualTo(403);
            assertThat(gateway.get(path, bearer("wrong")).status()).isEqualTo(401);
            assertThat(gateway.get(path, "Authorization", "Basic YTpi").status())
                    .isEqualTo(401);
            assertThat(gateway.get(path, "Authorization", "Bearer").status()).isEqualTo(401);
            assertThat(gateway.get(path).text()).isEqualTo("of b");
        }
    }

    @Test
    void withdrawalEndsStreamsAndWaitsWithTheCause() throws Exception {
        try (TeamServer teams = new TeamServer(dir, POLICY);
                HttpServer server = teams.http.start(teams.member(), ":0");
                Client.Stream byGrant = client(server, "a").follow("/map?map=a-map");
                Client.Stream byToken = anonymous(server).follow("/map?map=a-map", bearer("a"));
                Client.Stream byDenyList = client(server, "b").follow("/map?map=b-map");
                Client.Stream kept = client(server, "ops").follow("/map?map=b-map")) {
            Client a = client(server, "a");
            String acquire = "{\"owner\": \"a\", \"leaseMs\": 600000, \"waitMs\": 600000}";
            a.postJson("/locks/l/acquire?locks=a-locks", acquire);
            var wait = CompletableFuture.supplyAsync(() -> a.postJson("/locks/l/acquire?locks=a-locks", acquire));

            // Removes team a's grant and token, and denies team b's certificate.
            teams.changePolicy(
                    "grant spiffe://test/ops admin *\ndeny spiffe://test/b\ngrant token:b read *\n" + tokenLine("b"));

            assertThat(wait.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS).text())
                    .contains("lacks the role 'write'");
            assertThat(byGrant.next().data().toString()).contains("lacks the role 'read'");
            assertThat(byToken.next().data().toString()).contains("token was withdrawn");
            assertThat(byDenyList.next().data().toString()).contains("has withdrawn the credential");
            assertThat(client(server, "b").get("/status", bearer("b")).status()).isEqualTo(401);
            client(server, "ops").send("PUT", "/map/k?map=b-map", "v");
            assertThat(kept.next().data().path("value").asText()).isEqualTo("v");
        }
    }

    @Test
    void replacingOrDeletingATokenFileWithdrawsItsToken() throws Exception {
        Path file = TestAuthority.write(dir.resolve("token"), secret("old"));
        try (Member member = Raft.options().ephemeral().start(":0");
                HttpServer server = HttpServer.options().tokenFile(file).start(member, ":0")) {
            Client client = new Client(server);
            try (Client.Stream tail = client.follow("/log?from=1000", bearer("old"))) {
                TestAuthority.write(file, secret("new") + "\r\n");
                assertThat(tail.next().data().toString()).contains("token was withdrawn");
            }
            assertThat(client.get("/status", bearer("old")).status()).isEqualTo(401);
            try (Client.Stream tail = client.follow("/log?from=1000", bearer("new"))) {
                Files.delete(file);
                assertThat(tail.next().data().toString()).contains("token was withdrawn");
            }
            assertThat(client.get("/status").status()).isEqualTo(401);
        }
    }

    /** Servers may list their maps in different orders, so none of them can be the default. */
    @Test
    void aRequestThatSelectsNoneOfSeveralMapsOrLockTablesIsRejected() throws Exception {
        try (TeamServer teams = new TeamServer(dir, POLICY);
                HttpServer server = teams.http.start(teams.member(), ":0")) {
            Client ops = client(server, "ops");

            Client.Response put = ops.send("PUT", "/map/k", "v");
            Client.Response acquire = ops.postJson("/locks/l/acquire", "{\"owner\": \"bob\", \"leaseMs\": 600000}");

            assertThat(List.of(put.status(), acquire.status())).containsOnly(400);
            assertThat(put.text()).contains("?map=NAME");
            assertThat(acquire.text()).contains("?locks=NAME");
            assertThat(ops.get("/map/k?map=a-map").status()).isEqualTo(404);
            assertThat(ops.get("/locks?locks=a-locks").text()).doesNotContain("bob");
        }
    }

    @Test
    void auditModeGivesAnonymousCallersAndTheReadTokenNoNewRights() throws Exception {
        try (TeamServer teams = new TeamServer(dir, "mode audit\ngrant anonymous monitor *");
                HttpServer server = teams.http.readToken(secret("read")).start(teams.member(), ":0")) {
            Client anonymous = anonymous(server);

            assertThat(client(server, "a").get("/keys?map=a-map").status()).isEqualTo(200);
            assertThat(anonymous.get("/status").status()).isEqualTo(200);
            assertThat(anonymous.get("/keys?map=a-map").status()).isEqualTo(401);
            assertThat(anonymous
                            .send("PUT", "/map/k?map=a-map", "v", bearer("read"))
                            .status())
                    .isEqualTo(403);
        }
    }

    /** The server finds the policy of a proxied member through the identity of its {@code closed()} future. */
    @Test
    void aWrappedMemberKeepsItsPolicyOrIsRejected() throws Exception {
        try (TeamServer teams = new TeamServer(dir, POLICY)) {
            Member member = teams.member();
            try (HttpServer server = teams.http.start(wrap(member, member.closed()), ":0")) {
                assertThat(client(server, "b").get("/keys?map=a-map").status()).isEqualTo(403);
            }
            assertThatThrownBy(
                            () -> teams.http.start(wrap(member, member.closed().copy()), ":0"))
                    .isInstanceOf(StartException.class);
        }
    }

    private static Member wrap(Member member, CompletableFuture<Void> closed) {
        return (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (proxy, method, arguments) ->
                        method.getName().equals("closed") ? closed : method.invoke(member, arguments));
    }

    @Test
    void theAuditLogHasRoutesAndTargetsButNoData() throws Exception {
        List<String> lines = new CopyOnWriteArrayList<>();
        AccessControl control = AccessControl.byAuthorizer(
                (principal, role, group, machine) -> principal.name().endsWith("/ops"),
                new AuditLog(InstantSource.system(), lines::add));
        try (TeamServer teams = new TeamServer(dir, POLICY);
                Member member = teams.member();
                HttpServer server = new HttpServer(
                        resources -> new MemberApi(
                                resources.contextOf(
                                        member,
                                        Optional.empty(),
                                        teams.http.settings().maps(),
                                        ServedRecipes.NONE),
                                List.of()),
                        () -> control,
                        Permission.NO_GROUP,
                        member.closed(),
                        ":0",
                        teams.http)) {
            Client ops = client(server, "ops");
            ops.send("PUT", "/quota?map=b-map", "{\"quotaBytes\": 9000}");
            ops.send("DELETE", "/members/17", "");
            client(server, "a").send("PUT", "/map/private-key?map=a-map", "private value");
            ops.get("/status", bearer("private"));
        }

        assertThat(lines).noneMatch(line -> line.contains("private")).allMatch(line -> line.contains("\"127.0.0.1:"));
        assertThat(lines.stream().map(Client::json))
                .extracting(line -> line.path("outcome").asText() + " "
                        + line.path("action").asText())
                .containsExactly(
                        "allowed PUT /quota for */b-map {\"quotaBytes\":9000}",
                        "allowed DELETE /members/17",
                        "denied PUT /map/{key}",
                        "denied authenticate over HTTP");
    }

    @Test
    void aTeamsAdministratorRetiresOnlyItsOwnStateMachines() throws Exception {
        try (TeamServer teams = new TeamServer(dir, "grant spiffe://test/a admin */a-*");
                HttpServer server = teams.http.start(teams.member(), ":0")) {
            Client a = client(server, "a");

            assertThat(a.postJson("/retirement", "{\"machine\": \"a-queue\"}").status())
                    .isEqualTo(204);
            for (String other : List.of("b-queue", "*", "")) {
                assertThat(a.postJson("/retirement", "{\"machine\": \"" + other + "\"}")
                                .status())
                        .isEqualTo(403);
            }
        }
    }
}
