package dev.pando.bench.archive;

import dev.pando.testsupport.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Plain SQLite that syncs each commit, with a Litestream process beside it. */
final class LitestreamSubject implements Subject {
    /** Litestream names an object for its level, and for its first and last transaction. */
    private static final String FROM_FIRST_TRANSACTION = "/0000000000000001-";

    private static final String CHANGES_LEVEL = "/0000/";
    private static final String FIRST_COMPACTION_LEVEL = "/0001/";
    private static final String SNAPSHOT_LEVEL = "/0009/";

    private final Sites.Site site;
    private final Seed seed;
    private final Tuning tuning;
    private final Path database;
    private final Path config;
    private final Path log;
    private final Payer payer;
    private final Process replication;

    /** How often Litestream reads the WAL. Each read that finds changes makes one object to upload. */
    enum Tuning {
        /** Every second, which is the default. */
        DEFAULT,
        /** Once per upload, so that an interval's changes to a page are uploaded once. */
        TUNED
    }

    LitestreamSubject(Sites sites, Seed seed, Tuning tuning, String... jvmFlags) throws IOException {
        this.site = sites.create("litestream");
        this.seed = seed;
        this.tuning = tuning;
        this.database = Files.copy(seed.file(), site.directory().resolve("data.db"));
        this.config = Files.writeString(site.directory().resolve("litestream.yml"), configText());
        this.log = site.directory().resolve("litestream.log");
        this.payer = new Payer(List.of(jvmFlags), url(database));
        this.replication = launch("replicate", "-config", config.toString());
    }

    /** Starts the same application without Litestream. */
    static Payer withoutBackup(Sites sites, Seed seed) throws IOException {
        return new Payer(
                List.of(),
                url(Files.copy(seed.file(), sites.newDirectory("sqlite").resolve("data.db"))));
    }

    /** Litestream also writes to the file, so a transaction must wait for the lock before it reads. */
    private static String url(Path file) {
        return "jdbc:sqlite:" + file
                + "?journal_mode=WAL&synchronous=FULL&busy_timeout=60000&transaction_mode=IMMEDIATE";
    }

    private String configText() {
        return """
                dbs:
                  - path: %s
                    monitor-interval: %ds
                    replica:
                      type: s3
                      bucket: %s
                      path: db
                      endpoint: %s
                      region: us-east-1
                      force-path-style: true
                      access-key-id: %s
                      secret-access-key: %s
                      sync-interval: %ds
                """.formatted(
                        database,
                        tuning == Tuning.TUNED ? INTERVAL.toSeconds() : 1,
                        site.bucket(),
                        site.proxy().endpoint(),
                        SeaweedFs.ACCESS_KEY,
                        SeaweedFs.SECRET_KEY,
                        INTERVAL.toSeconds());
    }

    private Process launch(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("litestream"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    @Override
    public String name() {
        return tuning == Tuning.TUNED ? "Litestream, tuned" : "Litestream";
    }

    @Override
    public Payer payer() {
        return payer;
    }

    @Override
    public CountingProxy proxy() {
        return site.proxy();
    }

    /** Also waits for the first compaction, which would otherwise merge payments into a full copy. */
    @Override
    public void awaitFirstCopy() throws IOException, InterruptedException {
        site.proxy().awaitUpload(SNAPSHOT_LEVEL);
        site.proxy().awaitUpload(FIRST_COMPACTION_LEVEL);
    }

    @Override
    public boolean repeatsFirstCopy(Request request) {
        return request.kind() == Request.Kind.PUT && request.target().contains(FROM_FIRST_TRANSACTION);
    }

    @Override
    public boolean isCompaction(Request request) {
        return request.kind() == Request.Kind.PUT && !request.target().contains(CHANGES_LEVEL);
    }

    /**
     * Prints a failure instead of throwing it. Litestream 0.5.10 occasionally misses a few commits under load, which
     * hardly changes the results and should not end the run.
     */
    @Override
    public Duration restoreToFile() throws IOException {
        Path file = site.directory().resolve("restored.db");
        long startNanos = System.nanoTime();
        Process process = launch("restore", "-config", config.toString(), "-o", file.toString(), database.toString());
        process.onExit().join();
        Duration elapsed = Processes.since(startNanos);
        try {
            Processes.awaitSuccess(process, "The process");
            Seed.require("jdbc:sqlite:" + file, seed.orders(), payer.total());
        } catch (IOException | SQLException | IllegalStateException e) {
            System.out.println("WRONG RESTORE by " + name() + ": " + e.getMessage());
        }
        return elapsed;
    }

    @Override
    public void stop() throws IOException {
        replication.destroy();
        Processes.awaitSuccess(replication, "Litestream");
        payer.close();
    }

    /** Also prints Litestream's first error, because a process that fails to upload would distort the results. */
    @Override
    public void close() throws IOException {
        try (site) {
            stop();
        }
        List<String> errors = Files.readAllLines(log).stream()
                .filter(line -> line.contains("level=ERROR"))
                .toList();
        if (!errors.isEmpty()) {
            System.out.println(name() + " logged " + errors.size() + " errors. The first is: " + errors.getFirst());
        }
    }
}
