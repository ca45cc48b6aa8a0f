package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Backup;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando verify} on a backup of a real member. */
@Tag("real-clock")
@Tag("extended")
final class VerifyBackupTest {
    @TempDir
    Path dir;

    private Backup backup;
    private byte[] bytes;

    private record Result(int code, String out, String err) {}

    @BeforeEach
    void backUp() throws IOException {
        try (Member member = Raft.options().ephemeral().start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            member.log().compact(member.log().append(new byte[1]).index(), List.of(new byte[1_000]));
            member.log().append(new byte[1]);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            backup = client.backup(out);
            bytes = out.toByteArray();
        }
    }

    private Path file() {
        return dir.resolve("b");
    }

    private Result verify(byte[] content, boolean json) throws IOException {
        String name = Files.write(file(), content).toString();
        Cli cli = new Cli(new FakeCluster());
        int code = json ? cli.run("verify", "--json", name) : cli.run("verify", name);
        return new Result(code, cli.out(), cli.err());
    }

    @Test
    void aMissingPathMayHaveMeantEitherKindOfData() {
        Cli cli = new Cli(new FakeCluster());
        assertThat(cli.run("verify", file().toString())).isEqualTo(2);
        assertThat(cli.err())
                .contains(file() + " does not exist. Specify a member's data directory, a backup file or an archive.");
    }

    @Test
    void anIntactBackupIsDescribed() throws IOException {
        long last = backup.lastIndex();
        assertThat(verify(bytes, false))
                .isEqualTo(new Result(
                        0,
                        file() + " is an intact backup: a snapshot up to entry " + (last - 1) + " and entries " + last
                                + " to " + last + " of cluster " + backup.cluster() + " (" + bytes.length + " bytes)\n",
                        ""));
        assertThat(verify(bytes, true))
                .isEqualTo(new Result(
                        0,
                        "{\"ok\":true,\"file\":\"" + file() + "\",\"problem\":null,\"cluster\":\"" + backup.cluster()
                                + "\",\"snapshotIndex\":" + (last - 1) + ",\"lastIndex\":" + last + ",\"lastTerm\":"
                                + backup.lastTerm() + ",\"bytes\":" + bytes.length + "}\n",
                        ""));
    }

    @Test
    void aDirectoryOfBackupsIsVerifiedFileByFile() throws IOException {
        Path first = Files.write(dir.resolve("data-0-of-2.backup"), bytes);
        Files.write(dir.resolve("data-1-of-2.backup.part"), new byte[1]);
        Cli cli = new Cli(new FakeCluster());

        assertThat(cli.run("verify", dir.toString())).isEqualTo(1);
        assertThat(cli.out().lines())
                .hasSize(2)
                .endsWith("The sharded map data has backups of only 1 of its 2 shards. Back it up again.");

        Path second = Files.write(dir.resolve("data-1-of-2.backup"), Arrays.copyOf(bytes, 700));
        assertThat(cli.run("verify", dir.toString())).isEqualTo(1);
        assertThat(cli.out().lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith(first + " is an intact backup"),
                        line -> assertThat(line).startsWith(second + " is truncated"));

        Files.write(second, bytes);
        String one = verify(bytes, true).out().strip();
        assertThat(cli.run("verify", "--json", dir.toString())).isZero();
        assertThat(cli.out().strip())
                .isEqualTo(
                        "{\"ok\":true,\"problem\":null,\"backups\":[" + one.replace(file().toString(), first.toString())
                                + "," + one.replace(file().toString(), second.toString()) + "]}");
    }

    @Test
    void aBackupInADataDirectoryDoesNotHideTheMember() throws IOException {
        Raft.options().dataDir(dir).start("127.0.0.1:0").close();
        Files.write(dir.resolve("log.backup"), bytes);
        Cli cli = new Cli(new FakeCluster());

        assertThat(cli.run("verify", dir.toString())).isZero();
        assertThat(cli.out()).contains("the member would start");
    }

    @Test
    void aTruncatedCorruptOrNewerBackupIsReported() throws IOException {
        assertThat(verify(Arrays.copyOf(bytes, 700), false))
                .isEqualTo(new Result(
                        1, file() + " is truncated in its snapshot: it was not written or copied completely.\n", ""));
        bytes[700] ^= 1;
        assertThat(verify(bytes, true))
                .isEqualTo(new Result(
                        1,
                        "{\"ok\":false,\"file\":\"" + file() + "\",\"problem\":\"" + file()
                                + " is corrupt: its trailer does not match its content.\"}\n",
                        ""));
        bytes[11] = 3;
        Result newer = verify(bytes, false);
        assertThat(newer.code()).isEqualTo(2);
        assertThat(newer.err()).contains("is a backup of format 3");
    }
}
