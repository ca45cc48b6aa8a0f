package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** All members of one library's group, in this process. Closing the group deletes its data. */
final class Group implements AutoCloseable {
    private static final Duration ELECTION = Duration.ofSeconds(90);
    private static final Duration SETTLING = Duration.ofSeconds(60);

    private final Peer peer;
    private final Peer.Config config;
    private final List<LoadGenerator> loads = new ArrayList<>();

    private Group(Peer peer, Peer.Config config) {
        this.peer = peer;
        this.config = config;
    }

    /** Starts all members and waits for a leader. */
    static Group start(Peer peer, Peer.Config config) throws Exception {
        Group group = new Group(peer, config);
        peer.init(config);
        for (int i = 0; i < config.members(); i++) {
            Files.createDirectories(config.dir(i));
            peer.startMember(i);
        }
        Await.until("a leader", ELECTION, () -> peer.leader() >= 0);
        return group;
    }

    /** Returns a load generator that appends at the leader. */
    LoadGenerator load() {
        LoadGenerator load = new LoadGenerator(peer::append, config.payload(), config.dir());
        loads.add(load);
        return load;
    }

    /** Returns the disk space that the first member's data uses. */
    long usedDiskBytes() throws IOException {
        return Probe.usedDiskBytes(config.dir(0));
    }

    /** Waits until all members have applied the same number of entries, and at least the given number. */
    void settle(long entries) throws InterruptedException {
        Await.until("all members to apply the same entries", SETTLING, () -> isSettled(entries));
    }

    private boolean isSettled(long entries) {
        long first = peer.counter(0).count();
        return first >= entries
                && IntStream.range(1, config.members())
                        .allMatch(i -> peer.counter(i).count() == first);
    }

    /** Waits for the members to catch up, and adds the figures that show whether a measurement is valid. */
    void addChecks(ObjectNode figures) throws InterruptedException {
        long entries = loads.stream().mapToLong(LoadGenerator::acked).sum();
        boolean settled = Await.holds(SETTLING, () -> isSettled(entries));
        long sum = peer.counter(0).sum();
        boolean same = settled
                && IntStream.range(1, config.members())
                        .allMatch(i -> peer.counter(i).sum() == sum);
        figures.put("total_acked", entries)
                .put("consistent", same)
                .put("extra_applied", peer.counter(0).count() - entries);
        for (LoadGenerator load : loads) {
            load.lastFailure().ifPresent(failure -> figures.put("last_failure", failure.toString()));
        }
    }

    @Override
    public void close() {
        try {
            peer.stopAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            throw new IllegalStateException("Stopping the members failed.", e);
        } finally {
            new Scratch(config.dir(), config.ramDir()).delete();
        }
    }
}
