package dev.pando.client;

import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ThreadEventLoop;
import dev.pando.transport.Transport;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The loop thread, callback thread and transport of a client of a single cluster. Thread-safe. */
public final class DedicatedResources implements ClientResources {
    private static final AtomicInteger CLIENT_COUNT = new AtomicInteger();
    private static final long THREAD_END_TIMEOUT_MS = 5_000;

    private final String name = "pando-client-" + CLIENT_COUNT.incrementAndGet();
    private final CallbackThread callbacks = new CallbackThread(name + "-callbacks", DedicatedResources::logStall);
    private final KnownAddresses addresses;
    private final Transport transport;
    private volatile @Nullable ThreadEventLoop ownLoop;
    private volatile boolean ownsTransport = true;

    public DedicatedResources(KnownAddresses addresses, Transport transport) {
        this.addresses = addresses;
        this.transport = transport;
    }

    /** Creates a daemon thread, so that an unclosed client does not keep the JVM alive. */
    public static Thread newDaemonThread(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    }

    private static void logStall(String message, Throwable stack) {
        LoggerFactory.getLogger(RemoteClient.class).warn(message, stack);
    }

    /** Returns the prefix of the threads' names, which is unique in this process. */
    public String name() {
        return name;
    }

    @Override
    public EventLoop newLoop(Consumer<Throwable> onFailure) {
        ThreadEventLoop loop = new ThreadEventLoop(name, DedicatedResources::newDaemonThread, onFailure);
        ownLoop = loop;
        return loop;
    }

    @Override
    public KnownAddresses addresses(EventLoop loop) {
        return addresses;
    }

    @Override
    public Transport transport() {
        return transport;
    }

    /** Makes the caller responsible for closing the transport. */
    public Transport takeTransport() {
        ownsTransport = false;
        return transport;
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public boolean isCallbackThread() {
        return callbacks.isCurrentThread();
    }

    @Override
    public void release() {
        ThreadEventLoop loop = ownLoop;
        if (loop != null && !loop.isRunningHere()) {
            loop.close(); // the client has closed it already, unless its start or its shutdown failed
            Interrupts.runUninterruptibly(() -> loop.thread().join(THREAD_END_TIMEOUT_MS));
        }
        callbacks.close();
        if (ownsTransport) {
            Interrupts.runUninterruptibly(transport::close);
        }
    }
}
