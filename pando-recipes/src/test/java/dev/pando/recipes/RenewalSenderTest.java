package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Batches of renewals, against a real member. */
@Tag("real-clock")
final class RenewalSenderTest {
    @ParameterizedTest
    @CsvSource({"4, 65536", "4, 1024", "3, 65536", "1, 65536"})
    void eachRenewalGetsItsOwnOutcomeAtAnyLevelAndEntrySize(int level, int maxEntryBytes) {
        RaftOptions options = Raft.options().ephemeral().maxProtocolLevel(level).maxEntryBytes(maxEntryBytes);
        try (Member member = ReplicatedLock.register(options, "locks").start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            ReplicatedLock local = ReplicatedLock.of(member, "locks");
            List<LockCommand.Renew> renewals = new ArrayList<>();
            for (String letter : List.of("a", "b", "c", "d")) {
                String name = letter.repeat(400);
                long token =
                        local.tryLock(name, "me", Duration.ofHours(1)).holder().token();
                renewals.add(new LockCommand.Renew(name, letter.equals("c") ? 1 : token, 600_000));
            }

            for (ReplicatedLock locks : List.of(local, ReplicatedLock.of(client, "locks"))) {
                assertThat(new RenewalSender(locks.machine()).send(renewals, 0))
                        .extracting(CompletableFuture::join)
                        .containsExactly(true, true, false, true);
            }
            assertThat(ReplicatedLock.of(member, "locks").rounds()).isSameAs(local.rounds());
        }
    }

    @Test
    void goldenFormats() {
        LockCommand batch = new LockCommand.RenewAll(
                List.of(new LockCommand.Renew("a", 1, 100), new LockCommand.Renew("b", 2, 100)));
        LockCommand.Result result = new LockCommand.Result(false, null, List.of(), List.of(true, false));

        assertThat(HexFormat.of().formatHex(LockCommand.CODEC.encode(batch))).isEqualTo("62020161016401620264");
        assertThat(HexFormat.of().formatHex(LockCommand.Result.CODEC.encode(result)))
                .isEqualTo("0003020100");
        LockCommand confirm = new LockCommand.Confirm(new LockCommand.Renew("a", 1, 100), "b");
        assertThat(HexFormat.of().formatHex(LockCommand.CODEC.encode(confirm))).isEqualTo("43016101640162");
    }
}
