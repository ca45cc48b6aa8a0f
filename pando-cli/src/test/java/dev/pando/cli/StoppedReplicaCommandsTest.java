package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.storage.FileDisk;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.Standing;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running host can have the data of replicas that it does not run: deleted ones in its trash, and fenced ones, whose
 * data may be outdated. {@code pando export} and {@code pando verify} must work on those, and reject a running replica.
 * The tests put the only replica of group "g" in such a state by editing the stopped host's directory.
 */
@Tag("real-clock")
@Tag("slow")
final class StoppedReplicaCommandsTest {
    private static final RaftOptions MAP = ReplicatedMap.register(Raft.options(), "map");

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    private Path folder;

    private String data;
    private String backupFile;
    private ClusterId cluster;

    private Host startHost() {
        return Raft.options().dataDir(Path.of(data)).host("127.0.0.1:0", group -> MAP);
    }

    private HostDirectory openStopped() throws IOException {
        return HostDirectory.open(new FileDisk(), Path.of(data), () -> new MemberId(1, 1));
    }

    @BeforeEach
    void writeASnapshotAndALog() {
        data = folder.resolve("data").toString();
        backupFile = folder.resolve("g.backup").toString();
        try (Host host = startHost()) {
            Member member = host.start("g");
            cluster = member.status().cluster();
            ReplicatedMap.of(member, "map").put("early", new byte[1]);
            member.compactAsync().join();
            ReplicatedMap.of(member, "map").put("late", new byte[1]);
        }
    }

    private void succeeds(String... command) {
        int exitCode = cli.run(command);
        assertThat(exitCode).as(cli.err()).isZero();
    }

    private void verifyExportAndRestore(Host host) {
        succeeds("verify", data, "--group", "g", "--cluster", cluster.toString());
        succeeds("export", data, "--group", "g", "--cluster", cluster.toString(), "--to", backupFile);
        succeeds("groups", "restore", "copy", "--from", backupFile, "--replicas=1", "--via", host.address());
        succeeds("list", "--group", "copy", "--via", host.address());
        assertThat(cli.out()).contains("early", "late");
    }

    @Test
    void aTrashedReplicaIsExportedWhileItsNameIsInUse() throws IOException {
        try (HostDirectory stopped = openStopped()) {
            stopped.trash().add(stopped.records().get(0), "Deleted.", /* nowMs= */ 1);
        }
        try (Host host = startHost()) {
            host.start("g");
            verifyExportAndRestore(host);
        }
    }

    @Test
    void aFencedReplicaIsExportedWhileItsHostRuns() throws IOException {
        try (HostDirectory stopped = openStopped()) {
            stopped.fences().save(stopped.records().get(0), Standing.of(Standing.Kind.ORPHAN, cluster));
        }
        try (Host host = startHost()) {
            assertThat(host.member("g")).isEmpty();
            verifyExportAndRestore(host);
        }
    }

    @Test
    void aRunningReplicaAndAnUnknownClusterAreRejected() {
        try (Host host = startHost()) {
            assertThat(host.member("g")).isPresent();
            assertThat(cli.run("export", data, "--group", "g", "--to", backupFile))
                    .isEqualTo(USAGE);
            assertThat(cli.err()).contains("A running host is using");
            assertThat(cli.run("export", data, "--group", "g", "--cluster", "x", "--to", backupFile))
                    .isEqualTo(USAGE);
            assertThat(cli.err()).contains("no replica of group 'g' with cluster x");
            assertThat(folder).isDirectoryNotContaining("glob:**.backup*");
        }
    }
}
