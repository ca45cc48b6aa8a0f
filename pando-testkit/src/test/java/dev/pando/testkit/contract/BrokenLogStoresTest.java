package dev.pando.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.testing.MemoryLogStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the contract against stores that each have one bug. */
@Tag("extended")
final class BrokenLogStoresTest {
    enum Bug {
        FORGETS_ON_CLOSE("appendedEntriesAreKeptInIndexOrder"),
        EMPTY_ARRAY_FOR_NO_METADATA("aNewStoreHasNoMetadata"),
        SKIPS_TRANSACTIONS_WITHOUT_ENTRIES("theLatestMetadataIsKept"),
        TRUNCATES_ONE_TOO_FEW("truncatedEntriesAreReplaced"),
        TRUNCATES_ONLY_WHEN_APPENDING("truncatedEntriesAreDeleted"),
        NEVER_COMPACTS("compactedEntriesAreDeleted"),
        COMPACTS_ONE_TOO_MANY("compactedEntriesAreDeleted"),
        INDEXES_ARE_INTS("anEmptiedLogContinuesAtAnyIndex"),
        READS_ONE_TOO_FAR("aReadStopsAtItsLastIndex"),
        IGNORES_THE_BYTE_LIMIT("aReadStopsAtItsByteLimitButReturnsOneEntry"),
        WITHHOLDS_AN_ENTRY_ABOVE_THE_LIMIT("aReadStopsAtItsByteLimitButReturnsOneEntry"),
        SHORTENS_LARGE_ENTRIES("largeEntriesAreKept"),
        COMMITS_EACH_STEP("aTransactionThatFailsHalfwayChangesNothing"),
        IS_BOUND_TO_A_THREAD("callsMayComeFromDifferentThreads");

        final String caughtBy;

        Bug(String caughtBy) {
            this.caughtBy = caughtBy;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theContractFails(Bug bug) throws Exception {
        assertThat(failedTests(bug)).contains(bug.caughtBy);
    }

    @Test
    void theSameStorePassesWithoutABug() throws Exception {
        assertThat(failedTests(null)).isEmpty();
    }

    private static List<String> failedTests(@Nullable Bug bug) throws Exception {
        List<String> failed = new ArrayList<>();
        for (Method test : CustomLogStoreContract.class.getDeclaredMethods()) {
            if (!test.isAnnotationPresent(Test.class)) {
                continue;
            }
            BrokenStore store = new BrokenStore(bug);
            CustomLogStoreContract contract = new CustomLogStoreContract() {
                @Override
                protected CustomLogStore openStore(Path folder) {
                    return store;
                }
            };
            contract.open(Path.of("unused"));
            try {
                test.invoke(contract);
            } catch (InvocationTargetException e) {
                failed.add(test.getName());
            }
        }
        return failed;
    }

    private static final class BrokenStore implements CustomLogStore {
        private final @Nullable Bug bug;
        private final Thread owner = Thread.currentThread();
        private MemoryLogStore store = new MemoryLogStore();

        BrokenStore(@Nullable Bug bug) {
            this.bug = bug;
        }

        @Override
        public byte @Nullable [] metadata() {
            return bug == Bug.EMPTY_ARRAY_FOR_NO_METADATA && store.metadata() == null ? new byte[0] : store.metadata();
        }

        @Override
        public void write(Transaction asked) throws IOException {
            long compactUpTo = asked.compactUpTo();
            long truncateFrom = asked.truncateFrom();
            long first = bug == Bug.INDEXES_ARE_INTS ? (int) asked.firstIndex() : asked.firstIndex();
            List<byte[]> entries = asked.entries();
            if (bug == Bug.SKIPS_TRANSACTIONS_WITHOUT_ENTRIES && entries.isEmpty()) {
                return;
            } else if (bug == Bug.TRUNCATES_ONE_TOO_FEW && truncateFrom < Long.MAX_VALUE) {
                truncateFrom++;
            } else if (bug == Bug.TRUNCATES_ONLY_WHEN_APPENDING && entries.isEmpty()) {
                truncateFrom = Long.MAX_VALUE;
            } else if (bug == Bug.NEVER_COMPACTS) {
                compactUpTo = 0;
            } else if (bug == Bug.COMPACTS_ONE_TOO_MANY && compactUpTo > 0) {
                compactUpTo++;
            } else if (bug == Bug.SHORTENS_LARGE_ENTRIES) {
                entries = entries.stream()
                        .map(entry -> Arrays.copyOf(entry, Math.min(entry.length, 65_535)))
                        .toList();
            } else if (bug == Bug.COMMITS_EACH_STEP) {
                store.write(new Transaction(compactUpTo, truncateFrom, first, List.of(), asked.metadata()));
            }
            store.write(new Transaction(compactUpTo, truncateFrom, first, entries, asked.metadata()));
        }

        @Override
        public List<byte[]> read(long from, long to, int maxBytes) {
            List<byte[]> found = store.read(
                    from,
                    bug == Bug.READS_ONE_TOO_FAR ? to + 1 : to,
                    bug == Bug.IGNORES_THE_BYTE_LIMIT ? Integer.MAX_VALUE : maxBytes);
            boolean isHidden = (bug == Bug.WITHHOLDS_AN_ENTRY_ABOVE_THE_LIMIT && maxBytes < 52)
                    || (bug == Bug.IS_BOUND_TO_A_THREAD
                            && !Thread.currentThread().equals(owner));
            return isHidden ? List.of() : found;
        }

        @Override
        public void close() {
            if (bug == Bug.FORGETS_ON_CLOSE) {
                store = new MemoryLogStore();
            }
        }
    }
}
