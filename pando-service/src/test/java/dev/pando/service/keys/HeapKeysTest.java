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

/** The tables of a process share a budget for their keys and outcomes. */
final class HeapKeysTest {
    private static final int OUTCOME_BYTES = HeapKeys.RESERVED_BYTES;

    private final KeyBudget budget = new KeyBudget(8L * OUTCOME_BYTES);
    private final AtomicLong freeBytes = budget.freeOutcomeBytes;

    private HeapKeys tableOfThree() {
        HeapKeys keys = new HeapKeys(budget);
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

    private HeapKeys fullTable() {
        HeapKeys keys = new HeapKeys(budget);
        for (int id = 0; keys.size() < budget.maxKeysOfTable(); id++) {
            keys.add(new UsedKey(new UUID(0, id), 0, id, new byte[0]));
        }
        return keys;
    }

    @Test
    void tablesTogetherStayWithinTheShareForKeys() {
        HeapKeys alone = fullTable();
        assertThat(alone.size()).isEqualTo(4_096);
        alone.clear();
        HeapKeys small = tableOfThree();
        assertThat(fullTable().size()).isEqualTo(3_069);
        assertThat(fullTable().size()).isEqualTo(1_024);
        assertThat(budget.maxKeysOfTable()).isOne();
        small.expire(2);
        assertThat(budget.maxKeysOfTable()).isEqualTo(2_048);
    }
}
