package dev.pando.http;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.access.Policy;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import dev.pando.service.Service;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a member or a host with TLS and an access policy, for two teams. Team a has the state machines {@code a-map},
 * {@code a-locks}, {@code a-queue} and {@code a-counter}, and team b has the like. A request that selects no map or
 * lock table goes to team a's.
 *
 * <p>A policy's grants have the form {@code grant PRINCIPAL ROLE GROUP/MACHINE}, with {@code *} as a wildcard. A grant
 * without a state machine covers the whole group.
 */
public final class TeamServer implements AutoCloseable {
    static final TestAuthority CA = new TestAuthority("authority");

    private final List<ServedMap> maps = List.of(new ServedMap("a-map"), new ServedMap("b-map"));
    private final List<Service> services = List.of(Bank.named("a-bank"), Bank.named("b-bank"));
    public final HttpOptions http;

    private final Path policy;
    private final TlsOptions tls;
    private final List<Runnable> closers = new ArrayList<>();

    public TeamServer(Path dir, String statements) {
        policy = TestAuthority.write(dir.resolve("access"), statements);
        tls = CA.member().in(dir, "member", CA);
        http = HttpServer.options()
                .tls(tls)
                .maps(maps)
                .lockTables(List.of("a-locks", "b-locks"))
                .queues(List.of("a-queue", "b-queue"))
                .counters(List.of("a-counter", "b-counter"))
                .services(services.toArray(Service[]::new));
    }

    private RaftOptions secured() {
        return Raft.options()
                .ephemeral()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .tls(tls)
                .accessFile(policy);
    }

    /** @param group empty for a member without a host */
    private RaftOptions withRecipes(RaftOptions given, String group) {
        RaftOptions options = given;
        for (ServedMap map : maps) {
            if (group.isEmpty()) {
                options = map.register(options);
            } else {
                options = map.registerForGroup(options, group);
            }
        }
        for (String team : List.of("a", "b")) {
            options = ReplicatedLock.register(options, team + "-locks");
            options = ReplicatedQueue.register(options, team + "-queue");
            options = ReplicatedCounter.register(options, team + "-counter");
        }
        for (Service service : services) {
            options = Bank.handlersOf(service).register(options);
        }
        return options;
    }

    /** Starts a member, which {@link #close} stops. */
    public Member member() {
        Member member = withRecipes(secured(), "").start("127.0.0.1:0");
        closers.add(member::close);
        return member;
    }

    /** Serves a host with the given groups. Each map has two shards. */
    HttpServer serveHost(HttpOptions options, String... groups) {
        Host host = secured().host("127.0.0.1:0", group -> withRecipes(Raft.options(), group));
        closers.add(host::close);
        List.of(groups).forEach(host::start);
        return options.shards(2, () -> PandoClient.connect(List.of(host.address()), RealClock.TIMEOUT, tls))
                .start(host, ":0");
    }

    void changePolicy(String statements) {
        TestAuthority.write(policy, statements);
    }

    /** Returns a client whose principal is {@code spiffe://test/NAME}. */
    public static Client client(HttpServer server, String name) throws Exception {
        return new Client(server, HttpsTest.trusting(CA, CA.issue("URI:spiffe://test/" + name)));
    }

    public static Client anonymous(HttpServer server) throws Exception {
        return new Client(server, HttpsTest.trusting(CA, null));
    }

    /** Returns the policy's line that declares the principal {@code token:NAME}. */
    public static String tokenLine(String name) {
        return "token " + name + " sha256:" + Policy.sha256(secret(name)) + "\n";
    }

    static String secret(String name) {
        return "0123456789abcdef-" + name;
    }

    /** Returns the name and value of the header that sends the {@link #secret} of a name. */
    public static String[] bearer(String name) {
        return new String[] {"Authorization", "Bearer " + secret(name)};
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
