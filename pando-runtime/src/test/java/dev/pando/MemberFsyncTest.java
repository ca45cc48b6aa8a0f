package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member on the real disk fsyncs before it reports success. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot fsync a directory")
@Tag("real-clock")
@Tag("extended")
final class MemberFsyncTest {
    private static final String LOOPBACK = "127.0.0.1:0";
    private static final String GROUP = "/groups/0000000000000000";
    private static final String SEGMENT = GROUP + "/log/0000000000000001.log";

    @TempDir
    private Path root;

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    private RaftOptions options(String name) {
        return TestOptions.realClock().dataDir(root.resolve(name)).segmentBytes(1 << 20);
    }

    private Member closeAfterTest(Member member) {
        members.add(member);
        return member;
    }

    @Test
    void bootstrapSyncsIdentityVoteLogAndEveryNewDirectory() throws IOException {
        List<String> fsyncs =
                Fsyncs.during(root, () -> closeAfterTest(options("new/a").start(LOOPBACK)));

        assertThat(fsyncs)
                .containsSubsequence(".", "new", "new/a/identity.new", "new/a", "new/a/groups")
                .containsSubsequence("new/a" + GROUP + "/vote.new", "new/a" + GROUP, "new/a" + GROUP + "/vote")
                .containsSubsequence("new/a" + GROUP + "/log", "new/a" + SEGMENT);
    }

    @Test
    void leaderAndFollowerSyncAnEntryBeforeItIsAcknowledged() throws IOException {
        Member leader = closeAfterTest(options("a").start(LOOPBACK));
        closeAfterTest(options("b").join(LOOPBACK, List.of(leader.self().address())));
        assertThat(leader.roster().voters()).hasSize(2);

        List<String> fsyncs = Fsyncs.during(root, () -> leader.log().append(new byte[100]));

        assertThat(fsyncs).contains("a" + SEGMENT, "b" + SEGMENT);
    }

    @Test
    void restoreSyncsTheLogBeforeTheIdentityThatDeclaresItComplete() throws IOException {
        Member source = closeAfterTest(options("a").start(LOOPBACK));
        source.log().append(new byte[100]);
        Path backup = root.resolve("backup");
        try (PandoClient client = PandoClient.connect(List.of(source.self().address()));
                OutputStream out = Files.newOutputStream(backup)) {
            client.backup(out);
        }

        List<String> fsyncs =
                Fsyncs.during(root, () -> closeAfterTest(options("b").restore(LOOPBACK, backup)));

        assertThat(fsyncs).containsSubsequence("b/identity.new", "b" + SEGMENT, "b/identity.new", "b");
    }

    @Test
    void recoverySyncsItsCopyBeforeItChangesTheOriginal() throws IOException {
        options("a").start(LOOPBACK).close();

        try (Recovery recovery = options("a").recovery()) {
            List<String> fsyncs = Fsyncs.during(root, recovery::run);

            assertThat(fsyncs)
                    .containsSubsequence(
                            "a.before-recovery" + SEGMENT,
                            "a.before-recovery/identity",
                            "a.before-recovery",
                            "a/identity.new",
                            "a",
                            "a" + SEGMENT);
        }
    }
}
