package dev.pando.applications;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.HeapShop;
import com.example.HttpFront;
import com.example.Outbox;
import com.example.Shop;
import com.example.Shop.Email;
import com.example.SqlShop;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.service.Handlers;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One instance of {@code examples/shop} in a JVM of its own, through all restarts. The test's thread controls it. */
final class ShopProcess {
    private static final List<String> FLAGS = List.of(
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-Dsun.net.httpserver.nodelay=true");
    private static final String READY = "ready with snapshot ";
    private static final String EMAILS = "emails";

    final String url;

    private final Path directory;
    private final ProcessBuilder builder;
    private Process process;

    /** The code that an instance runs. */
    enum Release {
        HEAP,
        SQLITE,
        SQLITE_MIGRATED;

        /** Marks the orders that precede it, so the tables differ unless all members run it at one place in the log. */
        private static final String MIGRATION =
                "ALTER TABLE orders ADD COLUMN token; UPDATE orders SET token = random()";

        Handlers<?, ?> handlers() {
            return switch (this) {
                case HEAP -> HeapShop.HANDLERS;
                case SQLITE -> SqlShop.HANDLERS;
                case SQLITE_MIGRATED ->
                    SqlShop.handlers(Shop.SERVICE.version(1), SqlShop.DATABASE.migration(1, MIGRATION));
            };
        }
    }

    ShopProcess(Path directory, List<String> peers, String address, String url) throws IOException {
        this.url = url;
        this.directory = Files.createDirectory(directory);
        this.builder = ChildJvm.builder(FLAGS, Child.class, directory.toString(), String.join(",", peers), address, url)
                .redirectError(Redirect.appendTo(directory.resolve("log").toFile()));
        Files.createFile(directory.resolve(EMAILS));
    }

    /** Chooses the release for the next start. */
    void install(Release release) {
        builder.environment().put("RELEASE", release.name());
    }

    /** Leaves the stopped instance an empty data directory. */
    void wipe() throws IOException {
        Files.move(directory.resolve("data"), directory.resolve("lost"));
    }

    /** Returns the schema and all rows of the killed instance's live database, which is the one with a write-ahead log. */
    List<String> dump() throws IOException, SQLException {
        Path log;
        try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
            log = files.filter(file -> file.endsWith("data.db-wal")).findAny().orElseThrow();
        }
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + log.resolveSibling("data.db"))) {
            List<String> dump = rows(db, "SELECT sql FROM sqlite_schema");
            for (String table : rows(db, "SELECT name FROM sqlite_schema WHERE type = 'table'")) {
                dump.addAll(rows(db, "SELECT '" + table + "', * FROM " + table));
            }
            return dump;
        }
    }

    private static List<String> rows(Connection db, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        ResultSet result = db.createStatement().executeQuery(sql);
        while (result.next()) {
            StringJoiner row = new StringJoiner("|");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                row.add(result.getString(i));
            }
            rows.add(row.toString());
        }
        return rows;
    }

    void start() throws IOException {
        process = builder.start();
    }

    /** Waits until the instance is ready, and returns the index of the snapshot with which it started, or 0. */
    long awaitReady() throws IOException {
        BufferedReader output = process.inputReader();
        Optional<String> ready = Await.inBackground(() -> readyLine(output))
                .completeOnTimeout(Optional.empty(), RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
        assertThat(ready).as("the start of %s, which logged %s", url, log()).isPresent();
        return Long.parseLong(ready.orElseThrow().substring(READY.length()));
    }

    private static Optional<String> readyLine(BufferedReader output) {
        return output.lines().filter(line -> line.startsWith(READY)).findFirst();
    }

    /** Sends SIGKILL, and waits for the process to end. */
    void kill() {
        if (process != null) {
            Await.result(url + " to end", process.destroyForcibly().onExit());
        }
    }

    List<String> log() throws IOException {
        return Files.readAllLines(directory.resolve("log"));
    }

    /** Returns the recipient of each email that this instance has sent. */
    List<String> recipients() throws IOException {
        return Files.readAllLines(directory.resolve(EMAILS));
    }

    /** Runs the example's handlers, outbox and front, with frequent snapshots and a file in place of a mail server. */
    public static final class Child {
        private Child() {}

        public static void main(String[] args) throws IOException {
            PrintStream toTest = System.out;
            System.setOut(System.err); // for the log
            Path directory = Path.of(args[0]);
            RaftOptions options = Cluster.OPTIONS
                    .electionTimeout(Duration.ofSeconds(1)) // the test waits for it after each kill of a leader
                    .compaction(situation -> situation.entries() >= 40)
                    .dataDir(directory.resolve("data"))
                    .peers(args[1]);
            System.setProperty("org.sqlite.tmpdir", directory.toString()); // a killed process leaves its native library
            Handlers<?, ?> handlers = Release.valueOf(System.getenv("RELEASE")).handlers();
            Member member = handlers.register(options).run(args[2]);
            long snapshotIndex = member.status().vitals().storage().snapshotIndex();
            Outbox.deliver(member, handlers.service(), email -> send(email, directory.resolve(EMAILS)));
            HttpFront front = new HttpFront(
                    member, handlers.service(), URI.create(args[3]).getPort(), Executors.newCachedThreadPool());
            member.awaitReady(RealClock.TIMEOUT);
            toTest.println(READY + snapshotIndex);

            System.in.transferTo(OutputStream.nullOutputStream()); // returns if the test's JVM dies
            front.close();
            System.exit(1);
        }

        private static void send(Email email, Path file) {
            try {
                Files.writeString(file, email.to() + "\n", APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
