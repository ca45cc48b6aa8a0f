package dev.pando.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Archive;
import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archives a member to S3, and restores it from there. A member that closes uploads its last entries. */
final class ArchivedMemberTest extends StoreFixture {
    @TempDir
    Path dir;

    private String location() {
        return "s3://" + BUCKET + "/" + prefix;
    }

    private RaftOptions options(String name) {
        return Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .dataDir(dir.resolve(name))
                .archive(location());
    }

    /** Returns "archived" once the archive has an index, or the message of a failure that comes first. */
    private static String awaitUpload(Member member, long index) {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < RealClock.TIMEOUT.toNanos()) {
            Status status = member.status();
            if (!status.failures().isEmpty()) {
                return status.failures().getFirst().message();
            }
            if (status.vitals().archive().lastIndex() >= index) {
                return "archived";
            }
            member.sync().barrier();
        }
        throw new AssertionError("The archive has neither advanced nor failed.");
    }

    @Test
    void logWithAMultipartBaseIsRestoredAfterItsDiskIsLost() throws IOException {
        List<byte[]> payloads =
                IntStream.range(0, 20).mapToObj(i -> random(1_000_000 + i)).toList();
        List<Long> indexes = new ArrayList<>();
        try (Member member = Raft.options().dataDir(dir.resolve("lost")).start(":0")) {
            payloads.forEach(payload -> indexes.add(member.log().append(payload).index()));
        }
        try (Member member =
                options("lost").archiveInterval(Duration.ofMillis(100)).start(":0")) {
            long index = member.log().append("in a run".getBytes(UTF_8)).index();
            assertThat(awaitUpload(member, index)).isEqualTo("archived");
            indexes.add(index);
        }
        assertThat(proxy.requests("partNumber=")).hasSize(2);

        assertThatThrownBy(() -> options("new").start(":0")).hasMessageContaining("restore-to=latest");
        try (Member restored = options("new").restoreTo("latest").start(":0")) {
            assertThat(payloadAt(restored, indexes.get(19))).isEqualTo(payloads.get(19));
            assertThat(payloadAt(restored, indexes.getLast())).asString(UTF_8).isEqualTo("in a run");
        }
        try (Archive archive = Archive.open(location())) {
            assertThat(archive.verify(Archive.Progress.NONE)).isEmpty();
            assertThat(archive.spans()).hasSize(2);
        }
    }

    private static byte[] payloadAt(Member member, long index) {
        try (Listener listener = member.log().listen(index)) {
            return listener.next().payload();
        }
    }

    @Test
    void deniedAccessFailsNoWriteAndShowsNoCredentialInTheStatus() {
        options("member").start(":0").close();
        properties.set("aws.secretAccessKey", "a-wrong-secret");

        try (Member member = options("member").start(":0")) {
            long index = member.log().append(new byte[1]).index();

            assertThat(awaitUpload(member, index)).contains(location(), "403");
            assertThat(member.status().toString()).doesNotContain("a-wrong-secret", SeaweedFs.ACCESS_KEY);
        }
        assertThatThrownBy(() -> options("new").start(":0")).hasMessageContaining("cannot be read");
    }
}
