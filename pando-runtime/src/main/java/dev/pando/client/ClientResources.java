package dev.pando.client;

import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Transport;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The threads and the transport of one {@link RemoteClient}: its own, or shared with other groups' clients. */
public interface ClientResources {
    /** Creates the client's event loop. Called once. */
    EventLoop newLoop(Consumer<Throwable> onFailure);

    /** Returns the addresses for the client on this loop. Called once. */
    KnownAddresses addresses(EventLoop loop);

    Transport transport();

    /** Runs the application's continuations in order. After {@link #release}, it runs them on the calling thread. */
    Executor callbacks();

    /** Returns whether blocking the current thread could keep {@link #callbacks} from running. */
    boolean isCallbackThread();

    /** Called once, after the client's loop has been closed, or on that loop. */
    void release();
}
