package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.offline.OfflineBackup;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Members with corrupt logs or votes repair them from their peers when they resume. */
@Tag("real-clock")
@Tag("slow")
final class CorruptLogTest {
    private static final int ENTRIES = 40;

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<String> addresses = new ArrayList<>();
    private final List<MemberId> ids = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    /** Replicates one log to three members, and closes them. */
    @BeforeEach
    void closedCluster() {
        List<Member> members = new ArrayList<>();
        members.add(options(0).start(ports.address()));
        addresses.add(members.get(0).self().address());
        for (int i = 1; i < 3; i++) {
            members.add(options(i).join(ports.address(), List.of(addresses.get(0))));
            addresses.add(members.get(i).self().address());
        }
        for (int i = 0; i < ENTRIES; i++) {
            lines.add("line number " + i);
            members.get(0).log().append(lines.get(i).getBytes(UTF_8));
        }
        members.forEach(member -> GrowingTest.read(member, ENTRIES));
        members.forEach(member -> ids.add(member.self().id()));
        Collections.reverse(members);
        members.forEach(Member::close);
    }

    private RaftOptions options(int member) {
        return TestOptions.shortElections().segmentBytes(256 << 10).dataDir(dir.resolve("member" + member));
    }

    private Member resume(int member) {
        return options(member).resume(addresses.get(member));
    }

    private Path newestSegment(int member) throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve("member" + member))) {
            List<Path> logs = files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
            return logs.get(logs.size() - 1);
        }
    }

    /** Flips a bit in the member's last stored copy of the line. */
    private void corrupt(int member, String line) throws IOException {
        Path log = newestSegment(member);
        byte[] bytes = Files.readAllBytes(log);
        int at = new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).lastIndexOf(line);
        assertThat(at).isPositive();
        bytes[at] ^= 1;
        Files.write(log, bytes);
    }

    @Test
    void corruptEntryIsRepairedFromPeers() throws IOException {
        corrupt(2, lines.get(20));
        try (Member first = resume(0);
                Member second = resume(1);
                Member third = resume(2)) {
            first.log().append("afterwards".getBytes(UTF_8));
            lines.add("afterwards");
            for (Member member : List.of(first, second, third)) {
                assertThat(GrowingTest.read(member, ENTRIES + 1)).isEqualTo(lines);
            }
        }
    }

    @Test
    void twoMembersRepairEachOtherWhileTheThirdIsDown() throws IOException {
        corrupt(0, lines.get(10));
        corrupt(1, lines.get(30));
        CompletableFuture<Member> other = CompletableFuture.supplyAsync(() -> resume(1));
        try (Member first = resume(0);
                Member second = other.join()) {
            second.log().append("afterwards".getBytes(UTF_8));
            lines.add("afterwards");
            assertThat(GrowingTest.read(first, ENTRIES + 1)).isEqualTo(lines);
            assertThat(GrowingTest.read(second, ENTRIES + 1)).isEqualTo(lines);
        }
    }

    /** The first member rebuilds its segment's header from the frames. The second gets its whole log from a leader. */
    @Test
    void zeroedSegmentHeaderAndMissingSegmentAreRepaired() throws IOException {
        Path first = newestSegment(0);
        byte[] bytes = Files.readAllBytes(first);
        Arrays.fill(bytes, 0, 4096, (byte) 0);
        Files.write(first, bytes);
        Files.delete(newestSegment(1));
        CompletableFuture<Member> third = CompletableFuture.supplyAsync(() -> resume(2));
        try (Member one = resume(0);
                Member two = resume(1);
                Member three = third.join()) {
            two.log().append("afterwards".getBytes(UTF_8));
            lines.add("afterwards");
            for (Member member : List.of(one, two, three)) {
                assertThat(GrowingTest.read(member, ENTRIES + 1)).isEqualTo(lines);
            }
        }
    }

    /** The first member bootstrapped the cluster, so only its log held the addresses of its peers. */
    @Test
    void seedThatLostItsLogCannotResumeButRejoinsWithItsId() throws IOException {
        Files.delete(newestSegment(0));
        CompletableFuture<Member> other = CompletableFuture.supplyAsync(() -> resume(2));
        try (Member second = resume(1);
                Member third = other.join()) {
            assertThatThrownBy(() -> resume(0))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("the log's files are missing")
                    .satisfies(rejection -> assertThat(rejection.getSuppressed()[0])
                            .hasMessageContaining("join through one of them with this data directory"));
            try (Member first = options(0).join(addresses.get(0), List.of(addresses.get(1)))) {
                assertThat(GrowingTest.read(first, ENTRIES)).isEqualTo(lines);
                assertThat(first.self().id()).isEqualTo(ids.get(0));
                assertThat(first.roster().voters())
                        .containsExactlyInAnyOrder(first.self(), second.self(), third.self());
            }
        }
    }

    /** A failed start changes no data, so a log that was only unmounted is still usable. */
    @Test
    void membersResumeOnceTheirMissingLogDirectoriesReturn() throws IOException {
        List<Path> logs = List.of(
                Objects.requireNonNull(newestSegment(0).getParent()),
                Objects.requireNonNull(newestSegment(1).getParent()));
        for (int i = 0; i < 2; i++) {
            Files.move(logs.get(i), dir.resolve("away" + i));
            RaftOptions options = options(i).joinTimeout(Duration.ofMillis(300));
            String address = addresses.get(i);
            assertThatThrownBy(() -> options.resume(address))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageFindingMatch("only moved or is not mounted");
        }
        for (int i = 0; i < 2; i++) {
            Files.deleteIfExists(logs.get(i));
            Files.move(dir.resolve("away" + i), logs.get(i));
        }
        CompletableFuture<Member> other = CompletableFuture.supplyAsync(() -> resume(1));
        try (Member first = resume(0);
                Member second = other.join()) {
            first.log().append("afterwards".getBytes(UTF_8));
            lines.add("afterwards");
            assertThat(GrowingTest.read(second, ENTRIES + 1)).isEqualTo(lines);
        }
    }

    @Test
    void soleMemberRepairsItsSegmentHeaderLocally() throws IOException {
        RaftOptions alone = options(9);
        String address;
        try (Member member = alone.start(ports.address())) {
            address = member.self().address();
            member.log().append("a line".getBytes(UTF_8));
        }
        Path segment = newestSegment(9);
        byte[] bytes = Files.readAllBytes(segment);
        bytes[60] ^= 1;
        Files.write(segment, bytes);
        try (Member member = alone.segmentBytes(64 << 20).resume(address)) {
            assertThat(GrowingTest.read(member, 1)).containsExactly("a line");
        }
    }

    /** No copy of an acknowledged entry is left, so no member may continue without it. */
    @Test
    void entryThatIsCorruptOnAllMembersFailsEveryStart() throws IOException {
        for (int member = 0; member < 3; member++) {
            corrupt(member, lines.get(20));
        }
        List<CompletableFuture<Member>> starts = IntStream.range(0, 3)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> options(i).joinTimeout(Duration.ofMillis(1_500)).resume(addresses.get(i))))
                .toList();
        for (CompletableFuture<Member> start : starts) {
            assertThatThrownBy(start::join)
                    .hasCauseInstanceOf(InvalidDataException.class)
                    .hasMessageContaining(".log is corrupt at offset")
                    .hasMessageContaining("made no progress for 1500 ms");
        }
    }

    /** Zeroes all copies of the term and vote. */
    private void eraseVote(int member) throws IOException {
        Files.write(dir.resolve("member" + member).resolve("groups/0000000000000000/vote"), new byte[16 << 10]);
    }

    @Test
    void memberThatLostItsVoteRecoversAndRejoinsTheQuorum() throws IOException {
        eraseVote(2);
        corrupt(1, lines.get(20)); // either peer may supply this entry
        CompletableFuture<Member> withoutVote = CompletableFuture.supplyAsync(() -> resume(2));
        CompletableFuture<Member> withCorruptLog = CompletableFuture.supplyAsync(() -> resume(1));
        Member first = resume(0);
        try (Member second = withCorruptLog.join();
                Member third = withoutVote.join()) {
            assertThat(third.self().id()).isEqualTo(ids.get(2));
            first.close();
            second.log().append("without the first".getBytes(UTF_8)); // so the third has voted
            lines.add("without the first");
            assertThat(GrowingTest.read(third, ENTRIES + 1)).isEqualTo(lines);
        }
    }

    @Test
    void voteRecoveryTimeoutNamesOnlyUnresponsiveMembers() throws IOException {
        eraseVote(2);
        try (Member second = resume(1)) {
            RaftOptions options = options(2).joinTimeout(TestOptions.BEYOND_A_STALL);
            assertThatThrownBy(() -> options.resume(addresses.get(2)))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining(
                            "These members did not respond within " + TestOptions.BEYOND_A_STALL.toMillis() + " ms: "
                                    + ids.get(0).brief() + " at " + addresses.get(0) + ". Start this member again")
                    .hasMessageContaining("run `pando recover`")
                    .message()
                    .doesNotContain(second.self().id().brief());
        }
    }

    @Test
    void memberWithALostVoteBecomesANewClusterWithAllEntries() throws IOException {
        eraseVote(0);
        try (Recovery recovery = options(0).recovery()) {
            recovery.giveUpOldCluster();
            recovery.run();
        }
        try (Member recovered = resume(0)) {
            recovered.log().append("afterwards".getBytes(UTF_8));
            lines.add("afterwards");
            assertThat(GrowingTest.read(recovered, ENTRIES + 1)).isEqualTo(lines);
        }
    }

    @Test
    void recoveryAdvancesTheIndexOfAMemberWithALostVote() throws IOException {
        String address = ports.address();
        options(9).start(address).close(); // has no raw entries, after which a log cannot have a gap
        eraseVote(9);
        try (Recovery recovery = options(9).recovery()) {
            recovery.advanceIndexBy(1_000);
            recovery.run();
        }
        try (Member recovered = options(9).resume(address)) {
            long index = recovered.log().append("afterwards".getBytes(UTF_8)).index();
            assertThat(index).isGreaterThan(1_000);
        }
    }

    @Test
    void memberWithALostVoteIsExportedAndStaysUnchanged() throws IOException {
        Path data = dir.resolve("member0");
        Path vote = data.resolve("groups/0000000000000000/vote");
        Files.delete(vote);
        Path backup = dir.resolve("backup");
        try (OfflineDirectory directory = OfflineDirectory.open(data);
                OutputStream out = Files.newOutputStream(backup)) {
            OfflineBackup.write(directory, out);
        }
        options(0).recovery().close();
        assertThat(vote).doesNotExist();
        try (Member restored = options(9).restore(ports.address(), backup)) {
            assertThat(GrowingTest.read(restored, ENTRIES)).isEqualTo(lines);
        }
    }

    @Test
    void recoveryRejectsALostVoteBesideACorruptLog() throws IOException {
        eraseVote(0);
        corrupt(0, lines.get(20));
        assertThatThrownBy(() -> options(0).recovery())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("are lost, and the log is corrupt from entry")
                .hasMessageContaining("Use another member's data");
    }

    @Test
    void soleMemberRecoversALostVoteLocally() throws IOException {
        RaftOptions alone = options(9);
        String address;
        try (Member member = alone.start(ports.address())) {
            address = member.self().address();
            member.log().append("a line".getBytes(UTF_8));
        }
        Files.delete(dir.resolve("member9/groups/0000000000000000/vote"));
        try (Member member = alone.resume(address)) {
            member.log().append("another".getBytes(UTF_8));
            assertThat(GrowingTest.read(member, 2)).containsExactly("a line", "another");
        }
    }

    @Test
    void memberWithALowerEntryLimitRepairsItsLog() throws IOException {
        corrupt(2, lines.get(20));
        try (Member first = resume(0);
                Member second = resume(1)) {
            assertThat(GrowingTest.read(second, ENTRIES)).isEqualTo(GrowingTest.read(first, ENTRIES));
            try (Member repaired = options(2).maxEntryBytes(1).resume(addresses.get(2))) {
                assertThat(GrowingTest.read(repaired, ENTRIES)).isEqualTo(GrowingTest.read(first, ENTRIES));
            }
        }
    }

    @Test
    void repairWithoutRunningPeersReportsTheCorruptionAndTheRemedy() throws IOException {
        corrupt(0, lines.get(10));
        assertThatThrownBy(() -> options(0).joinTimeout(Duration.ofMillis(300)).resume(addresses.get(0)))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(".log is corrupt at offset")
                .hasMessageContaining("The repair from other members made no progress")
                .hasMessageContaining("Start this member again when more members are running")
                .hasMessageContaining("run `pando recover`");
    }
}
