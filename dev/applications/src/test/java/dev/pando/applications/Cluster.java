package dev.pando.applications;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.pando.Machine;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Result.Totals;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/** The servers and the client of one application, on real sockets and files, with the accounts that they must hold. */
final class Cluster implements AutoCloseable {
    /** Small segments let a compaction delete entries, so that a joining member needs a snapshot. */
    static final RaftOptions OPTIONS =
            Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).segmentBytes(64 << 10);

    private static final int PROBE_INTERVAL_MS = 20;

    final Application application;
    final Alarms alarms = new Alarms();
    final List<Server> servers = new CopyOnWriteArrayList<>();

    private final Path directory;
    private final ReservedPorts ports;
    private final List<Account> accounts = new CopyOnWriteArrayList<>();
    private final Map<Integer, SlowQuery> slowQueries = new ConcurrentHashMap<>();
    private final ScheduledExecutorService prober = Executors.newSingleThreadScheduledExecutor();
    private final List<PandoClient> clients = new ArrayList<>();
    private PandoClient client;

    Cluster(Application application, Path directory, ReservedPorts ports) {
        this.application = application;
        this.directory = directory;
        this.ports = ports;
    }

    /** Starts three members with the old release, and a client. */
    void start() {
        Server first = addServer();
        first.start(options(first, OPTIONS), Release.OLD, options -> options.start(first.address));
        first.awaitReady();
        join();
        join();
        client = connect();
    }

    Server join() {
        Server server = addServer();
        String via = servers.get(0).address;
        server.start(options(server, OPTIONS), Release.OLD, options -> options.join(server.address, via));
        server.awaitReady();
        return server;
    }

    /** Resumes a stopped server's member, without waiting for it to become ready. */
    void resume(Server server, RaftOptions base, Release release) {
        server.start(options(server, base), release, options -> options.resume(server.address));
    }

    void restart(Server server, Release release) {
        server.stop();
        resume(server, OPTIONS, release);
        server.awaitReady();
    }

    private Server addServer() {
        Server server = new Server("server " + servers.size(), ports.address(), application, alarms, slowQueries);
        servers.add(server);
        prober.scheduleWithFixedDelay(() -> probe(server), 0, PROBE_INTERVAL_MS, MILLISECONDS);
        return server;
    }

    private void probe(Server server) {
        try {
            server.probe();
        } catch (RuntimeException e) {
            alarms.raise(server + " failed a probe", e.toString());
        }
    }

    private RaftOptions options(Server server, RaftOptions base) {
        return base.dataDir(directory.resolve("server-" + servers.indexOf(server)));
    }

    PandoClient connect() {
        List<String> addresses = servers.stream().map(server -> server.address).toList();
        PandoClient connected = PandoClient.connect(addresses, RealClock.TIMEOUT);
        clients.add(connected);
        return connected;
    }

    /** Returns the client that stays connected through the whole test, and always runs the old release. */
    PandoClient client() {
        return client;
    }

    Machine<Request, Result> ledgerOfClient() {
        return client.machine(application.type(Release.OLD));
    }

    /** Returns the handle of a client that makes no other calls, which could show that its member is responsive. */
    Machine<Request, Result> ledgerOfNewClient() {
        return connect().machine(application.type(Release.OLD));
    }

    Server leader() {
        return servers.stream()
                .filter(server -> server.member().isLeader())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the order of a rolling restart: the followers, and then the leader. */
    List<Server> followersFirst() {
        Server leader = leader();
        List<Server> order = new ArrayList<>(servers);
        order.remove(leader);
        order.add(leader);
        return order;
    }

    /** Waits for a condition that Pando reports only in a status, and therefore has no event. */
    void await(String what, BooleanSupplier condition) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        Runnable check = () -> {
            if (condition.getAsBoolean()) {
                reached.complete(null);
            }
        };
        Future<?> checks = prober.scheduleWithFixedDelay(check, 0, PROBE_INTERVAL_MS, MILLISECONDS);
        try {
            Await.result(what, reached);
        } finally {
            checks.cancel(false);
        }
    }

    Account newAccount() {
        return newAccount(String.format(Locale.ROOT, "account-%03d", accounts.size()));
    }

    Account newAccount(String name) {
        Account account = new Account(name);
        accounts.add(account);
        return account;
    }

    /** Returns a new query that takes at least this long. Its number of passes identifies it. */
    SlowQuery newQuery(Duration time) {
        int passes = (int) time.dividedBy(Pace.PASS) + 1;
        while (slowQueries.containsKey(passes)) {
            passes++;
        }
        SlowQuery query = new SlowQuery(passes);
        slowQueries.put(passes, query);
        return query;
    }

    /** Returns the totals of all acknowledged commands. */
    Totals totals() {
        return accounts.stream().map(Account::totals).reduce(Totals.NONE, Totals::plus);
    }

    /** Checks that every member accepts a command, and holds exactly the acknowledged ones. No other may be in flight. */
    void checkState() {
        Account account = newAccount();
        servers.forEach(server -> account.post(server.ledger(), 0));
        account.post(ledgerOfClient(), 0);

        Audit everything = new Audit("", 1);
        for (Server server : servers) {
            assertThat(server.ledger().read(everything))
                    .as("a plain query on %s", server)
                    .isEqualTo(totals());
            assertThat(server.ledger().queries(application.audits()).read(everything))
                    .as("a concurrent query on %s", server)
                    .isEqualTo(totals());
            assertThat(server.member().status().vitals().divergedMachines()).isZero();
        }
    }

    /** Closes everything. The cluster then loses its quorum, so alarms no longer count. */
    @Override
    public void close() {
        alarms.close();
        prober.shutdownNow();
        servers.forEach(server -> server.pace.releaseAll());
        clients.forEach(PandoClient::close);
        assertAll(servers.stream().map(server -> server::stop));
    }
}
