package dev.pando.client.hosts;

import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.client.DedicatedResources;
import dev.pando.client.RemoteClient;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.call.StartWatch;
import dev.pando.transport.Address;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link PandoClient#connect}. It connects as the client of a single cluster. If an address turns out to be
 * a host before any member accepts, it returns a {@link HostsClient} instead. Runs on the caller's thread.
 */
public final class ClientConnector {
    private ClientConnector() {}

    /** @param tls the TLS options, or null for plaintext */
    public static PandoClient overTcp(List<String> via, Duration timeout, @Nullable TlsOptions tls) {
        StartWatch watch = new StartWatch("client");
        ThreadFactory threads = watch.watching(DedicatedResources::newDaemonThread);
        Supplier<Transport> tcp = () -> new TcpTransport(
                TcpOptions.builder().threadFactory(threads).tls(tls).build());
        return connect(tcp, tcp, via, timeout, watch);
    }

    /** Connects over a custom transport, whose factory is called at most once. */
    public static PandoClient over(Supplier<? extends Transport> factory, List<String> via, Duration timeout) {
        return connect(factory, null, via, timeout, new StartWatch("client"));
    }

    /** Creates the transport only once the arguments are known to be valid. */
    private static PandoClient connect(
            Supplier<? extends Transport> factory,
            @Nullable Supplier<Transport> reopen,
            List<String> via,
            Duration timeout,
            StartWatch watch) {
        List<String> given = Address.split(via);
        KnownAddresses addresses = new KnownAddresses(given);
        Objects.requireNonNull(timeout, "timeout");
        Interrupts.check("the client connected");
        Transport transport = Objects.requireNonNull(factory.get(), "The transport factory returned null.");
        DedicatedResources resources = new DedicatedResources(addresses, transport);
        RemoteClient client;
        try {
            client = new RemoteClient(resources, watch);
        } catch (Throwable failure) {
            resources.release();
            throw failure;
        }
        try {
            client.connect(timeout);
            return client;
        } catch (Throwable failure) {
            if (failure instanceof NoLeaderException && addresses.hasFoundHost()) {
                HostsClient hosts =
                        new HostsClient(resources.name(), given, timeout, resources.takeTransport(), reopen);
                client.close();
                return hosts;
            }
            client.close();
            throw failure;
        }
    }
}
