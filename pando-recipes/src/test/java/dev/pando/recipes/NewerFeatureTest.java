package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.call.NewerFeature;
import dev.pando.recipes.quota.LimitedMachine;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@link NewerFeature} recognizes a member's rejections by their text. Each test provokes one of them from a real member,
 * so it fails if the member's message is reworded.
 */
@Tag("real-clock")
@Tag("extended")
final class NewerFeatureTest {
    private static final String NAME = "counter";

    private final RaftOptions options =
            ReplicatedCounter.register(Raft.options().ephemeral(), NAME);
    private final Member member = options.start("127.0.0.1:0");
    private final PandoClient client = PandoClient.connect(member.self().address());

    /** Sends arbitrary bytes to the counter, as the client of a later release might. */
    private final Machine<byte[], byte[]> counter =
            client.machine(new MachineType<>(NAME, Codec.bytes(), Codec.bytes()));

    @AfterEach
    void close() {
        client.close();
        member.close();
    }

    @Test
    void undecodableCommandAsksForAnUpgrade() {
        byte[] truncatedCommand = {};

        assertAsksForAnUpgrade(() -> counter.submit(truncatedCommand));
    }

    @Test
    void unknownQueryAsksForAnUpgrade() {
        byte[] unknownType = {'?'};

        assertAsksForAnUpgrade(() -> counter.read(unknownType));
    }

    @Test
    void usageQueryOfARecipeWithoutQuotasAsksForAnUpgrade() {
        assertAsksForAnUpgrade(() -> counter.queries(LimitedMachine.USAGE).read(""));
    }

    private static void assertAsksForAnUpgrade(Supplier<?> call) {
        assertThatThrownBy(() -> NewerFeature.QUOTAS.call(call))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("A member runs a version of Pando that has no quotas. Upgrade all members.");
    }
}
