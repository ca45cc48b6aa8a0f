package dev.pando.transport.tls;

import javax.net.ssl.SSLEngine;

/** Runs an {@code SSLEngine}'s delegated tasks (signatures, certificate checks) on the calling thread. */
public final class TlsTasks {
    private TlsTasks() {}

    public static void run(SSLEngine engine) {
        Runnable task;
        while ((task = engine.getDelegatedTask()) != null) {
            task.run();
        }
    }
}
