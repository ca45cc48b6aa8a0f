package dev.pando.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.HostedGroup;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Takes the documentation's screenshots of the console: three members on ports 10240 to 10242 under varying load, the
 * same cluster with one member down, a map's keys, the other recipes, a service, and a host. Run it manually with an
 * empty data directory and an output directory.
 */
final class ConsolePictures {
    private static final int WIDTH = 1280;
    private static final int HEIGHT = 1150;
    private static final int MARGIN = 16;
    private static final int IN_FLIGHT = 256;
    private static final double ORDERS_A_SECOND = 4_000;

    private ConsolePictures() {}

    public static void main(String[] arguments) {
        Path data = Path.of(arguments[0]);
        Path pictures = Path.of(arguments[1]);
        try (Member one = Raft.options().dataDir(data.resolve("one")).start(":10240");
                Member two = Raft.options().dataDir(data.resolve("two")).join(":10241", List.of(":10240"));
                HttpServer server = HttpServer.start(two, ":0");
                Chromium chromium = new Chromium()) {
            Page dark = chromium.blank(WIDTH, HEIGHT, ColorScheme.DARK);
            try (Member three = Raft.options().dataDir(data.resolve("three")).join(":10242", List.of(":10240"))) {
                append(three, 20);
                Page light = chromium.open(server.uri().toString(), WIDTH, HEIGHT, ColorScheme.LIGHT);
                dark.navigate(server.uri().toString());
                append(one, 20);
                two.transferLeadership(two.self().id());
                append(two, 40);
                take(light, pictures.resolve("console.png"));
            }
            append(two, 15);
            take(dark, pictures.resolve("console-dark.png"));
            takeKeys(chromium, data.resolve("map"), pictures.resolve("console-keys.png"));
            takeRecipes(chromium, WIDTH, ColorScheme.LIGHT, pictures.resolve("console-recipes.png"));
            takeService(chromium, pictures.resolve("console-service.png"));
            takeHost(chromium, data.resolve("hosts"), pictures.resolve("console-host.png"));
        }
    }

    static void takeHost(Chromium chromium, Path data, Path file) {
        try (ServedFleet fleet =
                new ServedFleet(data, "eu-west-1a", "eu-west-1b", "eu-west-1b", "eu-west-1c", "eu-west-1c")) {
            fleet.host(1).start("scratch").close();
            fleet.groups().create(ShardedMap.groups("orders", 24), 3);
            List<HostedGroup> moved = fleet.host(4).groups();
            fleet.hold(moved.get(moved.size() - 1).name());
            fleet.host(4).close();
            CompletableFuture<?> unused = CompletableFuture.runAsync(
                    () -> fleet.groups().drain(fleet.host(4).address()));
            Page page = chromium.open(fleet.url(), WIDTH, 1000, ColorScheme.LIGHT);
            page.getByText("1 group cannot serve").waitFor();
            page.locator("#operations progress:not([value='0']):visible").waitFor();
            take(page, file);
        }
    }

    static void takeRecipes(Chromium chromium, int width, ColorScheme scheme, Path file) {
        try (BusyRecipes served = new BusyRecipes("emails")) {
            Page page = chromium.open(served.server.uri().toString(), width, 3 * HEIGHT, scheme);
            page.locator("#queues td button").click();
            page.locator("#dead-letters table").waitFor();
            BoundingBox first = Objects.requireNonNull(page.locator("#locks").boundingBox());
            BoundingBox last = Objects.requireNonNull(page.locator("#counters").boundingBox());
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(file)
                    .setClip(0, first.y - MARGIN, width, last.y + last.height - first.y + 2 * MARGIN));
        }
    }

    static void takeService(Chromium chromium, Path file) {
        try (ServedShop served = new ServedShop(ServedShop.Storage.SQLITE)) {
            served.placeOrders(2);
            Page page = chromium.open(served.url(), WIDTH, 3 * HEIGHT, ColorScheme.LIGHT);
            ServicePage console = new ServicePage(page);
            console.showTables();
            console.button("#agenda", "Show list").click();
            console.submit("place", "{\"item\": \"tea\", \"count\": 10, \"customer\": \"bob@example.com\"}");
            console.confirm();
            console.result().getByText("out-of-stock").waitFor();
            page.locator("#service tr[data-key=place] [data-label=Errors]")
                    .getByText("1")
                    .waitFor();
            page.waitForFunction("() => !document.querySelector('[aria-busy]')");
            page.mouse().move(0, 0);
            BoundingBox first = Objects.requireNonNull(page.locator("#service").boundingBox());
            BoundingBox last = Objects.requireNonNull(page.locator("#agenda").boundingBox());
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(file)
                    .setClip(0, first.y - MARGIN, WIDTH, last.y + last.height - first.y + 2 * MARGIN));
        }
    }

    private static void takeKeys(Chromium chromium, Path data, Path file) {
        ServedMap served = new ServedMap("settings");
        try (Member member = served.register(Raft.options().dataDir(data)).start(":0");
                HttpServer server = HttpServer.options().map(served).start(member, ":0")) {
            ReplicatedMap map = ReplicatedMap.of(member, served.name());
            map.put("flags/dark-mode", "on".getBytes(UTF_8));
            map.put("limits/uploads", "25 MiB per request".getBytes(UTF_8));
            map.put("services/billing", "{\"host\":\"10.0.0.7\",\"port\":8443,\"healthy\":true}".getBytes(UTF_8));
            map.put("services/search", "{\"host\":\"10.0.0.9\",\"port\":9200,\"healthy\":false}".getBytes(UTF_8));
            map.put("theme/logo", HexFormat.of().parseHex("89504e470d0a1a0a0000000d49484452"));
            Page page = chromium.open(server.uri().toString(), WIDTH, HEIGHT, ColorScheme.LIGHT);
            page.getByText("services/billing").click();
            page.evaluate("document.getElementById('keys').scrollIntoView({block: 'center'})");
            page.mouse().move(0, 0);
            BoundingBox box = Objects.requireNonNull(page.locator("#keys").boundingBox());
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(file)
                    .setClip(0, box.y - MARGIN, WIDTH, box.height + 2 * MARGIN));
        }
    }

    private static void append(Member member, int seconds) {
        Semaphore permits = new Semaphore(IN_FLIGHT);
        long start = System.nanoTime();
        double due = 0;
        for (long number = 1; System.nanoTime() - start < seconds * 1_000_000_000L; number++) {
            double now = (System.nanoTime() - start) / 1e9;
            due += 1 / (ORDERS_A_SECOND * (1 + 0.6 * Math.sin(now / 3) + 0.2 * Math.sin(now * 2)));
            if (due > now) {
                LockSupport.parkNanos((long) ((due - now) * 1e9));
            }
            permits.acquireUninterruptibly();
            member.log()
                    .appendAsync(String.format(Locale.ROOT, "order %d: %d boxes of apples", number, 1 + number % 17)
                            .getBytes(UTF_8))
                    .whenComplete((where, failure) -> permits.release());
        }
        permits.acquireUninterruptibly(IN_FLIGHT);
    }

    private static void take(Page page, Path file) {
        page.screenshot(new Page.ScreenshotOptions().setPath(file));
    }
}
