package dev.pando.service.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables of a process share a budget for their keys and outcomes. */
final class HeapKeysTest {
    private static final int OUTCOME_BYTES = OutcomePages.RESERVED_BYTES;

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
            keys.add(new UsedKey(new UUID(0, id), 0, /* expiryMs= */ id / 100, new byte[0]));
        }
        return keys;
    }

    @Test
    void tablesTogetherStayWithinTheShareForKeys() {
        HeapKeys alone = fullTable();
        assertThat(alone.size()).isEqualTo(4_096);
        alone.clear();
        HeapKeys small = tableOfThree(); // each key has its own expiry, and so counts twice
        assertThat(fullTable().size()).isEqualTo(3_066);
        assertThat(fullTable().size()).isEqualTo(1_024);
        assertThat(budget.maxKeysOfTable()).isOne();
        small.expire(2);
        assertThat(budget.maxKeysOfTable()).isEqualTo(2_048);
    }

    private static String describe(UsedKey key) {
        return key == null ? "absent" : key.fingerprint + " " + key.expiryMs + " " + Arrays.toString(key.outcome);
    }

    /** The order of expiry is replicated state. Half of the ids share their start, so that it needs the whole id. */
    @Test
    void tableAgreesWithASortedSetThroughExpiriesAndRestores() throws IOException {
        Random random = new Random(1);
        KeyBudget ample = new KeyBudget(1L << 32);
        HeapKeys keys = new HeapKeys(ample);
        TreeSet<UsedKey> expected = new TreeSet<>(
                Comparator.<UsedKey>comparingLong(key -> key.expiryMs).thenComparing(key -> key.id.toString()));
        for (long now = 0; now < 12 || !expected.isEmpty(); now++) {
            for (int left = now < 12 ? random.nextInt(3_000) : 0; left > 0; left--) {
                byte[] outcome = new byte[random.nextInt(20) == 0 ? 509 + random.nextInt(6) : random.nextInt(30)];
                random.nextBytes(outcome);
                long high = random.nextBoolean() ? random.nextLong() : random.nextInt(4) - 2;
                UUID id = new UUID(high, random.nextLong());
                UsedKey key = new UsedKey(id, random.nextLong(), now - 1 + random.nextInt(4), outcome);
                keys.add(key);
                expected.add(key);
            }

            keys.expire(now);
            for (int i = 0;
                    i < KeyTable.MAX_EXPIRED_AT_ONCE && !expected.isEmpty() && expected.first().expiryMs <= now;
                    i++) {
                assertThat(keys.find(expected.pollFirst().id)).isNull();
            }
            if (now == 6) {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                keys.write(new DataOutputStream(out));
                keys.read(new DataInputStream(new ByteArrayInputStream(out.toByteArray())));
            }

            assertThat(keys.size()).isEqualTo(expected.size());
            assertThat(expected).allMatch(key -> describe(key).equals(describe(keys.find(key.id))));
        }
        assertThat(ample.freeOutcomeBytes).hasValue(1L << 30);
    }
}
