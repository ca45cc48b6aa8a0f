package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class MemberMessagesTest {

    @Test
    void theLibraryReportsAFullDiskWithTheExpectedText() {
        assertThat(new StorageFullException(Path.of("data"), 4096, new IOException("No space left on device")))
                .hasMessageContaining(MemberMessages.DISK_FULL);
    }
}
