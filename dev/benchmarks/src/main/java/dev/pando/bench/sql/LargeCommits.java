package dev.pando.bench.sql;

import dev.pando.bench.load.Children;
import dev.pando.bench.load.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Measures large and slow transactions in {@link LargeProcess}es. The argument is a scratch directory. */
public final class LargeCommits implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final int IMPORT_ROUNDS = 5;
    private static final int IMPORT_ROWS = 1_000_000;
    private static final int BLOB_BYTES = 10_000;
    private static final long INDEX_MS = 10_000;
    private static final String CUSTOMERS = "CREATE TABLE customers (name TEXT, mail TEXT, photo BLOB)";

    private final List<Process> processes = new ArrayList<>();
    private final Path dir;

    private LargeCommits(Path scratch) throws IOException {
        dir = Files.createTempDirectory(scratch, "run");
    }

    public static void main(String[] args) throws Exception {
        for (String name : List.of("import", "size", "index")) {
            if (name.equals(System.getProperty("only", name))) {
                try (LargeCommits run = new LargeCommits(Path.of(args[0]))) {
                    run.measure(name);
                }
            }
        }
    }

    private void measure(String name) throws IOException {
        switch (name) {
            case "import" -> compareImports();
            case "size" -> commitSizes();
            default -> buildIndex();
        }
    }

    private Process launch(String url) throws IOException {
        Process process =
                Children.launch(List.of("-Xmx256m"), System.getProperty("java.class.path"), LargeProcess.class, url);
        processes.add(process);
        return process;
    }

    private static long millis(Process process, String request) throws IOException {
        return Long.parseLong(Children.ask(process, request));
    }

    private void compareImports() throws IOException {
        Process plain = launch("jdbc:sqlite:" + dir.resolve("plain.db") + "?journal_mode=WAL&synchronous=FULL");
        Process pando = launch("jdbc:pando:" + dir.resolve("data"));
        Children.readLine(plain);
        Children.readLine(pando);
        double[] ratios = new double[IMPORT_ROUNDS];
        for (int round = 0; round < IMPORT_ROUNDS; round++) {
            long plainMs = timeImport(plain);
            long pandoMs = timeImport(pando);
            ratios[round] = (double) pandoMs / plainMs;
            print("Import of %,d rows: plain SQLite %,d ms, Pando %,d ms", IMPORT_ROWS, plainMs, pandoMs);
        }
        Arrays.sort(ratios);
        print("Import: median ratio %.2f", ratios[IMPORT_ROUNDS / 2]);
    }

    private static long timeImport(Process process) throws IOException {
        Children.ask(process, "DROP TABLE IF EXISTS customers");
        Children.ask(process, CUSTOMERS);
        return millis(process, "import " + IMPORT_ROWS + " 0");
    }

    /** Starts three members that keep reading, and returns the first. */
    private Process startCluster() throws IOException {
        List<String> peers = LocalHost.freeAddresses(MEMBERS);
        for (int i = 0; i < MEMBERS; i++) {
            launch("jdbc:pando:" + dir.resolve("member" + i) + "?peers=" + String.join(",", peers) + "&advertise="
                    + peers.get(i));
        }
        for (Process process : processes) {
            Children.readLine(process);
        }
        Process writer = processes.getFirst();
        Children.ask(writer, CUSTOMERS);
        Children.ask(writer, "CREATE TABLE users AS SELECT 'ann' AS name");
        for (Process process : processes) {
            Children.ask(process, "watch");
        }
        return writer;
    }

    private record Report(long slowestReadMs, long mostLiveBytes) {}

    /** Returns the worst values of any member since the last report. */
    private Report report() throws IOException {
        long slowestReadMs = 0;
        long mostLiveBytes = 0;
        for (Process process : processes) {
            Children.ask(process, "SELECT name FROM users"); // the member has now applied the last commit
            String[] values = Children.ask(process, "report").split(" ", -1);
            slowestReadMs = Math.max(slowestReadMs, Long.parseLong(values[0]));
            mostLiveBytes = Math.max(mostLiveBytes, Long.parseLong(values[1]));
        }
        return new Report(slowestReadMs, mostLiveBytes);
    }

    private void commitSizes() throws IOException {
        Process writer = startCluster();
        for (int megabytes : List.of(10, 100, 1_000)) {
            long ms = millis(writer, "import " + megabytes * 1_000_000 / BLOB_BYTES + " " + BLOB_BYTES);
            Report report = report();
            print(
                    "%,d MB: %,d ms, slowest read %,d ms, most heap after a collection %,d MB",
                    megabytes, ms, report.slowestReadMs, report.mostLiveBytes / 1_000_000);
        }
    }

    /** Doubles the table until the statement alone takes long enough. */
    private void buildIndex() throws IOException {
        Process writer = startCluster();
        Children.ask(writer, "import " + IMPORT_ROWS + " 0");
        long buildMs = 0;
        while (buildMs < INDEX_MS) {
            Children.ask(writer, "DROP INDEX IF EXISTS by_name");
            Children.ask(writer, "INSERT INTO customers SELECT mail, name, photo FROM customers");
            Report _ = report();
            Children.ask(writer, "BEGIN");
            buildMs = millis(writer, "CREATE INDEX by_name ON customers (name, mail)");
            long commitMs = millis(writer, "COMMIT");
            long slowestMs = report().slowestReadMs;
            print(
                    "Index: built in %,d ms, committed in %,d ms, slowest read %,d ms, ratio %.3f",
                    buildMs, commitMs, slowestMs, (double) slowestMs / buildMs);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // this module does not depend on Error Prone's annotations
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
