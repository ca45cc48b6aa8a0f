package dev.pando.service.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables of a process share a budget for their outcomes. */
final class HeapKeysTest {
    private static final int OUTCOME_BYTES = HeapKeys.RESERVED_BYTES;

    private final AtomicLong freeBytes = new AtomicLong(2L * OUTCOME_BYTES);

    private HeapKeys tableOfThree() {
        HeapKeys keys = new HeapKeys(freeBytes);
        for (int id = 0; id < 3; id++) {
            keys.add(new UsedKey(new UUID(0, id), 0, id, new byte[OUTCOME_BYTES]));
        }
        return keys;
    }

    private static Stream<Boolean> keptOutcomes(HeapKeys keys) {
        return Stream.of(0, 1, 2).map(id -> keys.find(new UUID(0, id)).hasOutcome());
    }

    @Test
    void exhaustedBudgetDiscardsTheOldestOutcomesButNoKey() {
        assertThat(keptOutcomes(tableOfThree())).containsExactly(false, true, true);
        assertThat(keptOutcomes(tableOfThree())).containsExactly(false, false, true);
    }

    @Test
    void expiringAndClearingReturnTheBudget() {
        HeapKeys keys = tableOfThree();
        keys.expire(1);
        assertThat(keys.size()).isOne();
        assertThat(freeBytes).hasValue(OUTCOME_BYTES);
        keys.clear();
        assertThat(freeBytes).hasValue(2L * OUTCOME_BYTES);
    }

    @Test
    void restoreReplacesTheKeysAndTheirShareOfTheBudget() throws IOException {
        HeapKeys keys = tableOfThree();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        keys.write(new DataOutputStream(out));
        keys.read(new DataInputStream(new ByteArrayInputStream(out.toByteArray())));
        assertThat(keptOutcomes(keys)).containsExactly(false, true, true);
        assertThat(freeBytes).hasValue(0);
    }
}
