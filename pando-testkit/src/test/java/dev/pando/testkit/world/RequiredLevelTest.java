package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that needs protocol level 7 never reaches a member at level 6, and delays or reorders no other. */
@Tag("extended")
final class RequiredLevelTest {
    private static final long NEW_COMMAND = 1_000;

    private static final MachineType<Long, Long> TYPE = new MachineType<>(
            "sum",
            new Codec<>() {
                @Override
                public byte[] encode(Long command) {
                    return Codec.longs().encode(command);
                }

                @Override
                public Long decode(byte[] bytes) {
                    return Codec.longs().decode(bytes);
                }

                @Override
                public int requiredProtocolLevel(Long command) {
                    return command == NEW_COMMAND ? ProtocolLevel.HIGHEST : ProtocolLevel.LOWEST;
                }
            },
            Codec.longs());

    private final SimulatedCluster cluster = SimulatedCluster.ofPreviousRelease(
            3, 1, options -> options.segmentBytes(64 << 10).machine(TYPE, SumMachine::new));
    private final List<SimulatedMachine> voters = List.copyOf(cluster.machines());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newCommandIsRejectedUntilAllMembersAreUpgraded(boolean isThroughClient) {
        SimulatedMachine follower = voters.get(2);
        upgrade(follower);
        ThreadlessClient client = AwaitTest.clientOf(cluster, voters.get(0));
        Function<Long, CompletableFuture<Long>> submit = command -> isThroughClient
                ? client.submit(TYPE, command)
                : SimulatedCluster.member(follower).machine(TYPE).submitAsync(command);

        CompletableFuture<Long> before = submit.apply(1L);
        CompletableFuture<Long> early = submit.apply(NEW_COMMAND);
        CompletableFuture<Long> after = submit.apply(2L);
        assertThat(cluster.failureOf(early))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("This command of state machine 'sum' needs protocol level 7, but the cluster is at level"
                        + " 6, so it was not submitted. Upgrade all members, and raise or unset maxProtocolLevel.");
        assertThat(List.of(cluster.await(before), cluster.await(after))).containsExactly(1L, 3L);

        upgrade(voters.get(0));
        upgrade(voters.get(1));
        cluster.runFor(10_000);
        CompletableFuture<Long> allowed = submit.apply(NEW_COMMAND);
        CompletableFuture<Long> next = submit.apply(4L);
        assertThat(List.of(cluster.await(allowed), cluster.await(next))).containsExactly(1_003L, 1_007L);
    }

    private enum Caller {
        MEMBER,
        CLIENT
    }

    @ParameterizedTest
    @EnumSource(Caller.class)
    void aCommandWaitsInOrderForAPendingLevelToCommit(Caller caller) {
        Function<Long, CompletableFuture<Long>> submit = isolateLeaderAsItRaisesTheLevel(caller);

        CompletableFuture<Long> early = submit.apply(NEW_COMMAND);
        CompletableFuture<Long> after = submit.apply(2L);
        cluster.runFor(100);
        cluster.network().healAll();

        assertThat(List.of(cluster.await(early), cluster.await(after))).containsExactly(1_001L, 1_003L);
    }

    /** Returns a function that submits through the isolated leader, and has already submitted the command 1. */
    private Function<Long, CompletableFuture<Long>> isolateLeaderAsItRaisesTheLevel(Caller caller) {
        SimulatedMachine raiser = voters.get(0);
        upgrade(raiser);
        upgrade(voters.get(1));
        cluster.runFor(5_000);
        Member leader = SimulatedCluster.member(raiser);
        cluster.await(leader.transferLeadershipAsync(leader.self().id()));
        ThreadlessClient client = AwaitTest.clientOf(cluster, raiser);
        Function<Long, CompletableFuture<Long>> submit = switch (caller) {
            case MEMBER -> leader.machine(TYPE)::submitAsync;
            case CLIENT -> command -> client.submit(TYPE, command);
        };
        cluster.await(submit.apply(1L));
        cluster.whenConfigurationIsAppended(raiser, () -> cluster.cutOff(raiser, voters.subList(1, 3)));
        upgrade(voters.get(2));
        cluster.runUntil(
                () -> leader.status().protocolLevel() == ProtocolLevel.HIGHEST, 10_000, "an uncommitted level change");
        return submit;
    }

    private void upgrade(SimulatedMachine member) {
        member.kill();
        member.setHighestLevel(ProtocolLevel.HIGHEST);
        cluster.up(member, MemberBootstrap.Intent.RESUME);
    }
}
