package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs random JDBC calls on a recording database, and compares it with the plain driver and with a follower. */
@Tag("extended")
class RandomJdbcTest {
    private static final int HANDLERS = 24;

    @TempDir
    Path dir;

    static int[] seeds() {
        return Sweep.seeds(Integer.getInteger("pando.jdbcSeeds", 150), 8);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void resultsAndRowsEqualThoseOfThePlainDriver(int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        try (RecordedPair pair = new RecordedPair(dir, JdbcScript.SCHEMA);
                Connection plain = JdbcScript.openPlain()) {
            for (int i = 0; i < HANDLERS; i++) {
                long script = random.nextLong();
                String expected = new JdbcScript(script, true).run(plain);
                pair.evaluate(
                        db -> assertThat(new JdbcScript(script, true).run(db)).isEqualTo(expected));
                disturb(pair, random);
            }
            pair.replicate();
            assertThat(RecordedPair.read(pair.leader, RecordedPair::dump)).isEqualTo(RecordedPair.dump(plain));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMemberHasTheRowsThatTheHandlerSaw(int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        try (RecordedPair pair = new RecordedPair(dir, JdbcScript.SCHEMA)) {
            List<String> seen = new ArrayList<>();
            for (int i = 0; i < HANDLERS; i++) {
                AtomicReference<String> rows = new AtomicReference<>();
                Throwable thrown = catchThrowable(() -> pair.evaluate(db -> {
                    new JdbcScript(random.nextLong(), false).run(db);
                    rows.set(RecordedPair.dump(db));
                }));
                if (thrown == null) {
                    seen.add(rows.get());
                } else {
                    assertThat(thrown).hasMessageFindingMatch(JdbcScript.FAILURES);
                }
                disturb(pair, random);
            }
            pair.replicate();
            assertThat(seen)
                    .hasSizeGreaterThan(HANDLERS / 4)
                    .last()
                    .isEqualTo(RecordedPair.read(pair.leader, RecordedPair::dump));
        }
    }

    /** Sometimes ends the batch, or runs a handler that throws or times out. */
    private static void disturb(RecordedPair pair, SplittableRandom random) throws Exception {
        int choice = random.nextInt(10);
        if (choice == 0) {
            pair.replicate();
        } else if (choice < 3) {
            pair.attempt.checksLeft = random.nextInt(600);
            assertThatThrownBy(() -> pair.evaluate(db -> {
                        new JdbcScript(random.nextLong(), false).run(db);
                        throw new IOException("declined");
                    }))
                    .hasMessageFindingMatch("declined|cancelled|SQLITE_LOCKED");
        }
    }
}
