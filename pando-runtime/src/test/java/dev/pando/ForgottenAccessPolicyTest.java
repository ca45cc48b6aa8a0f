package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.backup.BackupReader;
import dev.pando.runtime.offline.OfflineBackup;
import dev.pando.storage.FileDisk;
import dev.pando.storage.access.PolicyMarker;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Starts without an access policy on real directories and sockets, after a run or beside a host that enforced one. */
@Tag("slow")
@Tag("real-clock")
final class ForgottenAccessPolicyTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final Authorizer NOTHING = (principal, role, group, machine) -> false;
    private static final RaftOptions OPTIONS = TestOptions.realClock().segmentBytes(64 << 10);

    private final TestAuthority authority = new TestAuthority("authority");

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    private Path folder;

    private RaftOptions in(String name) {
        return OPTIONS.dataDir(folder.resolve(name));
    }

    /** Runs a host with the group "orders", and returns that replica's directory. */
    private Path replicaAfterARunOf(RaftOptions options) throws IOException {
        try (Host host = options.host(LISTEN, group -> OPTIONS)) {
            host.start("orders");
        }
        return HostDirectory.replicasOf(new FileDisk(), options.dataDir(), "orders")
                .get(0);
    }

    @Test
    void theOptionExcludesAPolicy() {
        assertThatThrownBy(() -> OPTIONS.allowNoPolicy().authorizer(NOTHING)).hasMessageContaining("Remove it");
    }

    @Test
    void theStartOfAJoiningHostFailsWithoutAStackTrace() throws ReflectiveOperationException {
        try (CapturedLog log = new CapturedLog();
                Host guarded = in("first").authorizer(NOTHING).host(LISTEN, group -> OPTIONS)) {
            HostOptions joining = HostOptions.defaults().join(guarded.address());

            assertThatThrownBy(() ->
                            in("second").host(LISTEN, group -> OPTIONS, joining).close())
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("--access-file");

            assertThat(guarded.fleet()).isEmpty();
            assertThat(log.lines()).noneMatch(line -> line.startsWith("\tat ") || line.contains("is waiting"));
        }
    }

    @Test
    void aRecoveredDirectoryAndItsCopyStayProtected() {
        in("member").authorizer(NOTHING).start(LISTEN).close();
        try (Recovery recovery = in("member").recovery()) {
            recovery.makeClone();
            recovery.run();
        }

        for (String name : List.of("member", "member.before-recovery")) {
            assertThatThrownBy(() -> in(name).resume(LISTEN).close()).hasMessageContaining("its last run");
        }
    }

    @Test
    void aReplicaDoesNotRunUnprotectedOutsideItsHost() throws IOException {
        Path replica = replicaAfterARunOf(in("host").authorizer(NOTHING));

        assertThatThrownBy(() -> OPTIONS.dataDir(replica).resume(LISTEN).close())
                .hasMessageContaining("its last run");
    }

    @Test
    void aHostWithoutAPolicyDoesNotRunAMemberThatEnforcedOne() throws IOException {
        Path marker = Files.createFile(replicaAfterARunOf(in("host")).resolve(PolicyMarker.NAME));

        try (Host host = in("host").host(LISTEN, group -> OPTIONS)) {
            assertThat(host.member("orders")).isEmpty();
        }
        try (Host host = in("host").allowNoPolicy().host(LISTEN, group -> OPTIONS)) {
            assertThat(host.member("orders")).isPresent();
        }
        assertThat(marker).doesNotExist();
    }

    private RaftOptions withTlsIn(String name) {
        return in(name).tls(authority.memberNamed("CN=" + name).in(folder, name, authority));
    }

    private PandoClient connect(Member member) {
        TlsOptions tls = authority.clientNamed("CN=ann").in(folder, "ann", authority);
        return PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT, tls);
    }

    private Path backup() throws IOException {
        Path file = folder.resolve("backup");
        try (Member source = in("source").start(LISTEN);
                PandoClient client = PandoClient.connect(source.self().address());
                OutputStream out = Files.newOutputStream(file)) {
            client.backup(out);
        }
        return file;
    }

    private static RaftOptions guarded(RaftOptions options) {
        return options.authorizer((principal, role, group, machine) -> true);
    }

    private Path backupWithAPolicy() throws IOException {
        Path file = folder.resolve("guarded.backup");
        try (Member source = guarded(in("source")).start(LISTEN);
                PandoClient client = PandoClient.connect(source.self().address())) {
            Backup written = client.backup(file);
            assertThat(Backup.verify(file)).isEqualTo(written);
        }
        return file;
    }

    @Test
    void aBackupOfAClusterWithAPolicyIsRestoredOnlyWithOneOrWithTheDeclaration() throws IOException {
        Path backup = backupWithAPolicy();

        assertThatThrownBy(() -> in("new").restore(LISTEN, backup).close())
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(backup + " enforced one", "--access-file", "--allow-no-policy");

        in("new").authorizer(NOTHING).restore(LISTEN, backup).close();
        in("declared").allowNoPolicy().restore(LISTEN, backup).close();
        in("declared").resume(LISTEN).close();
    }

    @Test
    void aHostWithoutAPolicyDoesNotRestoreTheBackupOfAGroupThatHadOne() throws IOException {
        Path backup = folder.resolve("orders.backup");
        try (Host host = guarded(in("source")).host(LISTEN, group -> OPTIONS);
                PandoClient client = PandoClient.connect(host.address())) {
            host.start("orders");
            client.group("orders").backup(backup);
        }

        assertThatThrownBy(() -> restoreOnHost(in("new"), backup)).hasMessageContaining("enforced one");

        assertThat(restoreOnHost(in("new").allowNoPolicy(), backup)).isTrue();
    }

    /** Returns whether the host then runs the group. */
    private static boolean restoreOnHost(RaftOptions options, Path backup) throws IOException {
        try (Host host = options.host(LISTEN, group -> OPTIONS);
                PandoClient client = PandoClient.connect(host.address())) {
            client.groups().restore(Map.of("orders", backup), /* replicas= */ 1, /* advanceIndexBy= */ 1_000);
            return host.member("orders").isPresent();
        }
    }

    @Test
    void anExportRecordsThePolicyOfAMemberOrOfAReplicasHost() throws IOException {
        in("member").authorizer(NOTHING).start(LISTEN).close();
        in("open").start(LISTEN).close();
        Path replica = replicaAfterARunOf(in("host").authorizer(NOTHING));
        assertThat(exportRecordsAPolicy(folder.resolve("member"))).isTrue();
        assertThat(exportRecordsAPolicy(folder.resolve("open"))).isFalse();
        assertThat(exportRecordsAPolicy(replica)).isTrue();

        Path trash = Files.createDirectories(folder.resolve("host/trash"));
        Path trashed = Files.move(replica, trash.resolve(replica.getFileName()));
        assertThat(exportRecordsAPolicy(trashed)).isTrue();
    }

    private boolean exportRecordsAPolicy(Path directory) throws IOException {
        Path file = folder.resolve("export.backup");
        try (OfflineDirectory stopped = OfflineDirectory.open(directory);
                OutputStream out = Files.newOutputStream(file)) {
            OfflineBackup.write(stopped, out);
        }
        return BackupReader.check(BackupReader.Source.of(file)).isPolicyEnforced();
    }

    @Test
    void aTlsServerWithoutAPolicyReportsOffAndItsExpiry() {
        try (Member member = withTlsIn("member").start(LISTEN);
                PandoClient client = connect(member);
                Host host = withTlsIn("host").host(LISTEN, group -> OPTIONS)) {
            for (AccessStatus access : List.of(
                    member.status().access(),
                    client.status().access(),
                    host.status().access())) {
                assertThat(access).isEqualTo(AccessStatus.OFF).hasSameHashCodeAs(AccessStatus.OFF);
                assertThat(access.certificateExpiry()).isPresent();
            }
        }
    }

    @Test
    void onlyARestoreWithTlsThatOmitsThePolicyWarns() throws Exception {
        Path backup = backup();
        try (CapturedLog log = new CapturedLog()) {
            in("plain").restore(LISTEN, backup).close();
            withTlsIn("guarded").authorizer(NOTHING).restore(LISTEN, backup).close();
            withTlsIn("declared").allowNoPolicy().restore(LISTEN, backup).close();
            assertThat(log.lines()).noneMatch(line -> line.contains("--access-file"));

            withTlsIn("open").restore(LISTEN, backup).close();
            withTlsIn("open").resume(LISTEN).close();

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("--access-file"))
                    .hasSize(1);
        }
    }

    @Test
    void theFirstPeerRestoresOnlyWithAPolicyIfTheOtherEnforcesOne() throws Exception {
        Path backup = backup();
        List<String> peers =
                Stream.of(ports.address(), ports.address()).sorted().toList();
        RaftOptions first = in("first").peers(peers);
        RaftOptions second = in("second").peers(peers).authorizer(NOTHING);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<Member> joining = thread.submit(() -> second.runOrRestore(peers.get(1), backup, 0));

            assertThatThrownBy(() -> first.runOrRestore(peers.get(0), backup, 0).close())
                    .hasMessageContainingAll("all its peers enforce one", "--access-file");

            try (Member restored = first.authorizer(NOTHING).runOrRestore(peers.get(0), backup, 0);
                    Member joined = joining.get(RealClock.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                assertThat(joined.status().cluster())
                        .isEqualTo(restored.status().cluster());
            }
        } finally {
            thread.shutdownNow();
        }
    }

    @Test
    void aHostWarnsOnceForAllRestoredGroups() throws Exception {
        Path backup = backup();
        RaftOptions options = withTlsIn("host");
        try (CapturedLog log = new CapturedLog();
                Host host = options.host(LISTEN, group -> OPTIONS);
                PandoClient client = PandoClient.connect(List.of(host.address()), RealClock.TIMEOUT, options.tls())) {
            client.groups().restore(Map.of("a", backup, "b", backup), /* replicas= */ 1, /* advanceIndexBy= */ 0);

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("--access-file"))
                    .hasSize(1);
        }
    }

    @Test
    void aDirectoryWithOnlyTheMarkerIsEmptyButNeedsAPolicy() throws IOException {
        Path backup = backup();
        Map<String, Consumer<RaftOptions>> starts = Map.of(
                "started", options -> options.start(LISTEN).close(),
                "restored", options -> options.restore(LISTEN, backup).close(),
                "host", options -> options.host(LISTEN, group -> OPTIONS).close());

        for (String name : starts.keySet()) {
            Path directory = Files.createDirectory(folder.resolve(name));
            Files.createFile(directory.resolve(PolicyMarker.NAME));

            assertThatThrownBy(() -> starts.get(name).accept(in(name))).hasMessageContaining("its last run");
            starts.get(name).accept(in(name).authorizer(NOTHING));
        }
    }
}
