package dev.pando.bench.service;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.bench.load.Medians;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Semaphore;

/**
 * Compares how long three members take to deliver an outbox's backlog, and how long they take for new messages. Each
 * message of the backlog has failed once, and the backlog is timed from the end of its back-off. The argument is a
 * scratch directory; the script {@code tables} passes it.
 */
public final class OutboxBacklogBenchmark {
    private static final int MESSAGES = 20_000;
    private static final int MESSAGES_PER_COMMAND = 500;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = Integer.getInteger("rounds", 7);

    private static final Outbox<Mail> MAILS = Outbox.of("mails", Mail.class);
    private static final Service SERVICE = Service.named("mails").command("send", Send.class);

    private final Semaphore accepted = new Semaphore(0);

    record Mail(int number, boolean failsOnce) {}

    record Send(int first, boolean failsOnce) implements Command<Void> {}

    private OutboxBacklogBenchmark() {}

    public static void main(String[] args) throws IOException {
        new OutboxBacklogBenchmark().run(Path.of(args[0]));
    }

    private void run(Path scratch) throws IOException {
        RaftOptions options = SERVICE.transactional(Tables.onHeap())
                .onVoidCommand(Send.class, (tx, send) -> {
                    for (int i = 0; i < MESSAGES_PER_COMMAND; i++) {
                        tx.send(MAILS, new Mail(send.first() + i, send.failsOnce()));
                    }
                })
                .onOutbox(MAILS, this::deliver)
                .register(Raft.options());
        try (ThreeMembers members = new ThreeMembers(scratch, options)) {
            ServiceClient client = SERVICE.of(members.leader());
            Medians medians = new Medians();
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                Medians results = round < 0 ? new Medians() : medians;
                double newMs = timeNewMessages(client) / 1e6;
                double backlogMs = timeBacklog(client) / 1e6;
                results.add("new messages, ms", newMs);
                results.add("backlog, ms", backlogMs);
                results.add("time of the backlog, against new messages", backlogMs / newMs);
            }
            medians.printAll(ROUNDS + " rounds");
        }
    }

    private void deliver(UUID id, Mail mail, int attempt) throws IOException {
        if (mail.failsOnce() && attempt == 1) {
            throw new IOException("The receiver is down.");
        }
        accepted.release();
    }

    private long timeNewMessages(ServiceClient client) {
        long startNanos = System.nanoTime();
        send(client, /* failsOnce= */ false);
        accepted.acquireUninterruptibly(MESSAGES);
        return System.nanoTime() - startNanos;
    }

    private long timeBacklog(ServiceClient client) {
        send(client, /* failsOnce= */ true);
        accepted.acquireUninterruptibly();
        long startNanos = System.nanoTime();
        accepted.acquireUninterruptibly(MESSAGES - 1);
        return System.nanoTime() - startNanos;
    }

    private static void send(ServiceClient client, boolean failsOnce) {
        for (int first = 0; first < MESSAGES; first += MESSAGES_PER_COMMAND) {
            client.submit(new Send(first, failsOnce));
        }
    }
}
