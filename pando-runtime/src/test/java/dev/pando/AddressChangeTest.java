package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Members restart at new addresses, and copied data directories are rejected. Uses real sockets and files. */
@Tag("real-clock")
@Tag("slow")
final class AddressChangeTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    /** Members that have lost each other's addresses wait for election timeouts to pass. */
    private RaftOptions base = TestOptions.shortElections();

    private RaftOptions options(int name) {
        return base.segmentBytes(256 << 10).dataDir(dir.resolve(Integer.toString(name)));
    }

    private List<Member> cluster(int size) {
        List<Member> members = new ArrayList<>();
        members.add(options(0).start(ports.address()));
        for (int i = 1; i < size; i++) {
            members.add(options(i)
                    .join(ports.address(), List.of(members.get(0).self().address())));
        }
        members.get(0).log().append("before".getBytes(UTF_8));
        return members;
    }

    /** Waits until every member's roster lists exactly these voters at their current addresses. */
    private static void assertRostersMatch(List<Member> members) {
        List<Peer> peers = members.stream().map(Member::self).toList();
        for (Member member : members) {
            CompletableFuture<List<Peer>> known = new CompletableFuture<>();
            Member.Subscription watch = member.onRoster(roster -> {
                if (roster.voters().containsAll(peers)) {
                    known.complete(roster.voters());
                }
            });
            assertThat(known.orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .join())
                    .containsExactlyInAnyOrderElementsOf(peers);
            watch.close();
        }
    }

    private static void assertReplicatesAndClose(List<Member> members) {
        assertRostersMatch(members);
        for (Member member : members) {
            member.log().append("after".getBytes(UTF_8));
        }
        List<String> expected = new ArrayList<>(List.of("before"));
        members.forEach(member -> expected.add("after"));
        for (Member member : members) {
            assertThat(GrowingTest.read(member, expected.size())).isEqualTo(expected);
        }
        members.forEach(Member::close);
    }

    @Test
    void aLoneMemberMovesAndGrowsAtItsNewAddress() {
        List<Member> members = cluster(1);
        String before = members.get(0).self().address();
        members.get(0).close();
        members.set(0, options(0).resume(":0"));
        assertThat(members.get(0).self().address()).isNotEqualTo(before);
        assertRostersMatch(members);
        members.add(options(1).join(":0", List.of(members.get(0).self().address())));
        assertReplicatesAndClose(members);
    }

    @Test
    void rostersUpdateWhenEachMemberChangesAddressInTurn() {
        List<Member> members = cluster(3);
        for (int i = 0; i < 3; i++) {
            members.get(i).close();
            members.set(i, options(i).resume(":0"));
            assertRostersMatch(members);
        }
        assertReplicatesAndClose(members);
    }

    @Test
    void clusterRecoversWhenAMajorityChangesAddress() {
        List<Member> members = cluster(3);
        for (int i = 0; i < 2; i++) {
            members.get(i).close();
            members.set(i, options(i).resume(":0"));
        }
        assertReplicatesAndClose(members);
    }

    @Test
    void clusterRecoversFromOneKnownAddressWhenAllMembersMove() {
        List<Member> members = cluster(3);
        members.forEach(Member::close);
        members.set(0, options(0).resume(":0"));
        String one = members.get(0).self().address();
        members.set(1, options(1).join(":0", List.of(one)));
        members.set(2, options(2).join(":0", List.of(one)));
        assertReplicatesAndClose(members);
    }

    @Test
    void resumingWithANewAdvertisedAddressUpdatesTheRoster() {
        List<Member> members = cluster(2);
        String address = members.get(1).self().address();
        members.get(1).close();
        String port = address.substring(address.lastIndexOf(':') + 1);
        members.set(1, options(1).advertise("localhost:" + port).resume(address));
        assertThat(members.get(1).self().address()).isEqualTo("localhost:" + port);
        assertReplicatesAndClose(members);
    }

    @Test
    void copyOfARunningMembersDirectoryIsRejectedUntilThatIsOverridden() {
        base = TestOptions.realClock(); // the copy waits one election timeout for the original to respond
        List<Member> members = cluster(2);
        Member original = members.get(1);
        original.close();
        copy(dir.resolve("1"), dir.resolve("7"));
        members.set(1, options(1).resume(original.self().address()));
        assertThatThrownBy(() -> options(7).resume(":0"))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("Member " + original.self().id() + " is already running at "
                        + original.self().address())
                .hasMessageContaining("A data directory must not be used twice or copied.");
        assertThatThrownBy(() ->
                        options(7).join(":0", List.of(members.get(0).self().address())))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("must not be used twice");

        members.get(1).close();
        assertThatThrownBy(() -> options(7).resume(":0")).hasMessageContaining("was refused as a duplicate");
        assertThat(options(1).overrideDuplicate()).isFalse();
        assertThat(options(7).overrideDuplicate()).isTrue();
        members.set(1, options(7).resume(ports.address()));
        assertThatThrownBy(() -> options(7).overrideDuplicate()).isInstanceOf(InvalidDataException.class);
        assertReplicatesAndClose(members);
    }

    private static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
