package dev.pando.campaigns.faulty;

import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineHaltedException;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.client.ThreadlessClient;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers of the simulated application. At a fixed rate, they submit a command to a {@link Ledger} or read one, and
 * pass the outcome to the checks of the {@link Deployment}.
 *
 * <p>A call goes either directly to the member on a node, or through a remote client. The parameter {@code via} is that
 * node, or {@link #VIA_CLIENT}. Runs on the simulation's thread.
 */
public final class Traffic {
    /** A low rate is enough, because one read shows every command that the ledger has applied. */
    private static final int MAX_PER_SECOND = 6;

    private static final int MAX_PENDING_CLIENT_CALLS = 6;

    /** How many of 1,000 calls go to the second ledger, {@link Ledger#SPARE}. */
    private static final int SPARE_PER_MILLE = 200;

    private static final int CLIENT_PER_MILLE = 300;
    private static final int TIMER_PER_MILLE = 100;
    private static final int MIN_REPORT_PER_MILLE = 100;
    private static final int MAX_REPORT_PER_MILLE = 700;
    private static final @Nullable Node VIA_CLIENT = null;

    private final Deployment deployment;
    private final Site site;
    private final SeededRandom random;
    private final long intervalNanos;
    private final LongConsumer onResult;
    private final SimulatedMachine clientMachine;

    /** How many of 1,000 commands reveal the state. With few, a divergence stays undetected for long. */
    private final int reportPerMille;

    private final List<CompletableFuture<?>> clientCalls = new ArrayList<>();
    private @Nullable ThreadlessClient client;
    private int remainingCalls;
    private int lastId;
    private long completed;

    /** @param onResult receives a hash of each result */
    public Traffic(Deployment deployment, int maxOperations, int maxPerSecond, LongConsumer onResult) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.remainingCalls = maxOperations;
        this.intervalNanos = 1_000_000_000L / Math.min(maxPerSecond, MAX_PER_SECOND);
        this.onResult = onResult;
        this.random = site.world.newRandom("callers");
        this.reportPerMille = random.nextInt(MIN_REPORT_PER_MILLE, MAX_REPORT_PER_MILLE);
        this.clientMachine = site.newClientMachine();
    }

    public long completed() {
        return completed;
    }

    /** Makes calls until {@link #stop}. */
    public void run() {
        if (remainingCalls == 0) {
            return;
        }
        remainingCalls--;
        clientCalls.removeIf(CompletableFuture::isDone);
        List<Node> serving = deployment.serving();
        boolean prefersClient = random.happens(CLIENT_PER_MILLE);
        if (prefersClient && clientCalls.size() < MAX_PENDING_CLIENT_CALLS) {
            CompletableFuture<?> outcome = callAtRandom(VIA_CLIENT);
            clientCalls.add(outcome);
        } else if (!serving.isEmpty()) {
            Node node = random.oneOf(serving);
            CompletableFuture<?> unused = callAtRandom(node);
        }
        site.world.time().schedule(intervalNanos, this::run);
    }

    public void stop() {
        remainingCalls = 0;
    }

    /** Ends the client with its pending calls. The next call opens another. */
    void closeClient() {
        clientMachine.kill();
        clientCalls.clear();
        client = null;
    }

    static String chooseLedger(SeededRandom random) {
        boolean isSpare = random.happens(SPARE_PER_MILLE);
        return isSpare ? Ledger.SPARE : Ledger.MAIN;
    }

    /** Half of the calls are reads, and half are commands that every node handles correctly. */
    private CompletableFuture<?> callAtRandom(@Nullable Node via) {
        String ledger = chooseLedger(random);
        int choice = random.nextInt(4);
        return switch (choice) {
            case 0 -> read(via, ledger, Consistency.LINEARIZABLE);
            case 1 -> read(via, ledger, Consistency.LOCAL);
            default -> {
                Command.Kind kind = chooseKind();
                yield submit(via, ledger, kind, Command.NO_MACHINES);
            }
        };
    }

    private Command.Kind chooseKind() {
        int choice = random.nextInt(1_000);
        if (choice < TIMER_PER_MILLE) {
            return Command.Kind.TIMER;
        }
        return choice < TIMER_PER_MILLE + reportPerMille ? Command.Kind.REPORT : Command.Kind.DEPOSIT;
    }

    /**
     * Submits a new command, and checks its outcome.
     *
     * @param affected a bit for each simulated computer that mishandles the command until the application's next
     *     release
     */
    CompletableFuture<Statement> submit(@Nullable Node via, String ledger, Command.Kind kind, int affected) {
        lastId++;
        int fixedIn = deployment.latestRelease() + 1;
        Command command = new Command(lastId, kind, affected, fixedIn);
        BitSet required = deployment.results.required(ledger);
        required.set(command.id());
        Consumer<Statement> check = checker("the result of command " + command.id(), via, ledger, required);
        CompletableFuture<Statement> outcome = sendCommand(via, ledger, command);
        return outcome.whenComplete((result, failure) -> {
            recordOutcome(ledger, command, failure);
            if (failure == null && kind == Command.Kind.REPORT) {
                check.accept(result);
            }
            count(result);
        });
    }

    CompletableFuture<Statement> read(@Nullable Node via, String ledger, Consistency consistency) {
        boolean isLocal = consistency.equals(Consistency.LOCAL);
        BitSet required = isLocal ? new BitSet() : deployment.results.required(ledger);
        Consumer<Statement> check = checker(isLocal ? "a local read" : "a read", via, ledger, required);
        CompletableFuture<Statement> outcome = sendRead(via, ledger, consistency);
        return outcome.thenApply(result -> {
            check.accept(result);
            count(result);
            return result;
        });
    }

    private CompletableFuture<Statement> sendCommand(@Nullable Node via, String ledger, Command command) {
        if (via == null) {
            return client().submit(Ledger.type(ledger, deployment.resultsOf(0)), command);
        }
        return machine(via, ledger).submitAsync(command);
    }

    private CompletableFuture<Statement> sendRead(@Nullable Node via, String ledger, Consistency consistency) {
        if (via == null) {
            return client().read(Ledger.type(ledger, deployment.resultsOf(0)), Command.QUERY, consistency);
        }
        return machine(via, ledger).readAsync(Command.QUERY, consistency);
    }

    private void recordOutcome(String ledger, Command command, @Nullable Throwable failure) {
        boolean isCommitted = failure == null || failure instanceof MachineHaltedException;
        if (isCommitted) {
            deployment.results.committed(ledger, command.id());
        } else if (failure instanceof CommandRejectedException) {
            deployment.skips.rejected(command, failure);
        }
    }

    /** Returns the check for the result of a call that begins now, which must show the required command ids. */
    private Consumer<Statement> checker(String call, @Nullable Node via, String ledger, BitSet required) {
        long beganNanos = site.world.nowNanos();
        String source = call + " of " + ledger + " through " + (via == null ? "the client" : via.address());
        return result -> {
            deployment.results.check(source, ledger, required, result);
            deployment.divergence.checkResult(source, via, ledger, beganNanos, result.error());
        };
    }

    private void count(@Nullable Statement result) {
        if (result != null) {
            completed++;
            onResult.accept(Arrays.hashCode(Statement.CODEC.encode(result)));
        }
    }

    private Machine<Command, Statement> machine(Node node, String ledger) {
        return Objects.requireNonNull(node.serving())
                .machine(deployment.process(node).type(ledger));
    }

    private ThreadlessClient client() {
        if (client == null) {
            clientMachine.startClient((loop, transport) -> {
                SeededRandom clientRandom = random.split();
                client = new ThreadlessClient(loop, transport, clientRandom, site.addresses());
            });
        }
        return Objects.requireNonNull(client);
    }
}
