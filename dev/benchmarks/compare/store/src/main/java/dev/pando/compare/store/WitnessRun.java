package dev.pando.compare.store;

import dev.pando.Compaction;
import dev.pando.Machine;
import dev.pando.PandoClient;
import dev.pando.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the CLI as a witness with a 64 MiB heap, beside two members with a RocksDB store. The witness joins at half of the
 * state. At the end it is the only source from which a full member can get the other half.
 */
final class WitnessRun {
    private static final int WITNESS = 2;
    private static final int BATCH = 256;
    private static final int JOIN_POLL_MS = 100;
    private static final int JOIN_POLLS = 3_000;

    private final Path root;
    private final List<String> addresses = Child.freeAddresses(WITNESS + 1);
    private final long startNanos = System.nanoTime();

    private WitnessRun(Path root) throws IOException {
        this.root = root;
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        new WitnessRun(Path.of(args[0])).run(Long.parseLong(args[1]) * 1_000_000 / Blocks.BLOCK_BYTES);
        System.exit(0);
    }

    private void run(long blocks) throws Exception {
        List<Child> full = List.of(start(0), start(1));
        Child witness = startWitness();
        verify(full.get(0), 0);
        int killed;
        try (PandoClient client = PandoClient.connect(addresses, Duration.ofMinutes(10))) {
            awaitWitness(client);
            write(client, 0, blocks / 2);
            compact(client, 0, 1);

            witness.kill();
            client.remove(voter(client, WITNESS).id());
            Directories.delete(directory(WITNESS));
            witness = startWitness();
            awaitWitness(client);

            boolean isFirstLeader = Boolean.parseBoolean(full.get(0).call("leads"));
            killed = isFirstLeader ? 0 : 1;
            full.get(killed).kill();
            report("Killed the leader, so every write needs the witness");
            write(client, blocks / 2, blocks);
            compact(client, WITNESS);
        }
        int survivor = 1 - killed;
        full.get(survivor).kill();
        witness.kill();
        witness = startWitness();
        report("Killed the other full member, and restarted the witness");

        Child rebuilt = start(killed);
        verify(rebuilt, blocks);
        long snapshotsReceived = Long.parseLong(rebuilt.call("received"));
        if (snapshotsReceived == 0) {
            throw new AssertionError("The former leader has caught up without the witness's checkpoint.");
        }
        report("Rebuilt the former leader from the witness's checkpoint: all " + blocks + " blocks are intact");
        rebuilt.kill();
        witness.kill(); // fails if the witness has run out of memory
    }

    private void write(PandoClient client, long from, long to) {
        Machine<byte[], Long> store = client.machine(Blocks.TYPE);
        List<CompletableFuture<Long>> pending = new ArrayList<>();
        for (long number = from; number < to; number++) {
            pending.add(store.submitAsync(Blocks.block(number)));
            if (pending.size() == BATCH || number == to - 1) {
                pending.forEach(CompletableFuture::join);
                pending.clear();
            }
        }
        report("Wrote up to " + to * Blocks.BLOCK_BYTES / 1_000_000 + " MB");
    }

    private void compact(PandoClient client, int... members) {
        for (int member : members) {
            Compaction log = client.compact(voter(client, member));
            report("Compacted " + directory(member).getFileName() + ": " + log);
        }
    }

    private static void verify(Child member, long blocks) throws IOException {
        long intact = Long.parseLong(member.call("intact"));
        if (intact != blocks) {
            throw new AssertionError(intact + " blocks are intact, not " + blocks + ".");
        }
    }

    private void awaitWitness(PandoClient client) throws InterruptedException {
        for (int attempt = 0; attempt < JOIN_POLLS; attempt++) {
            if (client.members().roster().voters().size() == addresses.size()) {
                report("The witness has joined");
                return;
            }
            Thread.sleep(JOIN_POLL_MS);
        }
        throw new IllegalStateException("The witness has not joined within five minutes. See witness.log.");
    }

    private Peer voter(PandoClient client, int number) {
        return client.members().roster().voters().stream()
                .filter(peer -> peer.address().equals(addresses.get(number)))
                .findAny()
                .orElseThrow();
    }

    private Child start(int number) throws IOException {
        return new Child(Blocks.class, directory(number), addresses.get(number), String.join(",", addresses));
    }

    private Child startWitness() throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
        arguments.addAll(List.of("-cp", System.getProperty("cli"), "dev.pando.cli.Main", "run", "--witness"));
        arguments.addAll(List.of("--data", directory(WITNESS).toString()));
        arguments.addAll(List.of("--listen", addresses.get(WITNESS), "--peers", String.join(",", addresses)));
        return new Child(directory(WITNESS), arguments);
    }

    private Path directory(int number) {
        return root.resolve(number == WITNESS ? "witness" : "member" + number);
    }

    private void report(String step) {
        System.out.printf(Locale.ROOT, "%6.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, step);
    }
}
