package dev.pando.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.example.Shop.FindOrder;
import com.example.Shop.FindStock;
import com.example.Shop.Order;
import com.example.Shop.Place;
import com.example.Shop.Restock;
import com.example.Shop.Stock;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.PandoClient;
import dev.pando.applications.ShopProcess.Release;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the processes of {@code examples/shop} while customers order over HTTP. {@code -Dpando.kills} sets the number
 * of kills, which alternate between the leader and a follower.
 */
@Tag("real-clock")
@Timeout(3_600) // allows for many kills; each wait has a timeout of its own
final class ShopTest {
    private static final int KILLS = Integer.getInteger("pando.kills", Form.CURRENT.kills());
    private static final int CUSTOMERS_PER_KILL = 30;

    /** Customers want two items on average, so the last customers of a round find too few. */
    private static final int STOCK_PER_KILL = 54;

    private static final ObjectMapper JSON = new ObjectMapper();

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path directory;

    private final List<ShopProcess> shops = new ArrayList<>();
    private final ExecutorService customers = Executors.newFixedThreadPool(6);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The first response that each customer has received. */
    private final Map<Integer, Reply> replies = new ConcurrentHashMap<>();

    private List<String> peers;
    private int rounds;
    private int restartsFromSnapshots;

    private record Reply(int status, String body) {}

    private void start(Release release) throws IOException {
        peers = List.of(ports.address(), ports.address(), ports.address());
        for (String address : peers) {
            Path own = directory.resolve("shop-" + shops.size());
            ShopProcess shop = new ShopProcess(own, peers, address, "http://" + ports.address());
            shops.add(shop);
            shop.install(release);
            shop.start();
        }
        for (ShopProcess shop : shops) {
            shop.awaitReady();
        }
    }

    @AfterEach
    void stop() {
        customers.shutdownNow();
        shops.forEach(ShopProcess::kill);
    }

    @Test
    void killsAndRepeatedKeysLeaveEveryOrderOnceAndLoseNoEmail() throws Exception {
        start(Release.TABLES);
        killInTurn(KILLS);
        checkAll();
    }

    @Test
    void killsAWipedDiskAndARollingMigrationLeaveEqualDatabases() throws Exception {
        assumeTrue(KILLS > 1, "The short form has no time for a second shop.");
        start(Release.SQLITE);
        killInTurn(KILLS / 3);
        killUnderLoad(leader(), /* wipes= */ true);
        killInTurn(KILLS / 3);
        for (int i = 0; i < shops.size(); i++) {
            shops.get(i).install(Release.SQLITE_MIGRATED);
            killUnderLoad(i, /* wipes= */ false);
        }
        killInTurn(KILLS - 2 * (KILLS / 3));
        checkAll();

        for (ShopProcess shop : shops) {
            shop.catchUp();
        }
        shops.forEach(ShopProcess::kill);
        List<String> dump = shops.get(0).dump();
        assertThat(dump)
                .anyMatch(row -> row.matches("orders\\|1\\|.*\\|-?\\d+"))
                .anyMatch(row -> row.matches("orders.*\\|null"));
        assertThat(shops.get(1).dump()).isEqualTo(dump);
        assertThat(shops.get(2).dump()).isEqualTo(dump);
    }

    private void killInTurn(int kills) throws Exception {
        for (int i = 0; i < kills; i++) {
            killUnderLoad((leader() + rounds % 2) % shops.size(), /* wipes= */ false);
        }
    }

    private void checkAll() throws Exception {
        List<Order> orders = acknowledgedOrders();
        for (ShopProcess shop : shops) {
            checkState(shop, orders);
        }
        int emails = checkEmails(orders);
        for (ShopProcess shop : shops) {
            assertThat(shop.log()).as("the log of %s", shop.url).noneMatch(line -> line.contains(" ERROR "));
        }
        if (KILLS > 1) { // the first kill may precede the first snapshot
            assertThat(restartsFromSnapshots).isPositive();
        }
        System.out.printf(
                Locale.ROOT,
                "%d kills, %d restarts from a snapshot, %d customers, %d orders, %d emails%n",
                rounds,
                restartsFromSnapshots,
                replies.size(),
                orders.size(),
                emails);
    }

    private void restock(int round) throws Exception {
        for (int instance = 0; instance < shops.size(); instance++) {
            Reply reply = submit(instance, "restock", "restock-" + round, new Restock("tea", STOCK_PER_KILL));
            assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        }
    }

    private void killUnderLoad(int victimIndex, boolean wipes) throws Exception {
        int round = rounds;
        rounds++;
        restock(round);
        ShopProcess victim = shops.get(victimIndex);
        List<Future<?>> load = startCustomers(round, 0, 1, 2);
        Await.result("orders before the kill", load.get(CUSTOMERS_PER_KILL / 3));
        victim.kill();
        if (wipes) {
            victim.wipe();
        }
        Await.result("orders after the kill", load.get(CUSTOMERS_PER_KILL * 2 / 3));
        victim.start();
        load.forEach(customer -> Await.result("an order", customer));
        long snapshotIndex = victim.awaitReady();
        if (snapshotIndex > 0) {
            restartsFromSnapshots++;
        }
        // The restarted instance must know the keys in its snapshot, and those that it has missed.
        startCustomers(round, victimIndex).forEach(customer -> Await.result("a repeated order", customer));
    }

    private int leader() {
        try (PandoClient client = PandoClient.connect(peers, RealClock.TIMEOUT)) {
            String url = client.leaderAttributes().get("url");
            List<String> urls = shops.stream().map(shop -> shop.url).toList();
            assertThat(urls).contains(url);
            return urls.indexOf(url);
        }
    }

    /** Lets each customer of a round send its order to all of these instances. Customers begin at different ones. */
    private List<Future<?>> startCustomers(int round, int... instances) {
        List<Future<?>> load = new ArrayList<>();
        for (int i = 0; i < CUSTOMERS_PER_KILL; i++) {
            int customer = round * CUSTOMERS_PER_KILL + i;
            load.add(customers.submit(() -> {
                for (int turn = 0; turn < instances.length; turn++) {
                    order(customer, instances[(customer + turn) % instances.length]);
                }
                return null;
            }));
        }
        return load;
    }

    private void order(int customer, int instance) throws Exception {
        Reply reply = submit(instance, "place", "order-" + customer, commandOf(customer));
        if (reply.status() != 200) {
            assertDeclaredError(reply, "out-of-stock");
        }
        replies.putIfAbsent(customer, reply);
        assertThat(reply).as("the repeated order of customer %d", customer).isEqualTo(replies.get(customer));
    }

    private static void assertDeclaredError(Reply reply, String error) throws IOException {
        assertThat(reply.status()).as(reply.body()).isEqualTo(409);
        assertThat(JSON.readTree(reply.body()).path("error").asText())
                .as(reply.body())
                .isEqualTo(error);
    }

    private static Place commandOf(int customer) {
        return new Place("tea", 1 + customer % 3, "customer-" + customer);
    }

    private List<Order> acknowledgedOrders() throws IOException {
        List<Order> orders = new ArrayList<>();
        for (Map.Entry<Integer, Reply> reply : replies.entrySet()) {
            if (reply.getValue().status() == 200) {
                Order order = JSON.readValue(reply.getValue().body(), Order.class);
                assertThat(new Place(order.item(), order.count(), order.customer()))
                        .isEqualTo(commandOf(reply.getKey()));
                orders.add(order);
            }
        }
        assertThat(orders.stream().map(Order::id).sorted().toList())
                .isNotEmpty()
                .isEqualTo(LongStream.rangeClosed(1, orders.size()).boxed().toList());
        return orders;
    }

    private void checkState(ShopProcess shop, List<Order> orders) throws Exception {
        for (Order order : orders) {
            assertThat(read(shop, "find-order", new FindOrder(order.id()))).isEqualTo(found(order));
        }
        assertDeclaredError(read(shop, "find-order", new FindOrder(orders.size() + 1)), "no-such-order");
        long sold = orders.stream().mapToLong(Order::count).sum();
        assertThat(read(shop, "find-stock", new FindStock("tea")))
                .isEqualTo(found(new Stock("tea", (long) rounds * STOCK_PER_KILL - sold)));
    }

    /** Returns the number of emails, including duplicates. */
    private int checkEmails(List<Order> orders) throws IOException, InterruptedException {
        List<String> customers = orders.stream().map(Order::customer).toList();
        try (WatchService changes = FileSystems.getDefault().newWatchService()) {
            for (ShopProcess shop : shops) {
                shop.watchEmails(changes);
            }
            while (!recipients().containsAll(customers)) {
                WatchKey change = changes.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
                assertThat(change).as("the next email").isNotNull();
                change.pollEvents();
                change.reset();
            }
        }
        List<String> recipients = recipients();
        assertThat(recipients).hasSameElementsAs(customers);
        return recipients.size();
    }

    private List<String> recipients() throws IOException {
        List<String> recipients = new ArrayList<>();
        for (ShopProcess shop : shops) {
            recipients.addAll(shop.recipients());
        }
        return recipients;
    }

    private static Reply found(Object value) throws IOException {
        return new Reply(200, JSON.writeValueAsString(value));
    }

    /** Fails over like a load balancer. Only one instance is down at a time, so the next one must respond. */
    private Reply submit(int instance, String name, String key, Object command) throws Exception {
        HttpRequest.Builder request = requestWith(command).header("Idempotency-Key", key);
        try {
            return send(shops.get(instance), "commands/" + name, request);
        } catch (IOException e) {
            return send(shops.get((instance + 1) % shops.size()), "commands/" + name, request);
        }
    }

    private Reply read(ShopProcess shop, String name, Object query) throws Exception {
        return send(shop, "queries/" + name, requestWith(query));
    }

    private static HttpRequest.Builder requestWith(Object body) throws IOException {
        return HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(JSON.writeValueAsString(body)));
    }

    private Reply send(ShopProcess shop, String path, HttpRequest.Builder builder) throws Exception {
        HttpRequest request = builder.uri(URI.create(shop.url + "/services/shop/" + path))
                .timeout(RealClock.TIMEOUT)
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.body().strip());
    }
}
