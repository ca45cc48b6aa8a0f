package dev.pando.libraries.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.micrometer.PandoMetrics;
import dev.pando.recipes.FencedLocks;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.testkit.TestCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;

/** Uses each library module once, and returns what it saw. */
public final class Service {
    private static final String ANY_PORT = "127.0.0.1:0";

    private Service() {}

    /** Takes a directory, and whether to serve HTTP, which needs Jackson 2. */
    public static void main(String[] args) throws IOException {
        run(Path.of(args[0]), ANY_PORT, Boolean.parseBoolean(args[1])).forEach(System.out::println);
    }

    static RaftOptions options() {
        return Raft.options().segmentBytes(64 << 10).electionTimeout(Duration.ofSeconds(5));
    }

    public static List<String> run(Path directory, String address, boolean servesHttp) throws IOException {
        List<String> seen = new ArrayList<>();
        RaftOptions orders = options().machineInDirectory(Orders.TYPE, Orders::new);
        RaftOptions all = ReplicatedLock.register(ReplicatedCounter.register(orders, "visits"), "locks");
        try (Member member = all.dataDir(directory.resolve("member")).start(address);
                PandoClient client = PandoClient.connect(member.self().address())) {
            Orders.Receipt receipt = client.machine(Orders.TYPE).submit(Orders.SAMPLE);
            seen.add(new String(Orders.TYPE.results().encode(receipt), UTF_8));
            seen.add(member.machine(Orders.TYPE).queries(Orders.COUNT).read("orders"));
            seen.add(useRecipes(client));
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            new PandoMetrics(member).bindTo(registry);
            seen.add("meters: " + !registry.getMeters().isEmpty());
            registry.close();
        }
        try (Host host = options().dataDir(directory.resolve("host")).host(ANY_PORT, group -> orders)) {
            Member member = host.member("a").orElseGet(() -> host.start("a"));
            seen.add("hosted: "
                    + member.machine(Orders.TYPE).submit(Orders.SAMPLE).number());
        }
        try (TestCluster cluster = TestCluster.start(1, options())) {
            seen.add(servesHttp ? appendOverHttp(cluster.member(0)) : "no HTTP");
        }
        return seen;
    }

    private static String useRecipes(PandoClient client) {
        Lock lock = FencedLocks.of(ReplicatedLock.of(client, "locks"), "service", Duration.ofMinutes(1))
                .get("visits");
        lock.lock();
        try {
            return "visits: " + ReplicatedCounter.of(client, "visits").incrementAndGet();
        } finally {
            lock.unlock();
        }
    }

    private static String appendOverHttp(Member member) throws IOException {
        try (HttpServer server = HttpServer.options().start(member, ANY_PORT)) {
            HttpURLConnection connection =
                    (HttpURLConnection) server.uri().resolve("/log").toURL().openConnection();
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setRequestProperty("Connection", "close");
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write("{\"payload\":\"hello\"}".getBytes(UTF_8));
            }
            try (InputStream in = connection.getInputStream()) {
                return "HTTP: " + new String(in.readAllBytes(), UTF_8).contains("\"index\"");
            }
        }
    }
}
