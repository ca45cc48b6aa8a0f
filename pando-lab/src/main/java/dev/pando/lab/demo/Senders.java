package dev.pando.lab.demo;

import dev.pando.Appended;
import dev.pando.PandoClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Appends the demo's input file through several clients concurrently, with one {@link Sender} each. Owns their threads
 * and clients.
 */
final class Senders implements AutoCloseable {
    private final List<Sender> senders = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<PandoClient> clients;
    private final Acknowledgements acknowledgements;

    /**
     * @param throttle decides when each line may be sent
     * @param progress receives the number of acknowledged lines
     */
    Senders(Input input, List<PandoClient> clients, Throttle throttle, LongConsumer progress) throws IOException {
        this(input, clients, Senders::toLog, throttle, progress);
    }

    /** @param destinations returns where a client writes its lines */
    Senders(
            Input input,
            List<PandoClient> clients,
            Function<PandoClient, Sender.Destination> destinations,
            Throttle throttle,
            LongConsumer progress)
            throws IOException {
        this.clients = List.copyOf(clients);
        this.acknowledgements = new Acknowledgements(progress);
        for (int i = 0; i < clients.size(); i++) {
            SenderLines lines = input.linesOf(i, clients.size());
            Sender sender =
                    new Sender(lines, destinations.apply(clients.get(i)), throttle, acknowledgements, System::nanoTime);
            senders.add(sender);
            Thread thread = Thread.ofPlatform().daemon().name("sender-" + i).unstarted(sender);
            threads.add(thread);
        }
    }

    private static Sender.Destination toLog(PandoClient client) {
        return (position, line) -> client.appendAsync(line).thenApply(Appended::index);
    }

    void start() {
        threads.forEach(Thread::start);
    }

    int count() {
        return senders.size();
    }

    Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    /**
     * Waits until every sender has an acknowledgement for a line submitted after this call, which shows that it has
     * reached the current members.
     */
    void awaitEachAcknowledged(Duration limit) throws InterruptedException {
        long nowNs = System.nanoTime();
        acknowledgements.awaitUntil(
                "every sender has received an acknowledgement",
                () -> senders.stream().allMatch(sender -> sender.wasAcknowledgedSince(nowNs)),
                limit);
    }

    /** The log index of each sender's first line. That entry's session identifies the sender's other entries. */
    List<OptionalLong> firstIndexes() {
        return senders.stream().map(Sender::firstIndex).toList();
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        clients.forEach(PandoClient::close);
    }
}
