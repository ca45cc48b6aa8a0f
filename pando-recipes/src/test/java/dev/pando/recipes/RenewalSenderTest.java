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
@Tag("extended")
final class RenewalSenderTest {
    /** Batches need protocol level 4. At lower levels the sender must fall back on single renewals. */
    @ParameterizedTest
    @CsvSource({"65536", "1024"})
    void eachRenewalGetsItsOwnOutcomeAtAnyEntrySize(int maxEntryBytes) {
        RaftOptions options = Raft.options().ephemeral().maxEntryBytes(maxEntryBytes);
        try (Member member = ReplicatedLock.register(options, "locks").start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            ReplicatedLock local = ReplicatedLock.of(member, "locks");
            int nameLength = 400; // four such names do not fit in the smaller entry size
            long wrongToken = 1;
            long leaseMs = 600_000;
            List<LockCommand.Renew> renewals = new ArrayList<>();
            for (String letter : List.of("a", "b", "c", "d")) {
                String name = letter.repeat(nameLength);
                long token =
                        local.tryLock(name, "me", Duration.ofHours(1)).holder().token();
                renewals.add(new LockCommand.Renew(name, letter.equals("c") ? wrongToken : token, leaseMs));
            }

            for (ReplicatedLock locks : List.of(local, ReplicatedLock.of(client, "locks"))) {
                assertThat(new RenewalSender(locks.machine()).send(renewals, /* nowNanos= */ 0))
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
        List<Boolean> renewed = List.of(true, false);
        LockCommand.Result result = new LockCommand.Result(/* done= */ false, /* holder= */ null, List.of(), renewed);

        // The type 'b', the count, and the renewals. Each has the length of its name, the name, the token and the
        // lease.
        assertThat(hex(LockCommand.CODEC.encode(batch))).isEqualTo("62" + "02" + "01610164" + "01620264");
        // Not done, the tag for a list of outcomes, the count, and the outcomes.
        assertThat(hex(LockCommand.Result.CODEC.encode(result))).isEqualTo("00" + "03" + "02" + "0100");

        // The type 'C', the renewal, and the owner.
        LockCommand confirm = new LockCommand.Confirm(new LockCommand.Renew("a", 1, 100), "b");
        assertThat(hex(LockCommand.CODEC.encode(confirm))).isEqualTo("43" + "01610164" + "0162");
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
