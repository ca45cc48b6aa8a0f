package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.EmbeddedMember;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a member refuses to start if its URL, its file to import or restore, and its data directory do not belong
 * together. A <i>trial</i> is a cluster that a user has started to try Pando out, and whose directory is left over. A
 * file is <i>used</i> once a cluster has started from it, which a {@code .pando-used} file beside it records.
 */
@Tag("real-clock")
@Tag("extended")
final class WrongStartTest {
    private static final String READ = "SELECT text FROM notes";

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<String> urls = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        urls.forEach(PandoDriver::stop);
    }

    private String url(String name, String parameters) {
        String url = "jdbc:pando:" + dir.resolve(name) + "?" + parameters;
        urls.add(url);
        return url;
    }

    private static String run(String url, String... statements) throws SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            return rows(db, statements);
        }
    }

    private String runAndStop(String name, String parameters, String... statements) throws SQLException {
        String url = url(name, parameters);
        String result = run(url, statements);
        PandoDriver.stop(url);
        return result;
    }

    /** Adds a note to a plain SQLite file, which is created if necessary. */
    private Path fileWithNote(String name, String text) throws SQLException {
        Path file = dir.resolve(name);
        run(
                "jdbc:sqlite:" + file,
                "CREATE TABLE IF NOT EXISTS notes (text)",
                "INSERT INTO notes VALUES ('" + text + "')");
        return file;
    }

    private Path backUp(Member source, String name) throws IOException {
        Path backup = dir.resolve(name);
        try (PandoClient client = PandoClient.connect(source.self().address());
                OutputStream out = Files.newOutputStream(backup)) {
            client.backup(out);
        }
        return backup;
    }

    /** Returns the URL parameters with which one of the peers imports a file. */
    private static String peerParameters(List<String> peers, int index, Path file) {
        return "election-timeout=200ms&peers=" + String.join(",", peers) + "&advertise=" + peers.get(index) + "&import="
                + file;
    }

    private List<String> twoPeers() {
        return Stream.of(ports.address(), ports.address()).sorted().toList();
    }

    @Test
    void aTrialsDirectoryIsRefusedAndKept() throws SQLException {
        Path old = fileWithNote("old.db", "real");
        runAndStop("data", "", "CREATE TABLE notes (text)", "INSERT INTO notes VALUES ('test')");

        assertThatThrownBy(() -> run(url("data", "import=" + old))).hasMessageContaining("started empty");
        assertThatThrownBy(() -> run(url("data", peerParameters(twoPeers(), 1, old))))
                .hasMessageContaining("started empty");

        assertThat(run(url("data", ""), READ)).isEqualTo("test");
    }

    @Test
    void aTrialOfAnEarlierStateOfTheFileIsRefused() throws IOException, SQLException {
        Path old = fileWithNote("old.db", "early");
        runAndStop("trial", "import=" + old, READ);
        fileWithNote("old.db", "late");

        assertThatThrownBy(() -> run(url("trial", "import=" + old))).hasMessageContaining("other data");

        Files.delete(dir.resolve("old.db.pando-used"));
        assertThat(run(url("data", "import=" + old), READ)).isEqualTo("early late");
    }

    @Test
    void anEmptyPeerDoesNotJoinARunningTrial() throws SQLException {
        List<String> peers = twoPeers();
        run(url("trial", "election-timeout=200ms&found=true&listen=" + peers.get(0)), "CREATE TABLE notes (text)");
        String importing = url("data", peerParameters(peers, 1, fileWithNote("old.db", "real")));

        assertThatThrownBy(() -> run(importing)).hasMessageContaining("started empty");

        assertThat(dir.resolve("data/identity")).doesNotExist();
    }

    @Test
    void aCopyOfTheFileAndAMissingFileFitTheImportedCluster() throws IOException, SQLException {
        Path old = fileWithNote("old.db", "a");
        Path copy = dir.resolve("copy.db");
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + old);
                Statement sql = plain.createStatement()) {
            rows(plain, "PRAGMA journal_mode = WAL", "INSERT INTO notes VALUES ('b')");
            sql.executeUpdate("backup to " + copy);
            runAndStop("data", "import=" + old, "INSERT INTO notes VALUES ('c')");
        }

        assertThat(runAndStop("data", "import=" + old, READ)).isEqualTo("a b c"); // the write-ahead log is gone
        assertThat(runAndStop("data", "import=" + copy, READ)).isEqualTo("a b c");
        Files.delete(old);
        assertThat(runAndStop("data", "import=" + old, READ)).isEqualTo("a b c");
    }

    @Test
    void aUsedFileIsNotImportedAgainUntilItsRecordIsDeleted() throws IOException, SQLException {
        Path old = fileWithNote("old.db", "unspent");
        runAndStop("data", "import=" + old, "UPDATE notes SET text = 'spent'");
        Path record = dir.resolve("old.db.pando-used");
        String asPeer = peerParameters(List.of(ports.address()), 0, old);

        assertThatThrownBy(() -> run(url("unmounted", "import=" + old))).hasMessageContaining("delete " + record);
        assertThatThrownBy(() -> run(url("unmounted", asPeer))).hasMessageContaining("delete " + record);

        Files.delete(record);
        assertThat(run(url("unmounted", "import=" + old), READ)).isEqualTo("unspent");
    }

    @Test
    void aUsedFileIsNotImportedAgainAfterItHasChanged() throws SQLException {
        Path old = fileWithNote("old.db", "unspent");
        runAndStop("data", "import=" + old, "UPDATE notes SET text = 'spent'");
        run("jdbc:sqlite:" + old, "ANALYZE");

        assertThatThrownBy(() -> run(url("unmounted", "import=" + old))).hasMessageContaining("old.db.pando-used");
    }

    @Test
    void aTrialDirectoryDoesNotServeBesideTheClusterThatItIsToJoin() throws SQLException {
        String listen = "listen=" + ports.address();
        runAndStop("portless", "", "CREATE TABLE notes (text)");
        runAndStop("listening", listen + "&found=true", "CREATE TABLE notes (text)");
        Member real = PandoDriver.start(url("real", "found=true&listen=127.0.0.1:0"), Raft.options());
        String join = listen + "&join=" + real.self().address();

        for (String trial : List.of("portless", "listening")) {
            assertThatThrownBy(() -> run(url(trial, join))).hasMessageContaining("join with an empty directory");
        }
    }

    @Test
    void aTrialDirectoryDoesNotServeWhileTheClusterThatItIsToJoinIsDown() throws SQLException {
        String address = ports.address();
        runAndStop("portless", "", "CREATE TABLE notes (text)");
        runAndStop("listening", "found=true&listen=" + address, "CREATE TABLE notes (text)");
        runAndStop("imported", "import=" + fileWithNote("old.db", "a"), READ);
        String join = "listen=" + address + "&join=" + ports.address();

        for (String trial : List.of("portless", "listening", "imported")) {
            assertThatThrownBy(() -> run(url(trial, join))).hasMessageContaining("join with an empty directory");
        }

        assertThat(run(url("listening", join + "," + address), "SELECT count(*) FROM notes"))
                .isEqualTo("0");
    }

    @Test
    void aRestoredMemberRestartsWithItsUsualOptionsBeforeOthersJoin() throws IOException, SQLException {
        Member source = PandoDriver.start(url("source", "found=true&listen=127.0.0.1:0"), Raft.options());
        String listen = "listen=" + ports.address();
        String restore = listen + "&found=true&restore=" + backUp(source, "notes.backup");
        runAndStop("data", restore, "CREATE TABLE notes AS SELECT 'a' AS text");

        assertThat(run(url("data", listen + "&join=" + ports.address()), READ)).isEqualTo("a");
    }

    @Test
    void aRunningApplicationDoesNotStartAgainFromADirectoryThatHasVanished() throws IOException, SQLException {
        String url = url("data", "");
        run(url, "CREATE TABLE notes (text)", "INSERT INTO notes VALUES ('a')");
        Member member =
                EmbeddedMember.of(DriverUrl.parse(url, new Properties())).member();
        member.close(); // as after a failure of its disk
        Files.move(dir.resolve("data"), dir.resolve("moved"));

        assertThatThrownBy(() -> run(url)).hasMessageContaining("no longer has");

        Files.move(dir.resolve("moved"), dir.resolve("data"));
        assertThat(run(url, READ)).isEqualTo("a");
        PandoDriver.stop(url);
        Files.move(dir.resolve("data"), dir.resolve("moved"));
        assertThat(run(url, "SELECT count(*) FROM sqlite_schema")).isEqualTo("0");
    }

    @Test
    void aUsedBackupIsNotRestoredAgain() throws IOException, SQLException {
        Member source = PandoDriver.start(url("source", "found=true&listen=127.0.0.1:0"), Raft.options());
        Path backup = backUp(source, "notes.backup");
        runAndStop("data", "restore=" + backup, "CREATE TABLE notes (text)");

        assertThatThrownBy(() -> run(url("unmounted", "restore=" + backup))).hasMessageContaining("already started");
    }

    @Test
    void aTrialOfAnEarlierBackupIsRefused() throws IOException, SQLException {
        String url = url("source", "found=true&listen=127.0.0.1:0");
        Member source = PandoDriver.start(url, Raft.options());
        run(url, "CREATE TABLE notes (text)", "INSERT INTO notes VALUES ('early')");
        Path early = backUp(source, "early.backup");
        run(url, "INSERT INTO notes VALUES ('late')");
        Path late = backUp(source, "late.backup");
        runAndStop("trial", "restore=" + early, READ);

        assertThatThrownBy(() -> run(url("trial", "restore=" + late), READ)).hasMessageContaining("other data");

        assertThat(run(url("trial", "restore=" + early), READ)).isEqualTo("early");
        assertThat(run(url("data", "restore=" + late), READ)).isEqualTo("early late");
    }

    @Test
    void aFirstStartThatFailsDoesNotUseUpTheFile() throws IOException, SQLException {
        Path old = fileWithNote("old.db", "a");
        Files.createFile(dir.resolve("no-directory"));

        assertThatThrownBy(() -> run(url("no-directory/data", "import=" + old))).hasMessageContaining("no-directory");

        assertThat(run(url("data", "import=" + old), READ)).isEqualTo("a");
    }

    @Test
    void aFileWithoutTablesIsNotImported() throws IOException, SQLException {
        Path empty = Files.createFile(dir.resolve("empty.db"));
        Path opened = dir.resolve("opened.db");
        run("jdbc:sqlite:" + opened, "PRAGMA journal_mode = WAL");

        for (Path file : List.of(empty, opened)) {
            assertThatThrownBy(() -> run(url("data", "import=" + file)))
                    .hasMessageContainingAll(file.toString(), "has no tables");
        }
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @Test
    void peersWithUnequalFilesDoNotStart() throws Exception {
        assertPeersAreRefused(fileWithNote("one.db", "a"), fileWithNote("other.db", "b"), "holds other data");
    }

    @Test
    void theRecordOfAnyPeerPreventsASecondImport() throws Exception {
        Path used = fileWithNote("used.db", "a");
        Path fresh = Files.copy(used, dir.resolve("fresh.db"));
        runAndStop("data", "import=" + used, READ);

        assertPeersAreRefused(fresh, used, "already started");
    }

    /** A peer that fails first may leave the other one waiting, so only one of them must report the mistake. */
    private void assertPeersAreRefused(Path first, Path second, String reason) throws InterruptedException {
        List<String> peers = twoPeers();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CompletionService<String> starts = new ExecutorCompletionService<>(threads);
            Future<String> unusedFirst = starts.submit(() -> run(url("peer0", peerParameters(peers, 0, first))));
            Future<String> unusedSecond = starts.submit(() -> run(url("peer1", peerParameters(peers, 1, second))));

            assertThatThrownBy(starts.take()::get).hasMessageContaining(reason);
        } finally {
            threads.shutdownNow();
        }
        assertThat(dir.resolve("peer0/identity")).doesNotExist();
    }

    @Test
    void aPlainUrlHasNoAddressAndCanGrowIntoACluster() throws SQLException {
        runAndStop("first", "found=true&listen=127.0.0.1:0", "CREATE TABLE notes (text)");
        String plain = url("first", "");
        Member alone = PandoDriver.start(plain, Raft.options());
        run(plain, "INSERT INTO notes VALUES ('a')");
        assertThat(alone.self().address()).isEqualTo("no-network.invalid:0");
        PandoDriver.stop(plain);

        Member grown = PandoDriver.start(url("first", "listen=127.0.0.1:0"), Raft.options());
        String second = url("second", "listen=127.0.0.1:0&join=" + grown.self().address());

        assertThat(run(second, READ)).isEqualTo("a");
        PandoDriver.stop(second);
        assertThatThrownBy(() -> run(url("second", ""))).hasMessageContaining("Add the option listen or peers");
    }
}
