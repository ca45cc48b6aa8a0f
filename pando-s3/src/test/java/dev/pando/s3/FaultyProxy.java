package dev.pando.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** An HTTP proxy on loopback that records requests and injects faults. Each connection carries one request. */
final class FaultyProxy implements AutoCloseable {
    /** What the proxy does with a request. The connection is closed afterwards. */
    interface Fault {
        void apply(Exchange exchange) throws IOException, InterruptedException;
    }

    private record Rule(Pattern request, AtomicInteger remaining, Fault fault) {}

    static final int ALWAYS = Integer.MAX_VALUE;

    private final URI server;
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Rule> rules = new CopyOnWriteArrayList<>();
    private final List<String> heads = new CopyOnWriteArrayList<>();

    FaultyProxy(URI server) throws IOException {
        this.server = server;
        threads.execute(this::accept);
    }

    /** Has a host name, because the SDK would choose path-style addressing by itself for an IP address. */
    URI endpoint() {
        return URI.create("http://localhost:" + listener.getLocalPort());
    }

    /** Applies a fault to the next requests whose head contains the pattern. The earliest rule wins. */
    void inject(String pattern, int times, Fault fault) {
        rules.add(new Rule(Pattern.compile(pattern), new AtomicInteger(times), fault));
    }

    /** Returns the heads of the requests so far that contain the pattern. */
    List<String> requests(String pattern) {
        return heads.stream().filter(Pattern.compile(pattern).asPredicate()).toList();
    }

    static Fault error(int status, String code) {
        return exchange ->
                exchange.respond(status, "<Error><Code>" + code + "</Code><Message>Injected</Message></Error>");
    }

    /** Forwards the request, but returns only the first bytes of the response's body. */
    static Fault breakAfter(int bytes) {
        return exchange -> exchange.forward(bytes);
    }

    /** Blocks until the proxy is closed. */
    static void hang() throws InterruptedException {
        new CountDownLatch(1).await();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                threads.execute(() -> serve(client));
            }
        } catch (IOException e) {
            // The proxy is closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            Exchange exchange = new Exchange(client, server);
            heads.add(exchange.head());
            faultFor(exchange.head()).apply(exchange);
        } catch (IOException | InterruptedException e) {
            // The client has disconnected, or the proxy is closed.
        }
    }

    private Fault faultFor(String head) {
        for (Rule rule : rules) {
            if (rule.request().matcher(head).find() && rule.remaining().getAndDecrement() > 0) {
                return rule.fault();
            }
        }
        return breakAfter(Integer.MAX_VALUE);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
