package dev.pando.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.MachineHaltedException;
import dev.pando.NotDoneException;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.SmallDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the real disk of a service, and frees it again. */
@Tag("slow")
@Tag("real-clock")
final class FullDiskTest {
    private static final String COUNT = "SELECT count(*) FROM t";
    private static final String INSERT = "INSERT INTO t VALUES (zeroblob(4000000))";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serviceContinuesOnceThereIsSpace(boolean isTransactional, @TempDir Path dir) throws Exception {
        SmallDisk disk = new SmallDisk(dir);
        assumeTrue(disk.canMount(), "A small disk needs a mount namespace, which requires root and unshare.");
        disk.runJvm(Child.class, dir.toString(), String.valueOf(isTransactional));
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws Exception {
            SmallDisk disk = new SmallDisk(Path.of(arguments[0]));
            boolean isTransactional = Boolean.parseBoolean(arguments[1]);
            try (SqlMember service = new SqlMember(disk.directory().resolve("data"), isTransactional)) {
                service.run("INSERT INTO t VALUES ('in the checkpoint')");
                service.member.compactAsync().join();
                service.run("INSERT INTO t VALUES ('in the log')");
                disk.fill();

                assertThatThrownBy(() -> service.member.compactAsync().join()).isNotNull();
                Throwable failure = catchThrowable(() -> service.run(INSERT));
                assertThat(failure)
                        .isInstanceOf(isTransactional ? NotDoneException.class : MachineHaltedException.class)
                        .hasMessageContaining("disk is full");
                if (isTransactional) {
                    assertThat(service.select(COUNT)).isEqualTo("2");
                }

                disk.free();
                service.member.awaitReady(RealClock.TIMEOUT);
                service.run(INSERT);
                assertThat(service.select(COUNT)).isEqualTo(isTransactional ? "3" : "4");
                service.member.compactAsync().join();
            }
        }
    }
}
