package dev.pando.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Agenda;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.testkit.TestCluster;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
}
