package dev.pando.client;

import static dev.pando.client.ClientWorld.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.client.append.ClientCommand;
import dev.pando.client.request.ClientQuery;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.ResultChunks;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal.Code;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a client handles rejected commands, halted state machines, slow results and the end of its session. */
@Tag("extended")
final class CommandFailuresTest {
    private static final MachineType<String, String> ECHO = type("echo", "");
    private static final MachineType<String, String> BAD = type("bad", "");
    private static final byte[] HALTED = CommandOutcome.encodeHalted(7, "It has halted.");

    private final ClientWorld world = new ClientWorld();
    private final List<FakeMember> members = List.of(world.a, world.b, world.c);

    private static MachineType<String, String> type(String name, String kind) {
        return new MachineType<>(name, Codec.strings(), Codec.strings(), kind);
    }

    private CompletableFuture<String> submit(ClientEngine client, MachineType<String, String> type, String command) {
        ClientCommand<String> pending = new ClientCommand.Target<>(type).shared(command, BlockingGuard.NONE);
        world.limiter.forceAcquire(pending.payload().length);
        client.submit(pending);
        return pending.result();
    }

    private static boolean reject(Connection connection, Packet.Append append, Code code, long expected) {
        return connection.send(
                0,
                new Packet.AppendRefused(append.session(), append.firstSequence(), FakeMember.refusal(code), expected));
    }

    private void commit(Packet.Append append) {
        world.cluster.append(append.session(), append.firstSequence(), append.machine(), append.payloads());
    }

    /** Makes the member commit the payloads for a state machine id and respond with this outcome. */
    private void respond(FakeMember member, int machine, byte[] outcome) {
        member.script((connection, packet) -> {
            if (!(packet instanceof Packet.Append append) || append.machine() != machine) {
                return false;
            }
            commit(append);
            List<byte[]> outcomes = Collections.nCopies(append.payloads().size(), outcome);
            return connection.send(0, new Packet.CommandResults(append.session(), append.firstSequence(), outcomes));
        });
    }

    @Test
    void aPacketStatesOneTarget() {
        ClientEngine client = world.connected(world.a);
        List.of(submit(client, ECHO, "1"), submit(client, type("echo", "map"), "2"))
                .forEach(world::await);

        assertThat(world.a.receivedPackets(Packet.Append.class))
                .extracting(Packet.Append::target)
                .containsExactly(new Packet.MachineRef("echo", ""), new Packet.MachineRef("echo", "map"));
    }

    @Test
    void aNotDoneOutcomeFailsOnlyItsCommandOrAppend() {
        byte[] notDone = CommandOutcome.<String>notDone("No.").encode(Codec.strings());
        ClientEngine client = world.connected(world.a);
        respond(world.a, BAD.id(), notDone);
        CompletableFuture<String> bad = submit(client, BAD, "bad");
        assertThat(world.await(submit(client, ECHO, "1"))).isEqualTo("1");
        respond(world.a, 0, notDone);
        CompletableFuture<Appended> raw = world.append(client, "raw");
        assertThat(world.await(submit(client, ECHO, "2"))).isEqualTo("2");

        assertThat(world.failure(bad)).isInstanceOf(NotDoneException.class).hasMessage("No.");
        assertThat(world.failure(raw)).isInstanceOf(NotDoneException.class).hasMessage("No.");
        assertThat(world.a.receivedPackets(Packet.OpenSession.class)).hasSize(1);
    }

    @Test
    void theNeighboursOfAnInvalidCommandTakeEffectOnceAndInOrder() {
        ClientEngine client = world.connected(world.a);
        AtomicInteger packets = new AtomicInteger();
        world.a.script((connection, packet) -> {
            if (!(packet instanceof Packet.Append append)) {
                return false;
            } else if (packets.incrementAndGet() == 1) {
                commit(append); // the response is lost
                return true;
            }
            return append.machine() == BAD.id() && reject(connection, append, Code.INVALID, append.firstSequence());
        });
        CompletableFuture<String> before = submit(client, ECHO, "before");
        CompletableFuture<String> bad = submit(client, BAD, "bad");
        List<CompletableFuture<String>> after = List.of(submit(client, ECHO, "1"), submit(client, ECHO, "2"));

        assertThat(world.await(after.get(1))).isEqualTo("2");
        assertThat(before).isCompletedWithValue("before");
        assertThat(world.failure(bad)).isInstanceOf(NotDoneException.class);
        assertThat(world.cluster.texts()).containsExactly("before", "1", "2");
        assertThat(world.cluster.sessions()).hasSize(1);
    }

    @Test
    void onlyACommandWithAnUnansweredAttemptIsInDoubt() {
        ClientEngine client = world.connected(world.a);
        world.a.script((connection, packet) -> {
            if (packet instanceof Packet.Append append) {
                commit(append);
                world.cluster.forgetSession(append.session());
                world.a.clearScript();
                return true;
            }
            return false;
        });
        CompletableFuture<String> unanswered = submit(client, ECHO, "unanswered");
        CompletableFuture<String> rejected = submit(client, BAD, "rejected");

        assertThat(world.failure(unanswered)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(world.await(rejected)).isEqualTo("rejected");
        assertThat(world.cluster.texts()).containsExactly("unanswered", "rejected");
    }

    @Test
    void anInvalidCommandIsInDoubtIfAnEarlierAttemptMayReachAnotherLeader() {
        ClientEngine client = world.connected(world.a);
        AtomicInteger attempts = new AtomicInteger();
        world.a.script((connection, packet) -> packet instanceof Packet.Append append
                && (attempts.incrementAndGet() == 1 || reject(connection, append, Code.INVALID, 1)));

        assertThat(world.failure(submit(client, BAD, "bad"))).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void anInvalidCommandIsNotDoneIfEveryAttemptWasRejected() {
        ClientEngine client = world.connected(world.a);
        AtomicInteger attempts = new AtomicInteger();
        world.a.script((connection, packet) -> packet instanceof Packet.Append append
                && reject(connection, append, attempts.incrementAndGet() < 3 ? Code.NO_LEADER : Code.INVALID, 0));

        assertThat(world.failure(submit(client, BAD, "bad"))).isInstanceOf(NotDoneException.class);
    }

    @Test
    void aRejectionCountsForTheWholeRestOfItsPacket() {
        ClientEngine client = world.connected(world.a);
        AtomicInteger attempts = new AtomicInteger();
        world.a.script((connection, packet) -> {
            if (!(packet instanceof Packet.Append append) || append.payloads().isEmpty()) {
                return false;
            } else if (attempts.incrementAndGet() == 1) {
                return reject(connection, append, Code.BUSY, 0);
            }
            world.a.clearScript();
            world.cluster.append(
                    append.session(), 1, append.machine(), append.payloads().subList(0, 1));
            return reject(connection, append, Code.INVALID, 2);
        });
        CompletableFuture<String> before = submit(client, ECHO, "before");
        CompletableFuture<String> bad = submit(client, ECHO, "bad");
        CompletableFuture<String> after = submit(client, ECHO, "after");

        assertThat(world.failure(bad)).isInstanceOf(NotDoneException.class);
        assertThat(world.await(after)).isEqualTo("after");
        assertThat(before).isCompletedWithValue("before");
        assertThat(world.cluster.texts()).containsExactly("before", "after");
    }

    @Test
    void anErrorFromTheResultCodecFailsTheFuture() {
        Error error = new StackOverflowError();
        CompletableFuture<String> result = RemoteMachine.decoded(
                CompletableFuture.completedFuture(new byte[0]),
                outcome -> {
                    throw error;
                },
                Runnable::run,
                BlockingGuard.NONE);

        assertThat(world.failure(result)).isSameAs(error);
    }

    /** Makes member a report a halt of BAD, and send the result of the first ECHO command in slow chunks. */
    private void haltWhileSending(String large, long intervalNanos) {
        byte[] outcome = new CommandOutcome<>(large, null).encode(Codec.strings());
        AtomicInteger echoes = new AtomicInteger();
        world.a.script((connection, packet) -> {
            if (packet instanceof Packet.Query query) {
                return connection.send(0, new Packet.QueryHalted(query.requestId(), 7, "It has halted."));
            }
            if (!(packet instanceof Packet.Append append)) {
                return false;
            }
            commit(append);
            if (append.machine() == BAD.id()) {
                connection.send(
                        0, new Packet.CommandResults(append.session(), append.firstSequence(), List.of(HALTED)));
            } else if (echoes.incrementAndGet() == 1) {
                long delayNanos = 0;
                for (Packet chunk : ResultChunks.split(
                        new Packet.CommandResults(append.session(), append.firstSequence(), List.of(outcome)))) {
                    world.scheduler.schedule(delayNanos, () -> connection.send(0, chunk));
                    delayNanos += intervalNanos;
                }
            }
            return true;
        });
    }

    private CompletableFuture<?> useHalted(ClientEngine client, boolean isQuery) {
        return isQuery
                ? client.query(
                        new ClientQuery(BAD, new byte[1], false, Consistency.LINEARIZABLE, false, Long.MAX_VALUE))
                : submit(client, BAD, "halted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHaltDoesNotInterruptAnotherStateMachinesResult(boolean isQuery) {
        String large = "x".repeat(2 << 20);
        ClientEngine client = world.connected(world.a);
        haltWhileSending(large, seconds(1) / 2);
        CompletableFuture<String> result = submit(client, ECHO, "small");
        CompletableFuture<?> halted = useHalted(client, isQuery);

        assertThat(world.await(result).length()).isEqualTo(large.length());
        world.await(halted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultsPostponeTheFailoverAfterAHaltByTwentySecondsAtMost(boolean isQuery) {
        ClientEngine client = world.connected(world.a);
        haltWhileSending("x".repeat(4 << 20), seconds(1) * 9 / 10);
        CompletableFuture<?> unused = submit(client, ECHO, "small");
        long before = world.scheduler.nowNanos();

        world.await(useHalted(client, isQuery));

        assertThat(world.scheduler.nowNanos() - before).isBetween(seconds(20), seconds(21));
    }

    @Test
    void aHaltOnOneMemberIsHidden() {
        ClientEngine client = world.connected(world.a);
        respond(world.a, BAD.id(), HALTED);

        assertThat(world.await(submit(client, BAD, "once"))).isEqualTo("once");
        assertThat(world.cluster.texts()).containsExactly("once");
    }

    @Test
    void aHaltOnEveryReachableMemberFailsOnlyThatStateMachinesCommands() {
        ClientEngine client = world.connected(world.a);
        members.forEach(member -> respond(member, BAD.id(), HALTED));
        world.crash(world.c);
        CompletableFuture<String> halted = submit(client, BAD, "halted");

        assertThat(world.await(submit(client, ECHO, "meanwhile"))).isEqualTo("meanwhile");
        assertThat(halted).isNotDone();
        assertThat(world.failure(halted))
                .isInstanceOfSatisfying(
                        MachineHaltedException.class, e -> assertThat(e.index()).isEqualTo(7))
                .hasMessage("It has halted.");
        assertThat(world.failure(submit(client, BAD, "later"))).isInstanceOf(MachineHaltedException.class);
        assertThat(world.b.receivedPackets(Packet.Append.class)).hasSize(1);

        members.forEach(FakeMember::clearScript);
        assertThat(world.await(submit(client, BAD, "resumed"))).isEqualTo("resumed");
    }

    @Test
    void aBurstOfCommandsStartsSmall() {
        ClientEngine client = world.connected(world.a);
        ClientWorld.numbered(0, 100).forEach(line -> world.await(submit(client, ECHO, line)));
        world.pass(seconds(2));
        world.a.receivedPackets().clear();

        ClientWorld.numbered(0, 100).stream()
                .map(line -> submit(client, ECHO, line))
                .toList()
                .forEach(world::await);

        assertThat(world.a.receivedPackets(Packet.Append.class))
                .extracting(append -> append.payloads().size())
                .containsExactly(16, 48, 36);
    }

    @Test
    void aResultThatTakesLongerThanTheFailoverTimeoutArrives() {
        String large = "x".repeat(2 << 20);
        ClientEngine client = world.connected(world.a);
        List<Runnable> sends = new ArrayList<>();
        world.a.script((connection, packet) -> {
            if (packet instanceof Packet.Append append && sends.isEmpty()) {
                byte[] outcome = new CommandOutcome<>(large, null).encode(Codec.strings());
                ResultChunks.split(new Packet.CommandResults(append.session(), 1, List.of(outcome)))
                        .forEach(chunk -> sends.add(() -> connection.send(0, chunk)));
            }
            return packet instanceof Packet.Append;
        });
        CompletableFuture<String> result = submit(client, ECHO, "small");
        world.until("the command arrives", () -> !sends.isEmpty());

        for (Runnable send : sends) {
            world.pass(seconds(1) / 2);
            send.run();
        }

        assertThat(world.await(result).equals(large)).isTrue();
        assertThat(world.a.receivedPackets(Packet.Append.class)).hasSize(1);
    }

    @Test
    void closingEndsTheSession() {
        ClientEngine client = world.connected(world.a);
        world.await(submit(client, ECHO, "1"));
        long before = world.scheduler.nowNanos();

        world.await(client.close(null));

        assertThat(world.cluster.sessions()).isEmpty();
        assertThat(world.scheduler.nowNanos() - before).isLessThan(seconds(1) / 100);
    }

    @Test
    void closingWaitsHalfASecondForAnUnresponsiveCluster() {
        ClientEngine client = world.connected(world.a);
        world.await(submit(client, ECHO, "1"));
        world.a.script((connection, packet) -> true);
        long before = world.scheduler.nowNanos();

        world.await(client.close(null));

        assertThat(world.scheduler.nowNanos() - before).isEqualTo(seconds(1) / 2);
    }

    @Test
    void closingAFailedClientCompletesAtOnce() {
        ClientEngine client = world.connected(world.a);
        world.await(client.close(new IllegalStateException("A task failed.")));

        assertThat(client.close(null)).isDone();
    }

    @Test
    void clientFindsAMemberThatWasFixedAfterAHaltOnAll() {
        ClientEngine client = world.connected(world.a);
        members.forEach(member -> respond(member, BAD.id(), HALTED));
        assertThat(world.failure(submit(client, BAD, "halted"))).isInstanceOf(MachineHaltedException.class);

        world.b.clearScript();
        world.pass(seconds(4));

        assertThat(world.await(submit(client, BAD, "fixed"))).isEqualTo("fixed");
    }
}
