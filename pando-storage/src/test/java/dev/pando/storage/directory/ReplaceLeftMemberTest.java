package dev.pando.storage.directory;

import static dev.pando.storage.testing.LogStoreContract.GROUP;
import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.term;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Moving the data of a member that left aside, so that a new member can use its directory. */
@Tag("extended")
final class ReplaceLeftMemberTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path COPY = DIRECTORY.resolve("before-rejoin");

    private static Identity joiner(int id) {
        return new Identity(new MemberId(1, id), new ClusterId(3, 4), Identity.State.JOINING, "host:1", Admission.NONE);
    }

    private static DataDirectory open(MemoryDisk disk, Path path) throws IOException {
        return DataDirectory.open(
                disk, path, LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(1)));
    }

    /** Runs a member that writes as many entries as its id, and leaves. */
    private static void joinAndLeave(MemoryDisk disk, int id) throws IOException {
        try (DataDirectory directory = open(disk, DIRECTORY)) {
            if (directory.identity().isPresent()) {
                directory.replaceLeftMember(joiner(id));
            } else {
                directory.save(joiner(id));
            }
            directory.openGroup(GROUP).write(List.of(term(1, null), append(entries(1, id, 1, 20))));
            directory.save(joiner(id).asRemoved(true));
        }
    }

    @Test
    void thePermissionToRejoinIsAnExtraLineOfARemovedMember() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        joinAndLeave(disk, 1);
        assertThat(new String(disk.bytes(DIRECTORY.resolve("identity")), UTF_8)).startsWith("""
                        pando-identity 1
                        member 00000000000000010000000000000001
                        cluster 00000000000000030000000000000004
                        state REMOVED
                        advertised host:1
                        rejoin allowed
                        crc""");
    }

    @ParameterizedTest
    @EnumSource
    void noOtherMemberIsReplaced(Identity.State state) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (DataDirectory directory = open(disk, DIRECTORY)) {
            directory.save(joiner(1).withState(state));
            assertThatIllegalStateException().isThrownBy(() -> directory.replaceLeftMember(joiner(2)));
        }
    }

    @Test
    void aCrashAtAnyStepLosesNothingAndLeavesOneCopy() throws IOException {
        boolean crashed = true;
        for (int step = 1; crashed; step++) {
            for (int seed = 0; seed < 5; seed++) {
                MemoryDisk disk = new MemoryDisk();
                joinAndLeave(disk, 1);
                joinAndLeave(disk, 2);
                DataDirectory directory = open(disk, DIRECTORY);
                disk.dieAtOperation(step);
                try {
                    directory.replaceLeftMember(joiner(3));
                    crashed = false;
                } catch (IOException e) {
                    assertThat(disk.isDead()).as("%s", e).isTrue();
                }
                disk.crash(seed);

                try (DataDirectory again = open(disk, DIRECTORY)) {
                    if (crashed && again.identity().orElseThrow().mayRejoin()) {
                        again.replaceLeftMember(joiner(3));
                    }
                    assertThat(again.identity()).contains(joiner(3));
                    assertThat(disk.list(DIRECTORY)).containsExactly("before-rejoin", "identity", "lock");
                }
                try (DataDirectory copy = open(disk, COPY)) {
                    assertThat(copy.identity()).contains(joiner(2).asRemoved(true));
                    assertThat(copy.openGroup(GROUP).read(1, 9, 1000)).isEqualTo(entries(1, 2, 1, 20));
                }
            }
        }
    }
}
