package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.QuotaExceededException;
import dev.pando.Raft;
import dev.pando.service.Bank.Deposit;
import dev.pando.service.Bank.Place;
import dev.pando.service.Bank.Receipt;
import dev.pando.service.keys.KeyBudget;
import dev.pando.service.replay.HeapFactory;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader lowers the default limit of request keys to what its heap can hold. */
@Tag("real-clock")
final class DefaultKeyLimitTest {
    private static final Deposit ONE = new Deposit("a", 1);

    @TempDir
    Path directory;

    private Member start(long heapBytes) {
        HeapFactory<?> usual = (HeapFactory<?>) Place.HEAP.handlers().machine().factory();
        HeapFactory<?> factory =
                new HeapFactory<>(usual.machines(), new KeyBudget(heapBytes), usual.hasDefaultKeyLimits());
        return Raft.options()
                .machine(Bank.SERVICE.definition().type(), factory)
                .segmentBytes(1 << 20)
                .dataDir(directory)
                .start(":0");
    }

    @Test
    void clientsKeysAreRejectedAtTheLeadersLimitAndAlsoInAReplayOnALargerHeap() {
        try (Member member = start(1_024);
                PandoClient client = PandoClient.connect(member.self().address().toString())) {
            ServiceClient bank = Bank.SERVICE.of(client);
            bank.withKey("1").submit(ONE);
            bank.withKey("2").submit(ONE);
            assertThatThrownBy(() -> bank.withKey("3").submit(ONE)).isInstanceOf(QuotaExceededException.class);
            assertThat(bank.withKey("1").submit(ONE)).isEqualTo(new Receipt(1));
            ServiceClient stating =
                    Bank.SERVICE.keepKeys(Duration.ofHours(1), 10).of(client);
            assertThat(stating.withKey("4").submit(ONE)).isEqualTo(new Receipt(3));
        }
        try (Member member = start(1 << 30)) {
            assertThat(Bank.SERVICE.of(member).withKey("3").submit(ONE)).isEqualTo(new Receipt(4));
        }
    }
}
