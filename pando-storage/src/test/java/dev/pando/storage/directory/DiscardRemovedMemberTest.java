package dev.pando.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.LogOptions;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleting a removed member's data, so that a new member can use its directory. */
final class DiscardRemovedMemberTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Identity FOUNDER =
            new Identity(new MemberId(1, 2), new ClusterId(3, 4), Identity.State.FOUNDING, "host:1", Admission.NONE);

    private static DataDirectory open(MemoryDisk disk) throws IOException {
        return DataDirectory.open(
                disk, DIRECTORY, LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(1)));
    }

    private static MemoryDisk diskWith(Identity.State state) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (DataDirectory directory = open(disk)) {
            directory.save(FOUNDER);
            directory.openGroup(0);
            directory.save(FOUNDER.withState(state));
        }
        return disk;
    }

    @ParameterizedTest
    @EnumSource(names = "REMOVED", mode = EnumSource.Mode.EXCLUDE)
    void noOtherDataIsDiscarded(Identity.State state) throws IOException {
        MemoryDisk disk = diskWith(state);
        try (DataDirectory directory = open(disk)) {
            assertThatIllegalStateException().isThrownBy(directory::discardRemovedMember);
        }
        assertThat(DataDirectory.groups(disk, DIRECTORY)).containsExactly(0L);
    }

    @Test
    void aCrashAtAnyStepLeavesTheRemovedMemberOrAnEmptyDirectory() throws IOException {
        boolean crashed = true;
        for (int step = 1; crashed; step++) {
            for (int seed = 0; seed < 20; seed++) {
                MemoryDisk disk = diskWith(Identity.State.REMOVED);
                DataDirectory directory = open(disk);
                disk.dieAtOperation(step);
                try {
                    directory.discardRemovedMember();
                    crashed = false;
                } catch (IOException e) {
                    assertThat(disk.isDead()).as("%s", e).isTrue();
                }
                disk.crash(seed);

                try (DataDirectory again = open(disk)) {
                    if (crashed && again.identity().isPresent()) {
                        again.discardRemovedMember();
                    }
                    assertThat(again.identity()).isEmpty();
                    assertThat(disk.list(DIRECTORY)).doesNotContain("groups", "identity");
                }
            }
        }
    }
}
