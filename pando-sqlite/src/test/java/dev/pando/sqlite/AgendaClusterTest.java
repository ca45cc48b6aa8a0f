package dev.pando.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.service.Agenda;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.RemoteService;
import dev.pando.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a SQLite service's scheduled commands and deliveries on real members and threads. */
@Tag("real-clock")
@Tag("extended")
final class AgendaClusterTest {
    record Book(String guest) implements Command<Void> {}

    record Remind(String guest) implements Command<Void> {}

    record Pending() implements Query<List<Agenda.Scheduled>> {}

    private static final Outbox<String> MAILS = Outbox.of("mails", String.class);
    private static final Service SERVICE = Service.named("hotel")
            .command("book", Book.class)
            .command("remind", Remind.class)
            .query("pending", Pending.class);
    private static final Service MAILING = Service.named("hotel").command("remind", Remind.class);

    @Test
    void blockedDeliveryHoldsUpNoCommandAndTheNextLeaderRepeatsItsId() throws Exception {
        BlockingQueue<String> attempts = new LinkedBlockingQueue<>();
        AtomicBoolean isDown = new AtomicBoolean(true);
        RaftOptions options = SERVICE.transactional(Sqlite.schema("CREATE TABLE guests (name)"))
                .onVoidCommand(Book.class, (db, book) -> {
                    Sqlite.agenda(db).schedule("now", Instant.EPOCH, new Remind(book.guest));
                    Sqlite.agenda(db).schedule("later", Instant.MAX, new Remind(book.guest));
                })
                .onVoidCommand(Remind.class, (db, remind) -> Sqlite.agenda(db).send(MAILS, remind.guest))
                .onQuery(Pending.class, (db, pending) -> Sqlite.agenda(db).scheduled("l", 10))
                .onOutbox(MAILS, (id, guest) -> {
                    boolean blocks = isDown.getAndSet(false);
                    attempts.add(guest + " " + id);
                    if (blocks) {
                        new CountDownLatch(1).await();
                    }
                })
                .register(Raft.options());
        try (TestCluster cluster = TestCluster.start(options)) {
            PandoClient client = cluster.newClient();
            ServiceClient hotel = SERVICE.of(client);
            assertThat(hotel.read(new Pending())).isEmpty();
            hotel.submit(new Book("ann"));
            String first = attempts.take();
            hotel.submit(new Remind("bo"));
            assertThat(hotel.read(new Pending())).containsExactly(new Agenda.Scheduled("later", Instant.MAX, "remind"));

            cluster.crash(cluster.awaitLeader());

            assertThat(attempts.take()).isEqualTo(first);
            assertThat(attempts.take()).startsWith("bo ");
        }
    }

    private static RaftOptions mailing(Outbox<String> outbox, Outbox.Delivery<String> delivery) {
        return MAILING.transactional(Sqlite.schema("CREATE TABLE guests (name)"))
                .onVoidCommand(Remind.class, (db, remind) -> Sqlite.agenda(db).send(outbox, remind.guest))
                .onOutbox(outbox, delivery)
                .register(Raft.options());
    }

    @Test
    void transferInterruptsADeliveryThatHangs() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        AtomicBoolean isDown = new AtomicBoolean(true);
        RaftOptions options = mailing(MAILS, (id, guest) -> {
            boolean blocks = isDown.getAndSet(false);
            events.add(blocks ? "blocked" : "delivered");
            try {
                new CountDownLatch(blocks ? 1 : 0).await();
            } catch (InterruptedException e) {
                events.add("interrupted");
                throw e;
            }
        });
        try (TestCluster cluster = TestCluster.start(options)) {
            SERVICE.of(cluster.newClient()).submit(new Remind("ann"));
            assertThat(events.take()).isEqualTo("blocked");

            cluster.awaitLeader().transferLeadership();

            assertThat(List.of(events.take(), events.take())).containsExactlyInAnyOrder("interrupted", "delivered");
        }
    }

    @Test
    void transferWaitsForTheRunningDeliveryAndRepeatsNone() throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        Semaphore permits = new Semaphore(1);
        RaftOptions options = mailing(MAILS, (id, guest) -> {
                    received.add(guest);
                    permits.acquire();
                })
                .electionTimeout(Duration.ofSeconds(30));
        try (TestCluster cluster = TestCluster.start(options)) {
            ServiceClient hotel = SERVICE.of(cluster.newClient());
            List.of("a", "b", "c", "d").forEach(guest -> hotel.submit(new Remind(guest)));
            assertThat(List.of(received.take(), received.take())).containsExactly("a", "b");
            Member leader = cluster.awaitLeader();

            CompletableFuture<?> transfer = leader.transferLeadershipAsync();
            hotel.submit(new Remind("e"));
            assertThat(transfer).isNotDone();
            permits.release(100);
            transfer.join();

            assertThat(List.of(received.take(), received.take(), received.take()))
                    .containsExactly("c", "d", "e");
        }
    }

    @Test
    void onlyMemberRecordsItsDeliveriesBeforeItCloses(@TempDir Path dir) throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        Semaphore permits = new Semaphore(0);
        RaftOptions options = mailing(MAILS, (id, guest) -> {
                    received.add(guest);
                    permits.acquire();
                })
                .electionTimeout(Duration.ofSeconds(30))
                .dataDir(dir);
        Member first = options.start("127.0.0.1:0");
        MAILING.of(first).submit(new Remind("a"));
        assertThat(received.take()).isEqualTo("a");

        permits.release(100);
        first.close();

        try (Member second = options.resume("127.0.0.1:0")) {
            MAILING.of(second).submit(new Remind("b"));
            assertThat(received.take()).isEqualTo("b");
        }
    }

    @Test
    void releaseThatLacksAnOutboxBecomesReadyOnlyOnceItsMessagesAreDropped(@TempDir Path dir) {
        try (Member member = mailing(MAILS, (id, guest) -> new CountDownLatch(1).await())
                        .dataDir(dir)
                        .start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            SERVICE.of(client).submit(new Remind("ann"));
        }

        try (Member member = mailing(Outbox.of("letters", String.class), (id, guest) -> {})
                        .dataDir(dir)
                        .resume("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            RemoteService hotel = new RemoteService(client, "hotel");
            SERVICE.of(client).submit(new Remind("bo"));
            assertThat(hotel.run(AgendaRequests.list("", 10), Consistency.LINEARIZABLE)
                            .toString())
                    .contains("message/mails/1");
            assertThat(member.readiness().state()).isEqualTo(Readiness.State.INCOMPATIBLE);
            assertThat(member.readiness().reason()).contains("the outbox 'mails'");

            assertThat(hotel.submit(AgendaRequests.drop("message/mails/1"))).isOne();
            assertThat(hotel.submit(AgendaRequests.drop("message/mails/1"))).isZero();

            member.awaitReady(Duration.ofSeconds(30));
        }
    }
}
