package dev.pando.storage.offline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.Notices;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The log messages about changes that stay in memory. */
class InMemoryNoticesTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final MemberId SELF = new MemberId(1, 2);

    private final List<String> messages = new ArrayList<>();

    private final Notices collected = new Notices() {
        @Override
        public void info(String message, Object... arguments) {
            messages.add(message);
        }

        @Override
        public void warn(String message, Object... arguments) {
            messages.add(message);
        }
    };

    private final LogOptions options = new LogOptions(
            8 << 10,
            Runnable::run,
            new SplittableRandom(3),
            LogOptions.defaults().highestLevel(),
            LogOptions.UNFILLED_FROM,
            collected,
            /* firstSegmentBytes= */ 0);

    @Test
    void aChangeOnAnOverlayIsLoggedAsAnInspection() throws IOException {
        MemoryDisk disk = withLostVote();
        try (DataDirectory overlay = TrialStart.openOverlay(disk, DIRECTORY, options);
                LogRepair repair = overlay.examineGroup(LogStoreContract.GROUP)) {
            assertThat(repair.next()).isNull();
            repair.restoreVote(0, SELF);
        }
        assertThat(messages)
                .anyMatch(message -> message.contains("recreated the lost vote file"))
                .allMatch(message -> message.startsWith("While inspecting the stored data in memory: "));
    }

    private MemoryDisk withLostVote() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        Identity identity = new Identity(SELF, new ClusterId(3, 4), Identity.State.FOUNDING, "a:1", Admission.NONE);
        try (DataDirectory directory = DataDirectory.open(disk, DIRECTORY, options)) {
            directory.save(identity);
            directory.openGroup(LogStoreContract.GROUP).write(List.of(LogStoreContract.term(1, null)));
            directory.save(identity.withState(Identity.State.ESTABLISHED));
        }
        disk.delete(DIRECTORY.resolve("groups/0000000000000007/vote"));
        return disk;
    }
}
