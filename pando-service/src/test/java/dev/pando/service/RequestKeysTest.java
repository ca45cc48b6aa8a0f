package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.QuotaExceededException;
import dev.pando.StateMachine;
import dev.pando.service.Bank.Deposit;
import dev.pando.service.Bank.Overdrawn;
import dev.pando.service.Bank.Place;
import dev.pando.service.Bank.Receipt;
import dev.pando.service.Bank.Withdraw;
import dev.pando.service.keys.KeyTable;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.keys.UsedKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Request keys behave alike on the heap and on RocksDB. */
final class RequestKeysTest {
    private static final Deposit ONE = new Deposit("a", 1);

    @TempDir
    Path directory;

    private static Service keeping(int seconds, int maxKeys) {
        return Bank.SERVICE.keepKeys(Duration.ofSeconds(seconds), maxKeys);
    }

    @ParameterizedTest
    @EnumSource
    void keyIsKeptForItsCallersTimeAfterItsFirstUse(Place place) {
        try (Replica replica = new Replica(place.handlers(), directory)) {
            ServiceClient lasting = replica.client(Bank.SERVICE).withKey("lasting");
            ServiceClient brief = replica.client(keeping(2, 10)).withKey("brief");
            replica.advanceTo(999);
            lasting.submit(ONE);
            brief.submit(ONE);

            replica.advanceTo(2_999);
            assertThat(brief.submit(ONE)).isEqualTo(new Receipt(2));
            replica.advanceTo(3_000);
            assertThat(brief.submit(ONE)).isEqualTo(new Receipt(3));
            replica.advanceTo(3_600_999);
            assertThat(lasting.submit(ONE)).isEqualTo(new Receipt(1));
            replica.advanceTo(3_601_000);
            assertThat(replica.machine.nextDeadlineMs()).isEqualTo(StateMachine.NO_DEADLINE);
        }
    }

    @ParameterizedTest
    @EnumSource
    void limitRejectsOnlyNewKeysUntilOneExpires(Place place) {
        try (Replica replica = new Replica(place.handlers(), directory)) {
            ServiceClient bank = replica.client(keeping(1, 1));
            bank.withKey("old").submit(ONE);
            assertThatThrownBy(() -> bank.withKey("new").submit(ONE)).isInstanceOf(QuotaExceededException.class);
            assertThat(bank.withKey("old").submit(ONE)).isEqualTo(new Receipt(1));
            assertThat(bank.submit(ONE)).isEqualTo(new Receipt(2));
            replica.advanceTo(2_000);
            assertThat(bank.withKey("new").submit(ONE)).isEqualTo(new Receipt(3));
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneDeadlineRemovesABoundedNumberOfKeysInUnsignedOrder(Place place) {
        try (Replica replica = new Replica(place.handlers(), directory)) {
            KeyTable keys = replica.machine.keys();
            for (int id = -1; id < KeyTable.MAX_EXPIRED_AT_ONCE; id++) {
                keys.add(new UsedKey(new UUID(id, 0), 0, 1_000, new byte[1]));
            }
            replica.advanceTo(1_000);
            assertThat(keys.size()).isOne();
            assertThat(keys.find(new UUID(-1, 0))).isNotNull();
            replica.advanceTo(1_000);
            assertThat(keys.size()).isZero();
        }
    }

    @Test
    void rejectedCommandLeavesItsKeyUnused() {
        try (Replica replica = new Replica(Place.HEAP.handlers(), directory)) {
            ServiceClient bank = replica.client(Bank.SERVICE).withKey("k");
            assertThatThrownBy(() -> bank.submit(new Withdraw("a", 1))).isInstanceOf(CommandRejectedException.class);
            assertThat(bank.submit(ONE)).isEqualTo(new Receipt(1));
        }
    }

    @Test
    void duplicateWhoseResultWasDiscardedChangesNothing() {
        try (Replica replica = new Replica(Place.HEAP.handlers(), directory)) {
            ServiceClient bank = replica.client(Bank.SERVICE);
            bank.withKey("kept").submit(ONE);
            UsedKey kept = replica.machine.keys().find(RequestKey.idOf("kept"));
            replica.machine.keys().add(new UsedKey(RequestKey.idOf("k"), kept.fingerprint, kept.expiryMs, new byte[0]));
            assertThatThrownBy(() -> bank.withKey("k").submit(ONE))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("already applied");
            assertThat(bank.submit(ONE)).isEqualTo(new Receipt(2));
        }
    }

    @Test
    void declaredErrorOnRocksDbUndoesOnlyItsOwnWritesAndUsesItsKey() {
        Service service =
                Service.named("undo").command("withdraw", Withdraw.class).error("overdrawn", Overdrawn.class);
        byte[] key = {1};
        Handlers<?, ?> handlers = service.onStore(RocksStore::new).onCommand(Withdraw.class, (batch, withdraw) -> {
            long before = Optional.ofNullable(batch.get(key))
                    .map(Codec.longs()::decode)
                    .orElse(5L);
            long after = before - withdraw.amount();
            batch.put(key, Codec.longs().encode(after));
            if (after < 0) {
                throw new Overdrawn(before, withdraw.amount(), "a");
            }
            return new Receipt(after);
        });
        try (Replica replica = new Replica(handlers, directory)) {
            ServiceClient bank = replica.client(service);
            bank.submit(new Withdraw("a", 1));
            assertThatThrownBy(() -> bank.withKey("k").submit(new Withdraw("a", 9)))
                    .hasMessage("a has only 4.");
            assertThat(bank.submit(new Withdraw("a", 1))).isEqualTo(new Receipt(3));
            assertThatThrownBy(() -> bank.withKey("k").submit(new Withdraw("a", 9)))
                    .hasMessage("a has only 4.");
        }
    }

    @Test
    void keyHasOneTo256Characters() {
        assertThat(RequestKey.idOf("k".repeat(256))).isNotEqualTo(RequestKey.idOf("k"));
        assertThatIllegalArgumentException().isThrownBy(() -> RequestKey.idOf(""));
        assertThatIllegalArgumentException().isThrownBy(() -> RequestKey.idOf("k".repeat(257)));
    }
}
