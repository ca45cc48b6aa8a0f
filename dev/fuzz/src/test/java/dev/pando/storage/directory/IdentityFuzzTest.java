package dev.pando.storage.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.fuzz.Allocation;
import dev.pando.storage.StorageException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Fuzzes the member's identity file. */
final class IdentityFuzzTest {
    private static final Path PATH = Path.of("identity");

    /** What a line counts as. The decoder compares it with each name, and the fuzzer allocates for each comparison. */
    private static final int BYTES_PER_LINE = 512;

    @FuzzTest
    void decodeIdentity(byte[] bytes) throws Exception {
        String text = new String(bytes, UTF_8);
        String titled = "pando-identity 1\n" + text.substring(0, Math.max(0, text.lastIndexOf("crc ")));
        CRC32C crc = new CRC32C();
        crc.update(titled.getBytes(UTF_8));
        byte[] corrected = (titled + "crc %08x\n".formatted(crc.getValue())).getBytes(UTF_8);
        Allocation.bounded(bytes.length + BYTES_PER_LINE * (int) text.lines().count(), () -> {
            decode(bytes);
            decode(corrected);
        });
    }

    private static void decode(byte[] bytes) {
        try {
            Identity identity = IdentityFile.decode(bytes, PATH);
            assertThat(IdentityFile.decode(IdentityFile.encode(identity), PATH)).isEqualTo(identity);
        } catch (StorageException expected) {
            // any other exception is a bug
        }
    }
}
