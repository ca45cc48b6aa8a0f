package dev.pando.campaigns.recovery;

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

/**
 * The workload of a run with a {@link ClusterOperator}. It writes unique ids to an {@link IdSet} and reads the set
 * back, and the {@link RecoveryOracle} checks each result.
 *
 * <p>After a recovery, the old and the new cluster may both run, and callers differ in how they choose between them.
 * Each call therefore takes one of three routes: directly through a member, through the <i>lasting</i> client, which
 * stays open until its cluster is replaced, or through the <i>brief</i> client, which is often reopened with other
 * addresses.
 */
public final class Callers {
    /** A low rate is enough, because each read checks all writes. */
    private static final int MAX_PER_SECOND = 8;

    private static final int REOPEN_PER_MILLE = 300;
    private static final int MAX_PENDING = 4;
    private static final int ROUTES = 3;
    private static final long SESSION_TTL_MS = 900_000;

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
        site.stopClients = this::stopClients;
    }

    private void stopClients() {
        lastingMachine.kill();
        briefMachine.kill();
        lasting = null;
        brief = null;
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
        int route = random.nextInt(ROUTES);
        switch (route) {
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
            Node node = random.oneOf(nodes);
            LocalMember member = Objects.requireNonNull(node.serving());
            CompletableFuture<?> unused = call(new Local(member));
        }
    }

    private void callLastingClient() {
        if (lasting == null || lasting.isReplaced) {
            lasting = new Remote(lastingMachine, site.addresses());
        }
        lasting.callUnlessBusy();
    }

    private void callBriefClient() {
        if (brief == null) {
            brief = openBriefClient();
        } else {
            boolean reopens = random.happens(REOPEN_PER_MILLE);
            if (reopens) {
                brief = openBriefClient();
            }
        }
        brief.callUnlessBusy();
    }

    /** Opens a client with all or some of the addresses, beginning at a random one. */
    private Remote openBriefClient() {
        List<String> via = new ArrayList<>(site.addresses());
        int rotation = random.nextInt(via.size());
        Collections.rotate(via, rotation);
        int count = via.size();
        boolean usesAll = random.nextBoolean();
        if (!usesAll) {
            count = 1 + random.nextInt(via.size());
        }
        return new Remote(briefMachine, via.subList(0, count));
    }

    private CompletableFuture<?> call(Route route) {
        boolean isWrite = random.nextBoolean();
        if (isWrite) {
            return write(route);
        }
        return read(route);
    }

    private CompletableFuture<Void> write(Route route) {
        lastId++;
        int id = lastId;
        return route.submit(id).thenAccept(index -> {
            count(index);
            acknowledged.set(id);
            Generation server = route.identifyServer();
            server.acknowledged(id, Codec.longs().decode(index));
        });
    }

    private CompletableFuture<Void> read(Route route) {
        BitSet acknowledgedBefore = (BitSet) acknowledged.clone();
        return route.query().thenAccept(ids -> {
            count(ids);
            Generation server = route.identifyServer();
            site.oracle.checkRead(server, acknowledgedBefore, BitSet.valueOf(ids));
        });
    }

    private void count(byte[] result) {
        completed++;
        onResult.accept(Arrays.hashCode(result));
    }

    /** A way to reach the state machine. */
    private interface Route {
        CompletableFuture<byte[]> submit(long id);

        CompletableFuture<byte[]> query();

        /** Returns the cluster that has just completed a call. A client also checks that it may use that cluster. */
        Generation identifyServer();
    }

    /** Calls a member in its own process. */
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
            return member.machine(IdSet.DATA).readAsync(IdSet.QUERY, Consistency.LINEARIZABLE);
        }

        @Override
        public Generation identifyServer() {
            return site.oracle.generation(member.cluster());
        }
    }

    /** Calls through a client. Creating one kills the previous client on the same machine. */
    private final class Remote implements Route {
        private final List<String> via;
        private final KnownAddresses addresses;
        private final long openedNanos = site.world.nowNanos();
        private @Nullable ThreadlessClient client;

        /** The cluster that served the previous call; null before the first response. */
        private @Nullable Generation lastServer;

        private int pending;
        private boolean isReplaced;

        Remote(SimulatedMachine machine, List<String> via) {
            this.via = via;
            this.addresses = new KnownAddresses(via);
            machine.kill();
            machine.startClient((loop, transport) -> {
                SeededRandom clientRandom = random.split();
                client = new ThreadlessClient(loop, transport, clientRandom, addresses, SESSION_TTL_MS);
            });
        }

        void callUnlessBusy() {
            if (pending < MAX_PENDING) {
                pending++;
                CompletableFuture<?> unused = call(this).whenComplete((done, failure) -> {
                    pending--;
                    if (failure != null && failure.getCause() instanceof ClusterReplacedException) {
                        isReplaced = true;
                    }
                });
            }
        }

        @Override
        public CompletableFuture<byte[]> submit(long id) {
            return Objects.requireNonNull(client).submit(IdSet.DATA, id);
        }

        @Override
        public CompletableFuture<byte[]> query() {
            return Objects.requireNonNull(client).read(IdSet.DATA, IdSet.QUERY, Consistency.LINEARIZABLE);
        }

        @Override
        public Generation identifyServer() {
            Generation server = site.oracle.generation(addresses.cluster());
            if (lastServer == null && site.isCalmSince(openedNanos)) {
                site.oracle.checkChoice("a new client", via, openedNanos, server);
            } else if (lastServer != null && lastServer != server) {
                site.oracle.fail(OperatorCheck.NO_WAY_BACK, "a client of " + lastServer + " was served by " + server);
            }
            lastServer = server;
            return server;
        }
    }
}
