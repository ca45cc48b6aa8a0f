package dev.pando.runtime.env;

import dev.pando.HostOptions;
import dev.pando.access.AccessControl;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.LoopPool;
import dev.pando.internal.loop.LoopPool.Mode;
import dev.pando.internal.loop.LoopTimer;
import dev.pando.storage.Disk;
import dev.pando.transport.Transport;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The production environment of a host. Its loops share one {@link LoopPool} per {@link LoopKind} and one timer. A pool
 * that is never used starts no thread. Thread-safe.
 */
public final class PooledEnvironment extends SystemEnvironment {
    /** The notifier pool's threads while no subscriber blocks. */
    private static final int NOTIFIER_THREADS = 2;

    private final LoopTimer timer;
    private final Map<LoopKind, LoopPool> pools = new EnumMap<>(LoopKind.class);

    /** @param name the prefix of the threads' names, such as {@code pando-host-10240} */
    public PooledEnvironment(
            String name,
            ThreadFactory threads,
            Disk disk,
            Transport transport,
            @Nullable AccessControl access,
            Consumer<Throwable> failStart,
            HostOptions options) {
        // The timer's thread may fail to start, so it precedes the share of the process's memory budgets.
        LoopTimer started = new LoopTimer(name + "-timer", threads);
        super(threads, disk, transport, access, failStart);
        this.timer = started;
        for (LoopKind kind : LoopKind.values()) {
            Pool pool = poolFor(kind, options);
            pools.put(kind, new LoopPool(name + "-" + pool.name(), pool.threads(), threads, timer, pool.mode()));
        }
    }

    private record Pool(String name, int threads, Mode mode) {}

    private static Pool poolFor(LoopKind kind, HostOptions options) {
        return switch (kind) {
            case RAFT -> new Pool("raft", options.threads(), Mode.NON_BLOCKING);
            case LOG_WRITER -> new Pool("writer", options.diskThreads(), Mode.BLOCKING);
            case DISK -> new Pool("disk", options.diskThreads(), Mode.BLOCKING);
            case SNAPSHOTS -> new Pool("snapshots", options.threads(), Mode.BLOCKING);
            case MACHINES -> new Pool("machines", options.threads(), Mode.BLOCKING);
            case STORES -> new Pool("stores", Math.max(4, options.threads()), Mode.BLOCKING);
            case BLOCKING_MACHINES -> new Pool("blocking", Math.max(1, options.blockingThreads()), Mode.BLOCKING);
            case QUERIES -> new Pool("queries", Math.max(4, options.threads()), Mode.BLOCKING);
            case BLOCKING_QUERIES ->
                new Pool("blocking-queries", Math.max(4, options.blockingThreads()), Mode.BLOCKING);
            case DELIVERY -> new Pool("delivery", options.threads(), Mode.BLOCKING);
            case NOTIFIER -> new Pool("notifier", NOTIFIER_THREADS, Mode.ELASTIC);
        };
    }

    @Override
    public EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure) {
        return Objects.requireNonNull(pools.get(kind)).loop(onFailure);
    }

    /** Closes the transport, and lets the threads end once they have run what is queued. Does not wait for them. */
    @Override
    public void close() {
        try {
            super.close();
        } finally {
            pools.values().forEach(LoopPool::close);
            timer.close();
        }
    }
}
