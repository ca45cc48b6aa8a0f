package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.ClosedException;
import dev.pando.InterruptedOperationException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.recipes.QueueItem;
import dev.pando.recipes.ReplicatedQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A replicated queue of outgoing mail, with a worker that sends it. Every process both adds and takes mail. A mail is
 * removed only after it has been sent, and if the sending process dies, another one sends it. Delivery is therefore at
 * least once. A mail that keeps failing ends up in the queue's dead-letter list.
 */
public final class MailRoom implements AutoCloseable {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final int MAX_DELIVERIES = 5;

    private final ReplicatedQueue mails;
    private final Thread worker;

    /**
     * Starts the worker.
     *
     * @param member a member that was started with {@link #options}
     */
    public MailRoom(Member member, Consumer<String> sender) {
        mails = ReplicatedQueue.of(member, "mails");
        mails.limitDeliveries(MAX_DELIVERIES);
        worker = new Thread(() -> sendAll(sender), "mail-room");
        worker.start();
    }

    /** Returns member options with the queue recipe registered. */
    public static RaftOptions options(Path data) {
        return ReplicatedQueue.register(Raft.options().dataDir(data), "mails");
    }

    /** Queues a mail. Returns once the mail is committed, without waiting for it to be sent. */
    public void post(String mail) {
        mails.offer(mail.getBytes(UTF_8));
    }

    private void sendAll(Consumer<String> sender) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                mails.take(LEASE, WAIT).ifPresent(mail -> send(mail, sender));
            } catch (InterruptedOperationException | ClosedException e) {
                return;
            } catch (RaftException e) {
                System.err.println("Could not process the queue; will retry: " + e.getMessage());
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private void send(QueueItem mail, Consumer<String> sender) {
        try {
            sender.accept(new String(mail.bytes(), UTF_8));
            mails.done(mail.token());
        } catch (RuntimeException e) {
            System.err.println("Sending failed; returning the mail to the queue: " + e);
            mails.giveBack(mail.token(), RETRY_DELAY);
        }
    }

    @Override
    public void close() {
        worker.interrupt();
    }

    /** Arguments: {@code LISTEN [OTHER]}. Each line of standard input is queued as a mail. */
    public static void main(String[] args) {
        RaftOptions options = options(Path.of("data", args[0].replace(":", "")));
        try (Member member = args.length == 1 ? options.start(args[0]) : options.join(args[0], List.of(args[1]));
                MailRoom room = new MailRoom(member, mail -> System.out.println("Sent from here: " + mail));
                Scanner lines = new Scanner(System.in, UTF_8)) {
            while (lines.hasNextLine()) {
                room.post(lines.nextLine());
            }
        }
    }
}
