package dev.pando.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One member of a service in a JVM of its own, through all restarts. The test's thread controls it. */
class MemberProcess {
    private static final List<String> FLAGS = List.of(
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");
    private static final String READY = "ready with snapshot ";

    final Path directory;

    private final ProcessBuilder builder;
    private Process process;

    /** The main class receives the other arguments, in their order. */
    MemberProcess(Class<?> main, Path directory, List<String> peers, String address, String... more)
            throws IOException {
        this.directory = Files.createDirectory(directory);
        this.builder = ChildJvm.builder(FLAGS, main, directory.toString(), String.join(",", peers), address)
                .redirectError(Redirect.appendTo(directory.resolve("log").toFile()));
        builder.command().addAll(List.of(more));
    }

    /** Chooses the release for the next start. */
    void install(Enum<?> release) {
        builder.environment().put("RELEASE", release.name());
    }

    /** Leaves the stopped instance an empty data directory. */
    void wipe() throws IOException {
        Files.move(directory.resolve("data"), directory.resolve("lost"));
    }

    /**
     * Returns the schema and all rows of the killed instance's live database, which is the one with a write-ahead log.
     * Call it only once, because closing the database deletes that log.
     */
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
        assertThat(ready)
                .as("the start of %s, which logged %s", directory, log())
                .isPresent();
        return Long.parseLong(ready.orElseThrow().substring(READY.length()));
    }

    private static Optional<String> readyLine(BufferedReader output) {
        return output.lines().filter(line -> line.startsWith(READY)).findFirst();
    }

    /** Sends SIGKILL, and waits for the process to end. */
    void kill() {
        if (process != null) {
            Await.result(directory + " to end", process.destroyForcibly().onExit());
        }
    }

    List<String> log() throws IOException {
        return Files.readAllLines(directory.resolve("log"));
    }

    /** Waits until the instance has applied all committed entries. */
    void catchUp() throws IOException {
        process.getOutputStream().write(0);
        process.getOutputStream().flush();
        awaitReady();
    }

    // Called in the child

    /** Sends the standard output to the log, and returns the member's options. */
    static RaftOptions prepareChild(String[] args) {
        System.setOut(System.err);
        System.setProperty("org.sqlite.tmpdir", args[0]); // a killed process leaves its native library
        return Cluster.OPTIONS
                .electionTimeout(Duration.ofSeconds(1)) // the test waits for it after each kill of a leader
                .dataDir(Path.of(args[0], "data"))
                .peers(args[1]);
    }

    /** Responds to {@link #awaitReady} and {@link #catchUp}. Returns if the test's JVM dies. */
    static void serve(Member member, long snapshotIndex, PrintStream toTest, Runnable linearizableRead)
            throws IOException {
        member.awaitReady(RealClock.TIMEOUT);
        toTest.println(READY + snapshotIndex);
        for (int request = System.in.read(); request >= 0; request = System.in.read()) {
            linearizableRead.run();
            toTest.println(READY + snapshotIndex);
        }
    }
}
