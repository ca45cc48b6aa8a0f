package dev.pando.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills one of three processes at each step of a large commit, and starts it again. The transaction has 100 MB, or
 * {@code -Dpando.megabytes=SIZE}.
 */
@Tag("real-clock")
@Tag("slow")
final class KilledCommitTest {
    private static final long BYTES = Long.getLong("pando.megabytes", 100) * 1_000_000;
    private static final int ROWS = (int) (BYTES / WriterProcess.ROW_BYTES);
    private static final String STATE = "SELECT count(*), sum(length(v)) FROM t";
    private static final String ABSENT = "0|null";
    private static final String PRESENT = ROWS + "|" + BYTES;

    /** Keeps each member in the step {@link Step#PREPARE} for long enough that the test sees it there. */
    private static final String SLOW_WRITE = "UPDATE slow SET v = (WITH RECURSIVE n(i) AS"
            + " (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000000) SELECT sum(i) FROM n)";

    enum Step {
        SPOOL,
        STAGE,
        PREPARE,
        PUBLISH
    }

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<Writer> writers = new ArrayList<>();
    private Writer leader;
    private Writer sender;
    private Writer third;

    @BeforeEach
    void start() throws IOException {
        List<String> peers = List.of(ports.address(), ports.address(), ports.address());
        for (String address : peers) {
            String options = "peers=" + String.join(",", peers) + "&advertise=" + address;
            writers.add(new Writer(dir.resolve("data" + writers.size()), address, options));
        }
        for (Writer writer : writers) {
            writer.response();
        }
        leader = writers.get(0);
        sender = writers.get(1);
        third = writers.get(2);
        leader.awaitStatus(status -> status.spareVoters() == 1);
        leader.ask("lead");
        leader.ask("CREATE TABLE t (v);CREATE TABLE slow AS SELECT 0 AS v");
        sender.ask("BEGIN;" + SLOW_WRITE);
        sender.ask("fill " + ROWS);
    }

    @AfterEach
    void stop() {
        writers.forEach(Writer::kill);
    }

    /** Begins the commit, unless the step precedes it, and returns once the leader is in that step. */
    private void advanceTo(Step step) throws Exception {
        if (step == Step.SPOOL) {
            return;
        }
        sender.send("COMMIT");
        switch (step) {
            case STAGE -> leader.awaitCommitStep("receiving", 1);
            case PREPARE -> leader.awaitCommitStep("preparing", 0);
            default -> {
                leader.awaitCommitStep("preparing", 0);
                leader.awaitPublication();
            }
        }
    }

    private void assertStateAfterRestartOf(Writer killed, String expected) throws IOException {
        killed.launch();
        killed.response();
        for (Writer writer : writers) {
            assertThat(writer.ask(STATE)).isEqualTo(expected);
        }
        assertThat(killed.ask("UPDATE slow SET v = 1 RETURNING v")).isEqualTo("1");
    }

    @ParameterizedTest
    @EnumSource
    void transactionOfAKilledSenderIsWhollyPresentOrAbsent(Step step) throws Exception {
        advanceTo(step);

        sender.kill();

        String expected = step == Step.PUBLISH ? PRESENT : ABSENT;
        assertThat(third.ask("UPDATE slow SET v = 2;" + STATE)).isEqualTo(expected);
        assertStateAfterRestartOf(sender, expected);
    }

    @ParameterizedTest
    @EnumSource
    void commitSurvivesAKilledLeader(Step step) throws Exception {
        advanceTo(step);

        leader.kill();

        if (step == Step.SPOOL) {
            sender.send("COMMIT");
        }
        assertThat(sender.response()).isEmpty();
        assertStateAfterRestartOf(leader, PRESENT);
    }
}
