package dev.pando.bench;

import dev.pando.core.membership.ClusterId;
import dev.pando.transport.Address;
import dev.pando.transport.Hello;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.BufferedOutput;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.codec.WireFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Collections;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Clients without threads of their own, which complete the handshake and then send only keepalives. */
final class RawClients implements AutoCloseable {
    private static final int CONNECTING_AT_ONCE = 200;
    private static final int MAX_ATTEMPTS = 5;
    private static final char[] PASSWORD = "benchmark".toCharArray();

    private final Address address;
    private final SocketFactory factory;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> keepalives = timer.scheduleAtFixedRate(this::sendKeepalives, 2, 2, TimeUnit.SECONDS);

    /** @param tls the member's files, next to which {@code client.p12} holds the clients' key; null without TLS */
    RawClients(String address, @Nullable TlsOptions tls) throws IOException, GeneralSecurityException {
        this.address = Address.parse(address);
        this.factory = tls == null ? SocketFactory.getDefault() : tlsFactory(Objects.requireNonNull(tls.authorities()));
    }

    private static SocketFactory tlsFactory(Path authority) throws IOException, GeneralSecurityException {
        KeyStore store =
                KeyStore.getInstance(authority.resolveSibling("client.p12").toFile(), PASSWORD);
        try (InputStream in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    /** Connects this many clients, and fails if any of them is refused. */
    void connect(int count) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(CONNECTING_AT_ONCE);
        try {
            Callable<Socket> one = this::connectWithRetries;
            for (Future<Socket> connected : threads.invokeAll(Collections.nCopies(count, one))) {
                connected.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    /** Retries as a real client does, because a handshake may time out on a busy host. */
    private Socket connectWithRetries() throws IOException, WireFormatException {
        for (int attempt = 1; ; attempt++) {
            Socket socket = factory.createSocket(address.host(), address.port());
            try {
                return handshake(socket);
            } catch (IOException e) {
                socket.close();
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private Socket handshake(Socket socket) throws IOException, WireFormatException {
        socket.setTcpNoDelay(true);
        Hello hello = Hello.client(ClusterId.UNKNOWN);
        socket.getOutputStream().write(Handshake.encode(hello));
        FrameInput in = new FrameInput(socket.getInputStream(), 256);
        in.bytes(Handshake.magic().length);
        Verdict verdict = Handshake.decodeVerdict(hello, Objects.requireNonNull(in.frame(FrameBound.HANDSHAKE_BYTES)));
        if (verdict instanceof Verdict.Refusal refusal) {
            throw new IOException(refusal.reason());
        }
        sockets.add(socket);
        return socket;
    }

    private void sendKeepalives() {
        try {
            for (Socket socket : sockets) {
                BufferedOutput out = new BufferedOutput(socket.getOutputStream(), 16);
                FrameCodec.writeKeepalive(out);
                out.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the keepalives. The sockets close when the process ends. */
    @Override
    public void close() throws IOException {
        boolean hasFailed = keepalives.isDone();
        timer.shutdownNow();
        if (hasFailed) {
            throw new IOException("The member closed an idle client's connection.");
        }
    }
}
