package dev.pando.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;

/** A missing directory stands in for a noexec mount, which only root can create. */
@Tag("extended")
@Tag("real-clock")
final class NativeLibraryTest {
    @Test
    void anUnusableDirectoryIsNamedWithTheSettingAtEveryAttempt(@TempDir Path directory) throws IOException {
        Path missing = directory.resolve("missing");
        String expected = "RocksDB cannot load its native library from " + missing + ". That directory must be"
                + " writable, and must not be mounted noexec. To choose another, set the environment variable"
                + " ROCKSDB_SHAREDLIB_DIR.";
        ProcessBuilder builder = ChildJvm.builder(List.of(), OpenTwice.class, directory.toString());
        builder.environment().put("ROCKSDB_SHAREDLIB_DIR", missing.toString());

        Process child = builder.redirectErrorStream(true).start();

        assertThat(child.inputReader().lines()).hasSize(2).allMatch(line -> line.startsWith(expected));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot delete a library that is loaded.")
    void aProcessThatDiesLeavesNoLibraryInTheTemporaryDirectory(@TempDir Path temporary) throws IOException {
        ProcessBuilder builder = ChildJvm.builder(List.of("-Djava.io.tmpdir=" + temporary), LoadAndDie.class);
        builder.environment().remove("ROCKSDB_SHAREDLIB_DIR");

        Process child = builder.redirectErrorStream(true).start();

        assertThat(child.inputReader().lines()).containsExactly("loaded");
        assertThat(temporary).isEmptyDirectory();
    }

    static final class LoadAndDie {
        public static void main(String[] arguments) {
            NativeLibrary.require();
            new Options().close();
            System.out.println("loaded");
            Runtime.getRuntime().halt(0); // like a kill, this runs no shutdown hook
        }
    }

    static final class OpenTwice {
        public static void main(String[] arguments) {
            for (int attempt = 0; attempt < 2; attempt++) {
                try {
                    new Scripted(Path.of(arguments[0])).close();
                } catch (UncheckedIOException e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }
}
