package dev.pando.http;

import static dev.pando.http.TeamServer.CA;
import static dev.pando.http.TeamServer.anonymous;
import static dev.pando.http.TeamServer.bearer;
import static dev.pando.http.TeamServer.client;
import static dev.pando.http.TeamServer.secret;
import static dev.pando.http.TeamServer.tokenLine;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessDeniedException;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.access.AccessFile;
import dev.pando.access.AuditLog;
import dev.pando.access.Permission;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.endpoints.MemberApi;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Problems with access control that users reported for other systems, and that Pando must not have. Each test's name
 * ends with the system and the number of its report. {@link TeamServer} explains the policy's notation.
 */
@Tag("slow")
@Tag("real-clock")
class ReportedAccessProblemsTest {
    private static final byte[] VALUE = {1};
    private static final String POLICY = """
            grant cert:app.example.com write */a-*
            grant spiffe://test/b write */b-*
            grant token:a write */a-*
            """ + tokenLine("a");

    private final List<String> auditLines = new CopyOnWriteArrayList<>();

    @TempDir
    private Path dir;

    private TeamServer teams;
    private Member member;

    @BeforeEach
    void start() {
        teams = new TeamServer(dir, POLICY);
        member = teams.member();
    }

    @AfterEach
    void stop() {
        teams.close();
    }

    @Test
    void aClientWatchesAgainOnceItsGrantReturnsUnlikeEtcd10131() {
        try (PandoClient client = connect("CN=app.example.com")) {
            ReplicatedMap map = ReplicatedMap.of(client, "a-map");
            // The first policy has no grants at all. The second keeps the grant, but denies the client.
            for (String withdrawal : List.of("mode enforce", POLICY + "deny cert:app.example.com")) {
                long version = map.put("k", VALUE);
                CompletableFuture<?> ended = map.watch("k", version).nextAsync();
                applyPolicy(withdrawal);
                assertThat(ended)
                        .failsWithin(RealClock.TIMEOUT)
                        .withThrowableThat()
                        .withCauseInstanceOf(AccessDeniedException.class);

                applyPolicy(POLICY);
                CompletableFuture<?> resumed = map.watch("k", version).nextAsync();
                map.put("k", VALUE);

                assertThat(resumed).succeedsWithin(RealClock.TIMEOUT);
            }
        }
    }

    @Test
    void otherPartsOfTheSubjectDoNotAffectAGrantUnlikeStrimzi6099() {
        for (String subject : List.of("CN=app.example.com,OU=unknown", "O=Acme\\, Inc.,OU=x+CN=app.example.com")) {
            try (PandoClient client = connect(subject)) {
                assertThat(ReplicatedMap.of(client, "a-map").put("k", VALUE)).isPositive();
            }
        }
    }

    @Test
    void probesNeedNoCredentialUnlikeEtcd13144() throws Exception {
        ReplicatedMap.of(member, "a-map").put("k", VALUE);
        try (HttpServer server = teams.http.start(member, ":0")) {
            assertThat(anonymous(server).get("/health/live").status()).isEqualTo(200);
            assertThat(anonymous(server).get("/health/ready").status()).isEqualTo(200);
        }
    }

    @Test
    void theBearerSchemeIgnoresCaseUnlikeConsul6568() throws Exception {
        try (HttpServer server = teams.http.start(member, ":0")) {
            Client client = anonymous(server);
            for (String scheme : List.of("bearer ", "BEARER  ")) {
                assertThat(client.get("/keys?map=a-map", "Authorization", scheme + secret("a"))
                                .status())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void aLockWaitKeepsItsTokenBesideACertificateUnlikeEtcd14850() throws Exception {
        try (HttpServer server = teams.http.start(member, ":0")) {
            Client client = client(server, "without-grants");
            for (String owner : List.of("first", "second")) {
                String body = "{\"owner\": \"" + owner + "\", \"leaseMs\": 1000, \"waitMs\": 60000}";
                assertThat(client.postJson("/locks/l/acquire?locks=a-locks", body, bearer("a"))
                                .status())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void aTokenRotatesWithoutARestartAsAskedInConsul7663() throws Exception {
        // A second secret for the same principal, token:a.
        String next = tokenLine("next").replace("token next", "token a");
        try (HttpServer server = teams.http.start(member, ":0")) {
            Client client = anonymous(server);
            applyPolicy(POLICY + next);
            assertThat(client.get("/keys?map=a-map", bearer("a")).status()).isEqualTo(200);
            assertThat(client.get("/keys?map=a-map", bearer("next")).status()).isEqualTo(200);

            applyPolicy(POLICY.replace(tokenLine("a"), next));
            assertThat(client.get("/keys?map=a-map", bearer("a")).status()).isEqualTo(401);
            assertThat(client.get("/keys?map=a-map", bearer("next")).status()).isEqualTo(200);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "creating a symbolic link needs a privilege")
    void aSwappedSymbolicLinkIsReloadedUnlikeKnativeKafkaBroker3323() throws Exception {
        mountSecret("old");
        Path token = Files.createSymbolicLink(dir.resolve("token"), Path.of("..data/token"));
        try (HttpServer server = teams.http.tokenFile(token).start(member, ":0");
                Client.Stream watch = anonymous(server).follow("/map?map=a-map", bearer("old"))) {
            mountSecret("new");

            assertThat(watch.next().data().toString()).contains("token was withdrawn");
            assertThat(anonymous(server).get("/keys?map=a-map", bearer("new")).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void certificatesRotateWithoutARestartUnlikeEtcd7576() throws Exception {
        TestAuthority next = new TestAuthority("next");
        try (HttpServer server = teams.http.start(member, ":0");
                Client.Stream watch = client(server, "b").follow("/map?map=b-map")) {
            next.member().in(dir, "member", next); // overwrites the server's certificate and its trusted CA

            assertThat(watch.next().data().toString()).contains("no longer trusted");
            Client renewed = new Client(server, HttpsTest.trusting(next, next.issue("URI:spiffe://test/b")));
            assertThat(renewed.get("/keys?map=b-map").status()).isEqualTo(200);
        }
    }

    @Test
    void aDenialIsAuditedWithItsCallerUnlikeVault2741() throws Exception {
        try (HttpServer server = auditedServer()) {
            anonymous(server).get("/keys?map=b-map", bearer("a"));
        }
        assertThat(auditLines).singleElement().asString().contains("token:a", "*/b-map", "denied");
    }

    @Test
    void anInvalidTokenIsAuditedWithItsAddressUnlikeConsul4706() throws Exception {
        try (HttpServer server = auditedServer()) {
            anonymous(server).get("/keys?map=a-map", bearer("outdated"));
        }
        assertThat(auditLines).singleElement().asString().contains("127.0.0.1:", "token is invalid");
    }

    @Test
    void secretsInAUrlAreNotAuditedUnlikeVault1820() throws Exception {
        try (HttpServer server = auditedServer()) {
            client(server, "b").get("/map/" + secret("a") + "?map=a-map");
            anonymous(server).get("/keys?map=a-map&token=" + secret("a"));
        }
        assertThat(auditLines).hasSize(2).noneMatch(line -> line.contains(secret("a")));
    }

    private PandoClient connect(String subject) {
        return PandoClient.connect(
                List.of(member.self().address()),
                RealClock.TIMEOUT,
                CA.clientNamed(subject).in(dir, "client", CA));
    }

    private void applyPolicy(String statements) {
        teams.changePolicy(statements);
        AccessControl control = ((AccessControlled) member).accessControl();
        control.refresh();
        control.refresh(); // new content counts once two reads agree
    }

    /** Replaces a secret as Kubernetes does. The file keeps its size and modification time. */
    private void mountSecret(String name) throws Exception {
        Path version = Files.createDirectory(dir.resolve(name));
        Path file = TestAuthority.write(version.resolve("token"), secret(name));
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        Path link = Files.createSymbolicLink(dir.resolve("..next"), version);
        Files.move(link, dir.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Starts a server whose audit log goes to {@link #auditLines}. */
    private HttpServer auditedServer() throws Exception {
        AuditLog audit = new AuditLog(InstantSource.system(), auditLines::add);
        AccessControl control = AccessControl.byFile(AccessFile.open(dir.resolve("access")), audit);
        auditLines.clear();
        return new HttpServer(
                resources -> new MemberApi(
                        resources.contextOf(
                                member, Optional.empty(), teams.http.settings().maps(), ServedRecipes.NONE),
                        List.of()),
                () -> control,
                Permission.NO_GROUP,
                member.closed(),
                ":0",
                teams.http);
    }
}
