package dev.pando.storage.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FormerMetadataFileTest {
    private static final byte[] CONTENT = {1, 2, 3};

    private static HostDirectory open(Path directory) throws IOException {
        return HostDirectory.open(new FileDisk(), directory, () -> new MemberId(1, 1));
    }

    @Test
    void contentSurvivesARestartUntilItIsDeleted(@TempDir Path directory) throws IOException {
        try (HostDirectory host = open(directory)) {
            host.formerMetadata().write(CONTENT);
        }
        try (HostDirectory host = open(directory)) {
            assertThat(host.formerMetadata().read()).contains(ByteBuffer.wrap(CONTENT));
            host.formerMetadata().delete();
            assertThat(host.formerMetadata().read()).isEmpty();
        }
    }

    @Test
    void truncatedFileIsRejected(@TempDir Path directory) throws IOException {
        try (HostDirectory host = open(directory)) {
            FormerMetadataFile file = host.formerMetadata();
            file.write(CONTENT);
            byte[] whole = Files.readAllBytes(file.path());
            for (int length = 0; length < whole.length; length++) {
                Files.write(file.path(), Arrays.copyOf(whole, length));
                assertThatThrownBy(file::read).isInstanceOf(StorageException.class);
            }
        }
    }
}
