package dev.pando.client.hosts;

import dev.pando.client.ClientResources;
import dev.pando.client.DedicatedResources;
import dev.pando.client.RemoteClient;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.ApplicationLoop;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.LoopPool;
import dev.pando.internal.loop.LoopTimer;
import dev.pando.transport.Transport;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads and connections that the clients of all groups share. Their event loops run on one pool, and the
 * application's continuations on another, so that a continuation may call blocking methods. Thread-safe.
 */
final class ClientPools {
    /** The size of each pool. */
    static final int THREADS = Math.min(4, Math.max(2, Runtime.getRuntime().availableProcessors()));

    private static final Logger LOG = LoggerFactory.getLogger(RemoteClient.class);

    /** Has stalled continuations reported. They run on behalf of no member. */
    private static final ApplicationLoop CONTINUATIONS =
            new ApplicationLoop(new MemberId(0, 0), ApplicationLoop.Work.NOTIFICATIONS, LOG::warn);

    private final LoopTimer timer;
    private final LoopPool loops;
    private final LoopPool callbacks;
    private final HostConnections connections;

    ClientPools(String name, Transport network, KnownHosts hosts) {
        timer = new LoopTimer(name + "-timer", DedicatedResources::newDaemonThread);
        loops = new LoopPool(name + "-loops", THREADS, DedicatedResources::newDaemonThread, timer);
        callbacks = new LoopPool(
                name + "-callbacks", THREADS, DedicatedResources::newDaemonThread, timer, LoopPool.Mode.BLOCKING);
        connections = new HostConnections(network, this::newLoop, hosts);
    }

    HostConnections connections() {
        return connections;
    }

    /** Returns a loop for tasks that never block. */
    EventLoop newLoop() {
        return loops.loop(ClientPools::logFailure);
    }

    /** @param onRelease receives the result when its client has closed */
    ClientResources resourcesOf(String group, Consumer<ClientResources> onRelease) {
        return new GroupResources(group, onRelease);
    }

    /** Closes the connections, but not the network transport. The threads end once they have run what is queued. */
    void close() {
        connections.close();
        loops.close();
        callbacks.close();
        timer.close();
    }

    private static void logFailure(Throwable failure) {
        LOG.error("A task of the client failed with an internal error.", failure);
    }

    /** One group's share. It is also the executor of that group's continuations. */
    private final class GroupResources implements ClientResources, Executor {
        private final String group;
        private final Consumer<ClientResources> onRelease;
        private final Transport channels;

        /** Never closed, because that would drop the continuations that are queued. */
        private final EventLoop continuations = callbacks.loop(ClientPools::logFailure);

        /** Guarded by this. Once it is set, the pool may be closed. */
        private boolean isReleased;

        GroupResources(String group, Consumer<ClientResources> onRelease) {
            this.group = group;
            this.onRelease = onRelease;
            this.channels = connections.channels(group);
            continuations.runsApplicationCode(CONTINUATIONS);
        }

        @Override
        public EventLoop newLoop(Consumer<Throwable> onFailure) {
            return loops.loop(onFailure);
        }

        @Override
        public KnownAddresses addresses(EventLoop loop) {
            return connections.addresses(group, loop, channels);
        }

        @Override
        public Transport transport() {
            return channels;
        }

        @Override
        public Executor callbacks() {
            return this;
        }

        @Override
        public void execute(Runnable task) {
            synchronized (this) {
                if (!isReleased) {
                    continuations.execute(task);
                    return;
                }
            }
            task.run();
        }

        @Override
        public boolean isCallbackThread() {
            return continuations.needsCurrentThread();
        }

        @Override
        public void release() {
            synchronized (this) {
                isReleased = true;
            }
            channels.close();
            onRelease.accept(this);
        }
    }
}
