package dev.pando.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.pando.Machine;
import dev.pando.Queries;
import dev.pando.RaftException;
import dev.pando.applications.Request.Audit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Request threads that write and read without a pause: two through each member, and two through the client. Each checks
 * every result against its own account.
 *
 * <p>No call may fail, with one exception. A call on a member that the test is closing may fail without effect. Its
 * thread then uses another member, as a load balancer would.
 */
final class Load implements AutoCloseable {
    private static final int WRITERS_PER_ROUTE = 2;

    private final Cluster cluster;
    private final List<Writer> writers = new ArrayList<>();
    private volatile boolean isStopped;

    /** Makes a call through a member or client. */
    private interface Route {
        void call(Consumer<Machine<Request, Result>> call);
    }

    Load(Cluster cluster) {
        this.cluster = cluster;
        for (int i = 0; i < WRITERS_PER_ROUTE; i++) {
            writers.add(new Writer(call -> call.accept(cluster.ledgerOfClient())));
            for (Server server : cluster.servers) {
                writers.add(new Writer(call -> callPreferring(server, call)));
            }
        }
    }

    /** Waits until each thread has completed more commands. */
    void awaitProgress() {
        for (Writer writer : writers) {
            writer.target = writer.rounds + Form.CURRENT.loadRounds();
        }
        for (Writer writer : writers) {
            cluster.await("the load to make progress", () -> writer.rounds >= writer.target || writer.done.isDone());
            if (writer.done.isDone()) {
                writer.finish();
            }
        }
    }

    /** Stops the threads, and fails if one of them has failed. */
    @Override
    public void close() {
        isStopped = true;
        assertAll(writers.stream().map(writer -> writer::finish));
    }

    private void callPreferring(Server preferred, Consumer<Machine<Request, Result>> call) {
        while (true) {
            Server.Run run = runInService(preferred);
            try {
                call.accept(run.ledger);
                return;
            } catch (RaftException e) {
                if (e.mayHaveTakenEffect() || run.isInService()) {
                    throw e;
                }
            }
        }
    }

    private Server.Run runInService(Server preferred) {
        return Stream.concat(Stream.of(preferred), cluster.servers.stream())
                .map(Server::run)
                .filter(run -> run != null && run.isInService())
                .findFirst()
                .orElseThrow();
    }

    private final class Writer {
        private final Account account = cluster.newAccount();
        private final Route route;
        private final CompletableFuture<Void> done;

        private volatile int rounds;
        private volatile int target;

        Writer(Route route) {
            this.route = route;
            this.done = Await.inBackground(this::run);
        }

        private Void run() {
            for (int round = 1; !isStopped; round++) {
                route.call(ledger -> account.post(ledger, 100));
                switch (round % 6) {
                    case 1 -> route.call(ledger -> check(ledger));
                    case 3 -> route.call(ledger -> check(ledger.queries(cluster.application.audits())));
                    case 5 -> route.call(account::postZero);
                    default -> {}
                }
                rounds = round;
            }
            return null;
        }

        private void check(Queries<? super Audit, ?> queries) {
            Object totals = queries.read(account.audit());
            assertThat(totals).as("a read of %s", account.name).isEqualTo(account.totals());
        }

        void finish() {
            Await.result("the writer of " + account.name, done);
        }
    }
}
