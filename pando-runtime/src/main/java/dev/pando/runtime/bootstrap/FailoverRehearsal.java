package dev.pando.runtime.bootstrap;

import dev.pando.ClientSession;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.bootstrap.MemberBootstrap.Started;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.env.VirtualEnvironment;
import dev.pando.runtime.local.LocalMember;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Warms up the JVM for a failover. A follower has never run the code of candidates and leaders. It would load and link
 * that code just when its cluster has no leader, which takes several times as long as the election. Loading the classes
 * early is not enough, because the JVM links a lambda only when its call site runs.
 *
 * <p>This class therefore runs a whole failover among three throwaway members in a {@link VirtualEnvironment}. It does
 * so once per JVM, on a short-lived thread.
 */
public final class FailoverRehearsal {
    /**
     * The delay before the rehearsal, which leaves the CPUs to the real member's first requests. A member that is still
     * discovering its peers after this long is only waiting for them.
     */
    private static final long DELAY_NANOS = 500_000_000;

    /** Just over an election timeout, during which a new member would not campaign. */
    private static final long SETTLE_NANOS = 1_100_000_000;

    private static final String LEADER = "127.0.0.1:1";
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int MAX_TASKS_PER_STEP = 5_000;
    /** Whether a member of this JVM has started the rehearsal. */
    private static final AtomicBoolean IS_CLAIMED = new AtomicBoolean();

    private final MachineType<byte[], byte[]> type = new MachineType<>("echo", Codec.bytes(), Codec.bytes());
    private final VirtualEnvironment environment = new VirtualEnvironment();
    private final BooleanSupplier isCancelled;

    FailoverRehearsal(BooleanSupplier isCancelled) {
        this.isCancelled = isCancelled;
    }

    /**
     * Starts the rehearsal after a delay, if the options ask for it. Does nothing if there is no thread factory, the
     * loop closes first, or the rehearsal has already started.
     */
    public static void schedule(
            NodeOptions options, @Nullable ThreadFactory threads, EventLoop loop, BooleanSupplier isCancelled) {
        schedule(options, threads, loop, isCancelled, () -> false);
    }

    /** @param isLoading postpones the rehearsal, which would compete with the member's restore and replay for the CPUs */
    static void schedule(
            NodeOptions options,
            @Nullable ThreadFactory threads,
            EventLoop loop,
            BooleanSupplier isCancelled,
            BooleanSupplier isLoading) {
        if (!options.rehearsesFailover() || threads == null) {
            return;
        }
        loop.schedule(DELAY_NANOS, () -> {
            if (isLoading.getAsBoolean()) {
                schedule(options, threads, loop, isCancelled, isLoading);
            } else {
                startOnce(threads, isCancelled);
            }
        });
    }

    private static void startOnce(ThreadFactory threads, BooleanSupplier isCancelled) {
        boolean isFirst = IS_CLAIMED.compareAndSet(false, true);
        if (isFirst) {
            attempt(() -> startThread(threads, isCancelled));
        }
    }

    private static void startThread(ThreadFactory threads, BooleanSupplier isCancelled) {
        Runnable rehearsal = () -> new FailoverRehearsal(isCancelled).run();
        Thread thread = threads.newThread(() -> attempt(rehearsal));
        thread.setName("pando-rehearsal");
        thread.start();
    }

    /** The rehearsal is optional, so a failure only leaves it to the next member that starts. */
    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            IS_CLAIMED.set(false);
            LoggerFactory.getLogger(FailoverRehearsal.class).trace("The failover rehearsal ended early.", e);
        }
    }

    void run() {
        LocalMember leader = start(Intent.START, LEADER);
        LocalMember second = start(Intent.JOIN, "127.0.0.1:2");
        LocalMember third = start(Intent.JOIN, "127.0.0.1:3");
        List<LocalMember> followers = List.of(second, third);
        CompletableFuture<Boolean> settled = new CompletableFuture<>();
        environment.schedule(SETTLE_NANOS, () -> settled.complete(true));
        await(settled);

        // Stop the leader, and send requests to both followers. One of them will lead, and the other will forward.
        leader.stopAsync(null);
        followers.forEach(member -> member.machine(type).submitAsync(new byte[1]));
        for (LocalMember member : followers) {
            ClientSession client = await(member.openClientSession(Duration.ofMinutes(1)));
            await(client.machine(type, 1).submitAsync(new byte[1]));
            await(member.sync().barrierAsync());
        }
    }

    private LocalMember start(Intent intent, String address) {
        RaftOptions options = Raft.options().segmentBytes(SEGMENT_BYTES).machine(type, Echo::new);
        Started started = new MemberBootstrap(environment, options).start(intent, address, List.of(LEADER));
        await(started.ready());
        return started.member();
    }

    /** Runs the virtual environment's tasks on this thread until a step has completed. */
    private <T> T await(CompletableFuture<T> step) {
        for (int tasks = 0; !step.isDone(); tasks++) {
            if (tasks == MAX_TASKS_PER_STEP || isCancelled.getAsBoolean()) {
                throw new CancellationException("A step was abandoned after " + tasks + " tasks.");
            }
            environment.runNextTask();
        }
        return step.join();
    }

    private static final class Echo implements StateMachine<byte[], byte[]> {
        @Override
        public byte[] apply(CommandContext context, byte[] command) {
            return command;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
