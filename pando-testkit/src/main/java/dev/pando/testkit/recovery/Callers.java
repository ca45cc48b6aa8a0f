package dev.pando.testkit.recovery;

import dev.pando.ClusterReplacedException;
import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.client.ThreadlessClient;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Writes and reads through members, through one client that stays open, and through clients that are opened often. */
public final class Callers {
    /** A low rate is enough, because each read checks all writes. */
    private static final int MAX_PER_SECOND = 8;

    private static final int REOPEN_PER_MILLE = 300;
    private static final int MAX_PENDING = 4;

    private final Site site;
    private final SeededRandom random;
    private final long intervalNanos;
    private final LongConsumer onResult;
    private final SimulatedMachine lastingMachine;
    private final SimulatedMachine briefMachine;
    private final BitSet acknowledged = new BitSet();
    private @Nullable Remote lasting;
    private @Nullable Remote brief;
    private int remaining;
    private int lastId;
    private long completed;

    /** @param onResult receives a hash of each result */
    public Callers(Site site, int maxOperations, int maxPerSecond, LongConsumer onResult) {
        this.site = site;
        this.remaining = maxOperations;
        this.intervalNanos = 1_000_000_000L / Math.min(maxPerSecond, MAX_PER_SECOND);
        this.onResult = onResult;
        this.random = site.world.newRandom("callers");
        this.lastingMachine = site.newClientMachine();
        this.briefMachine = site.newClientMachine();
    }

    public long completed() {
        return completed;
    }

    /** Makes calls until {@link #stop}. */
    public void run() {
        if (remaining == 0) {
            return;
        }
        remaining--;
        switch (random.nextInt(3)) {
            case 0 -> callMember();
            case 1 -> callLastingClient();
            default -> callBriefClient();
        }
        site.world.time().schedule(intervalNanos, this::run);
    }

    public void stop() {
        remaining = 0;
    }

    /** Writes and then reads through a new client that has all addresses. */
    CompletableFuture<?> probe() {
        Remote client = new Remote(briefMachine, site.addresses());
        return write(client).thenCompose(done -> read(client));
    }

    private void callMember() {
        List<Node> nodes = site.nodes(node -> node.canCommit() && !node.machine.isWitness());
        if (!nodes.isEmpty()) {
            CompletableFuture<?> unused =
                    call(new Local(Objects.requireNonNull(random.oneOf(nodes).serving())));
        }
    }

    private void callLastingClient() {
        if (lasting == null || lasting.isReplaced) {
            lasting = new Remote(lastingMachine, site.addresses());
        }
        lasting.callUnlessBusy();
    }

    private void callBriefClient() {
        if (brief == null || random.happens(REOPEN_PER_MILLE)) {
            List<String> via = new ArrayList<>(site.addresses());
            Collections.rotate(via, random.nextInt(via.size()));
            int count = random.nextBoolean() ? via.size() : 1 + random.nextInt(via.size());
            brief = new Remote(briefMachine, via.subList(0, count));
        }
        brief.callUnlessBusy();
    }

    private CompletableFuture<?> call(Route route) {
        return random.nextBoolean() ? write(route) : read(route);
    }

    private CompletableFuture<Void> write(Route route) {
        lastId++;
        int id = lastId;
        return route.submit(id).thenAccept(index -> {
            count(index);
            acknowledged.set(id);
            route.servedBy().acknowledged(id, Codec.longs().decode(index));
        });
    }

    private CompletableFuture<Void> read(Route route) {
        BitSet before = (BitSet) acknowledged.clone();
        return route.query().thenAccept(ids -> {
            count(ids);
            site.oracle.checkRead(route.servedBy(), before, BitSet.valueOf(ids));
        });
    }

    private void count(byte[] result) {
        completed++;
        onResult.accept(Arrays.hashCode(result));
    }

    private interface Route {
        CompletableFuture<byte[]> submit(long id);

        CompletableFuture<byte[]> query();

        /** Returns the cluster that has just completed a call. */
        Generation servedBy();
    }

    private final class Local implements Route {
        private final LocalMember member;

        Local(LocalMember member) {
            this.member = member;
        }

        @Override
        public CompletableFuture<byte[]> submit(long id) {
            return member.machine(IdSet.DATA).submitAsync(id);
        }

        @Override
        public CompletableFuture<byte[]> query() {
            return member.machine(IdSet.DATA).readAsync(0L, Consistency.LINEARIZABLE);
        }

        @Override
        public Generation servedBy() {
            return site.oracle.generation(member.cluster());
        }
    }

    private final class Remote implements Route {
        private final List<String> via;
        private final KnownAddresses addresses;
        private final long openedNanos = site.world.nowNanos();
        private @Nullable ThreadlessClient client;
        private @Nullable Generation used;
        private int pending;
        private boolean isReplaced;

        Remote(SimulatedMachine machine, List<String> via) {
            this.via = via;
            this.addresses = new KnownAddresses(via);
            machine.kill();
            machine.startClient((loop, transport) ->
                    client = new ThreadlessClient(loop, transport, random.split(), addresses, 900_000));
        }

        void callUnlessBusy() {
            if (pending < MAX_PENDING) {
                pending++;
                CompletableFuture<?> unused = call(this).whenComplete((done, failure) -> {
                    pending--;
                    isReplaced |= failure != null && failure.getCause() instanceof ClusterReplacedException;
                });
            }
        }

        @Override
        public CompletableFuture<byte[]> submit(long id) {
            return Objects.requireNonNull(client).submit(IdSet.DATA, id);
        }

        @Override
        public CompletableFuture<byte[]> query() {
            return Objects.requireNonNull(client).read(IdSet.DATA, 0L, Consistency.LINEARIZABLE);
        }

        @Override
        public Generation servedBy() {
            Generation now = site.oracle.generation(addresses.cluster());
            if (used == null && site.isCalmSince(openedNanos)) {
                site.oracle.checkChoice("a new client", via, openedNanos, now);
            } else if (used != null && used != now) {
                site.oracle.fail(OperatorCheck.NO_WAY_BACK, "a client of " + used + " was served by " + now);
            }
            used = now;
            return now;
        }
    }
}
