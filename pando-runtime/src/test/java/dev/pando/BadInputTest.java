package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Invalid input is rejected with a clear message and does not affect running members. */
@Tag("real-clock")
@Tag("extended")
final class BadInputTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private RaftOptions at(String name) {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    @Test
    void portInUseFailsTheStartBeforeAnythingIsWritten() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatExceptionOfType(StartException.class)
                    .isThrownBy(() -> at("1").start("127.0.0.1:" + port))
                    .withMessageContaining(Integer.toString(port));
        }
        assertThat(dir.resolve("1")).doesNotExist();
    }

    @Test
    void dataDirectoryInUseIsRejectedAndItsMemberKeepsRunning() {
        try (Member member = at("1").start(":0")) {
            assertThatExceptionOfType(InvalidDataException.class)
                    .isThrownBy(() -> at("1").start(":0"))
                    .withMessageContaining("in use");
            member.log().append("still here".getBytes(UTF_8));
        }
    }

    @Test
    void directoryWithUnrelatedFilesIsRejected() throws IOException {
        Path foreign = Files.createDirectory(dir.resolve("photos"));
        Files.writeString(foreign.resolve("cat.jpg"), "meow");
        assertThatExceptionOfType(InvalidDataException.class)
                .isThrownBy(() -> at("photos").start(":0"))
                .withMessageContaining("cat.jpg");
        assertThat(foreign).isDirectoryContaining("glob:**cat.jpg");
    }

    @Test
    void aFileInPlaceOfTheDirectoryIsRejected() throws IOException {
        Files.writeString(dir.resolve("file"), "not a directory");
        assertThatExceptionOfType(InvalidDataException.class)
                .isThrownBy(() -> at("file").start(":0"))
                .withMessageContaining("not a directory");
    }

    @Test
    void anIdentityOfANewerFormatIsRejected() throws IOException {
        at("1").start(":0").close();
        Path identity = dir.resolve("1").resolve("identity");
        List<String> lines = Files.readAllLines(identity);
        String newer = lines.get(0).replace(" 1", " 99") + "\nsomething new\n";
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        crc.update(newer.getBytes(UTF_8));
        Files.writeString(identity, newer + "crc %08x\n".formatted(crc.getValue()));
        assertThatExceptionOfType(InvalidDataException.class)
                .isThrownBy(() -> at("1").resume(":0"))
                .withMessageContaining("newer");
    }

    @Test
    void unreadableIdentityIsRejectedWithItsDirectory() throws IOException {
        Files.createDirectories(dir.resolve("1").resolve("identity"));
        assertThatExceptionOfType(InvalidDataException.class)
                .isThrownBy(() -> at("1").start(":0"))
                .withMessageContaining(dir.resolve("1").toString());
    }

    @Test
    void resumingWithoutDataFailsAndCreatesNoDirectory() {
        assertThatExceptionOfType(InvalidDataException.class)
                .isThrownBy(() -> at("nothing").resume(":0"))
                .withMessageContaining("nothing");
        assertThat(dir.resolve("nothing")).doesNotExist();
    }

    @Test
    void aPublicAddressWithoutInsecureIsRejected() {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> at("1").start("0.0.0.0:0"))
                .withMessageContaining("insecure");
        assertThat(dir.resolve("1")).doesNotExist();
    }

    @Test
    void invalidListenAddressIsRejected() {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> at("1").start("localhost"))
                .withMessageContaining("localhost");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> at("1").insecure().start("no-such-host.invalid:1"))
                .withMessageContaining("no-such-host.invalid");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> at("1").insecure().start("192.0.2.1:0"))
                .withMessageContaining("192.0.2.1");
        assertThat(dir.resolve("1")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void joinThroughAnUnreachableAddressFailsAndNamesIt() {
        String unreachable = ports.address();
        assertThatExceptionOfType(JoinException.class)
                .isThrownBy(
                        () -> at("1").joinTimeout(TestOptions.BEYOND_A_STALL).join(":0", List.of(unreachable)))
                .withMessageContaining(unreachable);
    }

    @Test
    void addressListsMayHaveCommasAndSpaces() {
        try (Member seed = at("1").maxEntryBytes(2_000).start(" :0 ")) {
            List<String> via =
                    List.of(" " + seed.self().address() + " , " + seed.self().address() + ",", "");
            try (Member second = at("2").maxEntryBytes(2_000).join(":0", via);
                    PandoClient client = PandoClient.connect(via)) {
                assertThat(second.status().members()).hasSize(2);
                assertThat(client.maxEntryBytes()).isEqualTo(2_000);
            }
        }
    }

    @Test
    void joiningThroughAUrlFailsBeforeAnythingIsWritten() {
        assertThatExceptionOfType(JoinException.class)
                .isThrownBy(() -> at("1").join(":0", List.of("http://127.0.0.1:0")))
                .withMessageStartingWith("The address 'http://127.0.0.1:0' is a URL");
        assertThat(dir.resolve("1")).doesNotExist();
    }

    @Test
    void entryAboveTheSizeLimitIsRejectedAndOneAtTheLimitIsAccepted() {
        try (Member member = at("1").maxEntryBytes(100).start(":0")) {
            assertThatExceptionOfType(EntryTooLargeException.class)
                    .isThrownBy(() -> member.log().append(new byte[101]))
                    .withMessageContaining("101")
                    .withMessageContaining("100");
            assertThat(member.log().append(new byte[100]).index()).isPositive();
        }
    }

    @Test
    void entryOf64MebibytesIsAcceptedIfTheLimitAllowsIt() {
        try (Member member =
                at("1").maxEntryBytes(64 << 20).maxPendingBytes(128 << 20).start(":0")) {
            byte[] large = new byte[64 << 20];
            large[large.length - 1] = 42;
            Appended where = member.log().append(large);
            try (Listener entries = member.log().listen(where.index())) {
                assertThat(entries.next().payload()).isEqualTo(large);
            }
        }
    }

    @Test
    void theLastVoterCannotLeave() {
        try (Member member = at("1").start(":0")) {
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(member::leave)
                    .withMessageContaining("last voter");
            member.log().append("still here".getBytes(UTF_8));
        }
    }

    @Test
    void memberThatLeftCannotResume() {
        try (Member seed = at("1").start(":0")) {
            Member second = at("2").join(":0", List.of(seed.self().address()));
            second.leave();
            assertThatExceptionOfType(InvalidDataException.class)
                    .isThrownBy(() -> at("2").resume(":0"))
                    .withMessageContaining("removed");
        }
    }

    @Test
    void invalidOptionValuesAreRejectedImmediately() {
        assertThatIllegalArgumentException().isThrownBy(() -> Raft.options().maxEntryBytes(0));
        assertThatIllegalArgumentException().isThrownBy(() -> Raft.options().maxEntryBytes((64 << 20) + 1));
        assertThatIllegalArgumentException().isThrownBy(() -> Raft.options().electionTimeout(Duration.ofMillis(49)));
        assertThatIllegalArgumentException().isThrownBy(() -> Raft.options().segmentBytes(1));
        assertThatIllegalArgumentException().isThrownBy(() -> Raft.options().advertise("foo"));
        assertThatIllegalArgumentException().isThrownBy(() -> Raft.options().advertise(":10240"));
        assertThatIllegalArgumentException().isThrownBy(() -> Raft.options().appendTimeout(Duration.ZERO));
    }
}
