package dev.pando.client;

import static dev.pando.client.ClientWorld.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.admin.AdminOperation;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal.Code;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AdminRequestsTest {
    private static final List<Code> RETRYABLE = List.of(Code.NOT_LEADER, Code.NO_LEADER, Code.BUSY);

    private final ClientWorld world = new ClientWorld();
    private final ClientEngine client = world.connected(world.b);

    AdminRequestsTest() {
        world.pass(seconds(1)); // the client discovers the other members
    }

    private void awaitSuccess(CompletableFuture<?> operation) {
        world.await(operation.thenApply(nothing -> "done"));
    }

    private static boolean reject(Connection connection, Packet packet, Code code) {
        long id = packet instanceof Packet.Reconfigure reconfigure
                ? reconfigure.requestId()
                : packet instanceof Packet.Transfer transfer ? transfer.requestId() : -1;
        return id >= 0 && connection.send(0, new Packet.Refused(id, FakeMember.refusal(code)));
    }

    private static boolean isAdminRequest(Packet packet) {
        return packet instanceof Packet.Reconfigure || packet instanceof Packet.Transfer;
    }

    @Test
    void operationsGoToTheConnectedMember() {
        awaitSuccess(client.runAdmin(AdminOperation.removal(world.c.id())));
        awaitSuccess(client.runAdmin(AdminOperation.transfer(world.a.id())));
        awaitSuccess(client.runAdmin(AdminOperation.transfer(null)));

        assertThat(world.cluster.members()).containsExactly(world.a, world.b);
        assertThat(world.b.receivedPackets(Packet.Reconfigure.class))
                .extracting(Packet.Reconfigure::reconfiguration)
                .containsExactly(Reconfiguration.of(new Change.Remove(world.c.id())));
        assertThat(world.b.receivedPackets(Packet.Transfer.class))
                .extracting(Packet.Transfer::target)
                .containsExactly(world.a.id(), null);
    }

    @Test
    void temporaryRejectionIsRetried() {
        AtomicInteger rejections = new AtomicInteger();
        world.b.script((connection, packet) -> isAdminRequest(packet)
                && rejections.incrementAndGet() % 4 != 0
                && reject(connection, packet, RETRYABLE.get(rejections.get() % RETRYABLE.size())));

        awaitSuccess(client.runAdmin(AdminOperation.removal(world.c.id())));
        awaitSuccess(client.runAdmin(AdminOperation.transfer(null)));

        assertThat(rejections).hasValue(8);
    }

    @Test
    void permanentRejectionFailsWithItsReason() {
        world.b.script((connection, packet) -> reject(connection, packet, Code.INVALID));

        assertThat(world.failure(client.runAdmin(AdminOperation.removal(world.c.id()))))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("Member " + world.c.id().brief() + " was not removed: It is said to be INVALID.");
        assertThat(world.failure(client.runAdmin(AdminOperation.transfer(null))))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("Leadership was not transferred: It is said to be INVALID.");
    }

    @Test
    void removalIsRetriedOnAnotherMemberIfTheResponseIsLost() {
        world.b.script((connection, packet) -> {
            if (isAdminRequest(packet)) {
                world.crash(world.b);
            }
            return isAdminRequest(packet);
        });

        awaitSuccess(client.runAdmin(AdminOperation.removal(world.c.id())));

        assertThat(world.cluster.members()).doesNotContain(world.c);
        assertThat(world.b.receivedPackets(Packet.Reconfigure.class)).hasSize(1);
    }

    @Test
    void transferWithATargetIsRetriedIfTheResponseIsLost() {
        world.b.script((connection, packet) -> {
            if (isAdminRequest(packet)) {
                world.crash(world.b);
            }
            return isAdminRequest(packet);
        });

        awaitSuccess(client.runAdmin(AdminOperation.transfer(world.a.id())));
    }

    @Test
    void transferWithoutATargetIsNotRetriedIfTheResponseIsLost() {
        world.b.script((connection, packet) -> {
            if (isAdminRequest(packet)) {
                world.crash(world.b);
            }
            return isAdminRequest(packet);
        });

        assertThat(world.failure(client.runAdmin(AdminOperation.transfer(null))))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(world.a.receivedPackets(Packet.Transfer.class)).isEmpty();
        assertThat(world.c.receivedPackets(Packet.Transfer.class)).isEmpty();
    }

    @Test
    void inconclusiveTransferIsRetriedOnlyIfItHasATarget() {
        world.b.script((connection, packet) -> packet instanceof Packet.Transfer transfer
                && world.b.receivedPackets(Packet.Transfer.class).size() < 3
                && connection.send(0, new Packet.Transferred(transfer.requestId(), 5, null)));

        assertThat(world.failure(client.runAdmin(AdminOperation.transfer(null))))
                .isInstanceOf(OutcomeUnknownException.class);
        awaitSuccess(client.runAdmin(AdminOperation.transfer(world.a.id())));
    }

    @Test
    void leaderlessTimeoutFailsATransferButLeavesARemovalInDoubt() {
        world.b.script((connection, packet) -> reject(connection, packet, Code.NO_LEADER));
        long before = world.scheduler.nowNanos();

        assertThat(world.failure(client.runAdmin(AdminOperation.transfer(null))))
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("It is said to be NO_LEADER.");
        assertThat(world.scheduler.nowNanos() - before).isBetween(seconds(29), seconds(31));
        assertThat(world.failure(client.runAdmin(AdminOperation.removal(world.c.id()))))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void operationWithoutAResponseTimesOutWithOutcomeUnknown() {
        world.b.script((connection, packet) -> isAdminRequest(packet));

        assertThat(world.failure(client.runAdmin(AdminOperation.transfer(world.a.id()))))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void operationsFailWithNoLeaderIfAllMembersAreDown() {
        world.crash(world.a);
        world.crash(world.b);
        world.crash(world.c);
        world.pass(seconds(1));

        assertThat(world.failure(client.runAdmin(AdminOperation.removal(world.c.id()))))
                .isInstanceOf(NoLeaderException.class);
        assertThat(world.failure(client.runAdmin(AdminOperation.transfer(null))))
                .isInstanceOf(NoLeaderException.class);
    }

    @Test
    void closingTheClientFailsPendingAndLaterOperations() {
        world.b.script((connection, packet) -> isAdminRequest(packet));
        CompletableFuture<?> removal = client.runAdmin(AdminOperation.removal(world.c.id()));
        world.pass(seconds(1));

        world.await(client.close(null).thenApply(nothing -> "closed"));

        assertThat(world.failure(removal)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(world.failure(client.runAdmin(AdminOperation.removal(world.c.id()))))
                .isInstanceOf(ClosedException.class);
    }
}
