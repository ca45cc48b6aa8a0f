package dev.pando.applications;

import static dev.pando.Consistency.LINEARIZABLE;
import static dev.pando.Consistency.LOCAL;
import static dev.pando.Readiness.State.STUCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.pando.Compaction;
import dev.pando.EntryTooLargeException;
import dev.pando.Machine;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Queries;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.applications.Pace.SlowSnapshot;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Request.Post;
import dev.pando.applications.Request.Settle;
import dev.pando.applications.Result.Totals;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The situations that Pando must bring a correct application through. A subclass names the application.
 *
 * <p>Each test gets a new cluster of three members with some data. It fails on a wrong value, a failed call or an
 * {@linkplain Alarms alarm}. Afterwards, every member must hold exactly the acknowledged commands.
 *
 * <p>To add an application, copy {@code HeapLedger}, and add a subclass like {@code H2Test}.
 */
@Tag("real-clock")
@Timeout(600)
abstract class ApplicationSuite {
    private static final Form FORM = Form.CURRENT;
    private static final Duration ENDLESS = Duration.ofHours(1);

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    private final Application application;
    private Cluster cluster;

    ApplicationSuite(Application application) {
        this.application = application;
    }

    /** Returns whether the store survives an interrupt in a query. Pando must not interrupt one that may not. */
    boolean survivesInterrupts() {
        return false;
    }

    @BeforeEach
    void startWithHistory(@TempDir Path directory) {
        cluster = new Cluster(application, directory, ports);
        cluster.start();
        Account account = cluster.newAccount(Pace.HISTORY_ACCOUNT);
        List<Post> posts = Stream.generate(() -> account.next(1_000)).limit(300).toList();
        checkResults(account, posts, submitAll(cluster.leader().ledger(), posts));
    }

    @AfterEach
    void stateIsRightAndNoAlarmWasRaised() {
        assertAll(
                cluster::checkState,
                () -> assertThat(cluster.alarms.raised()).as("alarms").isEmpty(),
                cluster::close);
    }

    @Test
    void bulkLoadReturnsResultsWhileItsBacklogIsApplied() {
        Server follower = cluster.followersFirst().get(0);
        Account account = cluster.newAccount(Pace.BULK_ACCOUNT);
        int count = (int) FORM.backlog().dividedBy(Pace.COMMAND);
        List<Post> posts = Stream.generate(() -> account.next(0)).limit(count).toList();
        CountDownLatch backlogIsCommitted = new CountDownLatch(1);
        CountDownLatch resultsHaveArrived = new CountDownLatch(1);
        follower.pace.hold(posts.get(0), backlogIsCommitted);
        follower.pace.hold(posts.get(count - 1), resultsHaveArrived);
        long lastIndex = cluster.leader().member().status().lastIndex() + count;

        List<CompletableFuture<Result>> results = submitAll(follower.ledger(), posts);
        cluster.await("the backlog to commit", () -> follower.member().status().commitIndex() >= lastIndex);
        backlogIsCommitted.countDown();
        Await.result("a result from the middle of the backlog", results.get(count / 2), FORM.backlog());
        resultsHaveArrived.countDown();
        checkResults(account, posts, results);

        // The replay is as slow as the load was.
        follower.stop();
        cluster.resume(follower, Cluster.OPTIONS, Release.OLD);
        assertThat(follower.ledger().read(account.audit(), LOCAL, ENDLESS)).isEqualTo(account.totals());
        follower.awaitReady();
    }

    @Test
    void slowPlainQueryRunsOnceAndReturnsItsResult() {
        for (Machine<Request, Result> ledger : List.of(cluster.leader().ledger(), cluster.ledgerOfClient())) {
            SlowQuery query = cluster.newQuery(FORM.plainQuery());
            CompletableFuture<?> result = Await.inBackground(() -> ledger.read(query.audit, ENDLESS));
            Server server = query.awaitStart();
            server.allow(STUCK); // the query does hold that member's state machine thread

            Object totals = Await.result("the slow query", result, FORM.plainQuery());

            assertThat(totals).isEqualTo(cluster.totals().times(query.audit.passes()));
            assertThat(query.runs()).containsExactly(server);
            server.awaitReady();
        }
    }

    @Test
    void slowConcurrentQueryRunsOnceOnAFixedStateWhileCommandsContinue() {
        Totals before = cluster.totals();
        SlowQuery ofMember = cluster.newQuery(FORM.concurrentQuery());
        SlowQuery ofClient = cluster.newQuery(FORM.concurrentQuery());
        CompletableFuture<Totals> memberResult =
                startConcurrent(cluster.leader().ledger(), ofMember);
        CompletableFuture<Totals> clientResult = startConcurrent(cluster.ledgerOfNewClient(), ofClient);

        try (Load load = new Load(cluster)) {
            load.awaitProgress();
        }

        assertThat(Await.result("the member's query", memberResult, FORM.concurrentQuery()))
                .isEqualTo(before.times(ofMember.audit.passes()));
        assertThat(Await.result("the client's query", clientResult, FORM.concurrentQuery()))
                .isEqualTo(before.times(ofClient.audit.passes()));
        assertThat(ofMember.runs()).hasSize(1);
        assertThat(ofClient.runs()).hasSize(1);
    }

    @Test
    void cancelledQueryEndsAndLeavesTheStoreUsable() {
        Account account = cluster.newAccount();
        for (Queries<? super Audit, ?> queries : allKindsOfQuery()) {
            SlowQuery query = cluster.newQuery(ENDLESS);
            CompletableFuture<?> result = queries.readAsync(query.audit, LINEARIZABLE);
            Server server = query.awaitStart();

            result.cancel(true);

            checkEndsSafely(query);
            account.post(server.ledger(), 0);
            assertThat(query.runs()).containsExactly(server);
        }
    }

    @Test
    void queryThatTimesOutEndsAndBlamesNoLeader() {
        for (Queries<? super Audit, ?> queries : allKindsOfQuery()) {
            SlowQuery query = cluster.newQuery(ENDLESS);

            RaftException timeout =
                    catchThrowableOfType(RaftException.class, () -> queries.read(query.audit, Duration.ofSeconds(1)));

            assertThat(timeout.mayHaveTakenEffect()).isFalse();
            // On a stalled host, the query may time out before it starts.
            if (!query.runs().isEmpty()) {
                assertThat(timeout).isNotInstanceOf(NoLeaderException.class);
                checkEndsSafely(query);
            }
        }
    }

    @Test
    void queryEndsWhenItsClientOrItsMemberCloses() {
        SlowQuery ofClient = cluster.newQuery(ENDLESS);
        try (PandoClient client = cluster.connect()) {
            startConcurrent(client.machine(application.type(Release.OLD)), ofClient);
        }
        checkEndsSafely(ofClient);

        Server server = cluster.leader();
        SlowQuery concurrent = cluster.newQuery(ENDLESS);
        SlowQuery plain = cluster.newQuery(ENDLESS);
        startConcurrent(server.ledger(), concurrent);
        server.ledger().readAsync(plain.audit, LINEARIZABLE);
        plain.awaitStart();
        server.allow(STUCK); // the plain query holds the thread for as long as the close waits for accepted calls
        cluster.restart(server, Release.OLD);
        concurrent.awaitEnd();
        plain.awaitEnd();
    }

    @Test
    void slowSnapshotDelaysNoCallAndHoldsTheStateAtItsStart() {
        Server server = cluster.leader();
        try (Load load = new Load(cluster)) {
            SlowSnapshot snapshot = server.pace.slowDownNextSnapshot(FORM.snapshot());
            CompletableFuture<Compaction> compaction = server.member().compactAsync();
            Await.result("the snapshot to start", snapshot.started());
            load.awaitProgress();
            assertThat(compaction).isNotDone();
            snapshot.latch().countDown();

            assertThat(Await.result("the snapshot", compaction, FORM.snapshot()).firstIndex())
                    .isGreaterThan(1);
        }

        // The member replays the commands that ran during the snapshot, so the snapshot must not hold them.
        cluster.restart(server, Release.OLD);
    }

    @Test
    void memberThatClosesDuringASlowSnapshotLosesNothing() {
        Server server = cluster.followersFirst().get(0);
        try (Load load = new Load(cluster)) {
            load.awaitProgress();
            SlowSnapshot snapshot = server.pace.slowDownNextSnapshot(Duration.ofSeconds(2));
            snapshot.latch().countDown();
            server.member().compactAsync();
            Await.result("the snapshot to start", snapshot.started());

            cluster.restart(server, Release.OLD);
            load.awaitProgress();
        }
    }

    @Test
    void rollingRestartUnderLoadIsInvisibleAndRaisesTheEntryLimit() {
        int largeNote = 2 << 20;
        RaftOptions raised = Cluster.OPTIONS.maxEntryBytes(4 << 20);
        Account account = cluster.newAccount();
        assertThatThrownBy(() -> account.post(cluster.ledgerOfClient(), largeNote))
                .isInstanceOf(EntryTooLargeException.class);
        compact(cluster.leader()); // so that one member resumes from a snapshot, and the others from their log

        try (Load load = new Load(cluster)) {
            for (Server server : cluster.followersFirst()) {
                load.awaitProgress();
                account.post(server.ledger(), 0);
                server.stop();
                cluster.resume(server, raised, Release.OLD);

                assertThat(server.ledger().read(account.audit(), LOCAL))
                        .as("the first LOCAL read on %s", server)
                        .isEqualTo(account.totals());
                server.awaitReady();
            }
            load.awaitProgress();
        }

        cluster.await(
                "the client to learn the new limit", () -> cluster.client().maxEntryBytes() > largeNote);
        account.post(cluster.ledgerOfClient(), largeNote);
        account.post(cluster.followersFirst().get(0).ledger(), largeNote);
    }

    @Test
    void memberJoinsFromASnapshotUnderLoadAndCanLead() {
        try (Load load = new Load(cluster)) {
            load.awaitProgress();
            cluster.servers.forEach(ApplicationSuite::compact);

            Server joiner = cluster.join();
            joiner.member().transferLeadership(joiner.member().self().id());

            load.awaitProgress();
            assertThat(joiner.member().status().vitals().storage().snapshotsReceived())
                    .isPositive();
        }
    }

    @Test
    void releaseRollsBackUntilItsVersionIsActive() {
        List<Server> upgraded = cluster.followersFirst().subList(1, 3);
        Account account = cluster.newAccount();
        account.post(cluster.ledgerOfClient(), 0);
        Settle settle = new Settle(account.name);

        try (Load load = new Load(cluster)) {
            roll(upgraded, Release.NEW, load);
            assertThatThrownBy(() -> upgraded.get(0).ledger().submit(settle))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("version 1");
            compact(upgraded.get(0)); // the old release must read the new release's snapshot

            roll(upgraded, Release.OLD, load);
            assertThat(cluster.servers).allMatch(server -> activeVersion(server) == 0);

            roll(cluster.followersFirst(), Release.NEW, load);
        }

        cluster.await("version 1", () -> cluster.servers.stream().allMatch(server -> activeVersion(server) == 1));
        Post effect = new Post(account.name, -account.totals().amount(), "settled");
        account.check(effect, upgraded.get(0).ledger().submit(settle));
    }

    private void checkEndsSafely(SlowQuery query) {
        query.awaitEnd();
        if (!survivesInterrupts()) {
            assertThat(query.wasInterrupted()).as("the query was interrupted").isFalse();
        }
    }

    private void roll(List<Server> servers, Release release, Load load) {
        for (Server server : servers) {
            cluster.restart(server, release);
            load.awaitProgress();
        }
    }

    private static int activeVersion(Server server) {
        return server.member()
                .status()
                .machines()
                .orElseThrow()
                .details()
                .get(0)
                .versions()
                .active();
    }

    private static void compact(Server server) {
        Await.result("a snapshot on " + server, server.member().compactAsync());
    }

    /** Returns the handles for plain and concurrent queries, of a member and of the client. */
    private List<Queries<? super Audit, ?>> allKindsOfQuery() {
        Machine<Request, Result> ofMember = cluster.followersFirst().get(0).ledger();
        Machine<Request, Result> ofClient = cluster.ledgerOfClient();
        return List.of(
                ofMember, ofMember.queries(application.audits()), ofClient, ofClient.queries(application.audits()));
    }

    private CompletableFuture<Totals> startConcurrent(Machine<Request, Result> ledger, SlowQuery query) {
        Queries<Audit, Totals> audits = ledger.queries(application.audits());
        CompletableFuture<Totals> result = Await.inBackground(() -> audits.read(query.audit, ENDLESS));
        query.awaitStart();
        return result;
    }

    private static List<CompletableFuture<Result>> submitAll(Machine<Request, Result> ledger, List<Post> posts) {
        return posts.stream().map(ledger::submitAsync).toList();
    }

    private static void checkResults(Account account, List<Post> posts, List<CompletableFuture<Result>> results) {
        for (int i = 0; i < posts.size(); i++) {
            account.check(posts.get(i), Await.result("the result of command " + i, results.get(i)));
        }
    }
}
