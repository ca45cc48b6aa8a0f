package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.JournalMachine.type;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.transport.Packet;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A command that cannot be applied never enters the log, and its neighbours in the session are unaffected. */
final class BadCommandTest {
    private static final long SESSION = 77;

    /** Encodes {@code "bad"} to bytes that it cannot decode, and overflows the stack when it decodes {@code "deep"}. */
    private static final Codec<String> LOPSIDED = new Codec<>() {
        @Override
        public byte[] encode(String value) {
            return value.equals("bad") ? new byte[] {-1} : Codec.strings().encode(value);
        }

        @Override
        public String decode(byte[] bytes) {
            String value = Codec.strings().decode(bytes);
            if (value.equals("deep")) {
                throw new StackOverflowError();
            }
            return value;
        }
    };

    private static final MachineType<String, String> TYPE =
            new MachineType<>("a", LOPSIDED, Codec.strings(), "journal");

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    private List<String> commandsInLog(SimulatedMachine of) {
        return cluster.readAll(of).stream()
                .filter(entry -> entry.machine() == TYPE.id())
                .map(entry -> new String(entry.payload(), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void anUndecodableCommandOfAMemberFailsAlone() {
        List<SimulatedMachine> all = cluster.grow(3, registering(List.of(TYPE)));
        SimulatedMachine follower = all.get(1);

        List<CompletableFuture<String>> results = List.of("1", "bad", "2", "deep", "3").stream()
                .map(command -> submit(follower, TYPE, command))
                .toList();

        assertThat(cluster.await(results.get(4))).isEqualTo("123");
        assertThat(cluster.await(results.get(2))).isEqualTo("12");
        assertThat(cluster.failureOf(results.get(1)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll("State machine 'a' cannot decode the command", "not valid UTF-8");
        assertThat(cluster.failureOf(results.get(3)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageEndingWith("StackOverflowError");
        assertThat(commandsInLog(follower)).containsExactly("1", "2", "3");
    }

    @Test
    void aClientsCommandForAnUnknownNameOrAnotherKindUsesItsSequenceNumberAndNothingElse() {
        List<SimulatedMachine> all = cluster.grow(3, registering(List.of(TYPE)));
        long opened = ((Packet.SessionOpened) ask(all.get(1), new Packet.OpenSession(1, SESSION, null, 60_000, false))
                        .get(0))
                .index();
        Packet[] appends = {
            command(opened, 1, TYPE, "1"),
            command(opened, 2, type("a", "pando/counter"), "x"),
            command(opened, 3, type("c", ""), "y"),
            command(opened, 4, type("pando/operator", ""), "12345678"),
            new Packet.Append(SESSION, opened, 5, false, 0, List.of(new byte[1]), Packet.MachineRef.RAW),
            command(opened, 6, type("a", ""), "2")
        };
        List<String> expected = List.of(
                "1",
                "The cluster's state machine 'a' (journal) is not of kind 'pando/counter'. Check the name, and the type that it is used with.",
                "The cluster has no state machine 'c'. Its state machines: 'a' (journal). A state machine is usable once every member has registered it.",
                "Only a member can skip a command; clients cannot.",
                "This cluster's log belongs to its state machines. Submit a command instead of appending.",
                "12");

        assertThat(outcomes(ask(all.get(1), appends))).isEqualTo(expected);
        assertThat(outcomes(ask(all.get(2), appends))).as("a retry").isEqualTo(expected);
        assertThat(commandsInLog(all.get(1))).containsExactly("1", "2");
    }

    @Test
    void aCommandThatOnlyTheLeadersVersionCanDecodeHaltsTheOlderMemberInsteadOfDiverging() {
        List<SimulatedMachine> all = cluster.grow(3, registering(List.of(A)));
        cluster.restart(all.get(2), registering(List.of(TYPE)));

        assertThat(cluster.await(submit(all.get(0), A, "deep"))).isEqualTo("deep");

        assertThat(cluster.failureOf(read(all.get(2), TYPE))).isInstanceOf(MachineHaltedException.class);
        cluster.restart(all.get(2), registering(List.of(A)));
        assertThat(cluster.await(read(all.get(2), A))).isEqualTo("deep");
    }

    private static Packet.Append command(long opened, long sequence, MachineType<String, String> type, String text) {
        Packet.MachineRef target = new Packet.MachineRef(type.name(), type.kind());
        return new Packet.Append(SESSION, opened, sequence, false, type.id(), List.of(LOPSIDED.encode(text)), target);
    }

    private List<Packet> ask(SimulatedMachine member, Packet... requests) {
        Requester requester = Requester.sendFrom(cluster.machine(), member, requests);
        cluster.runFor(1_000);
        return requester.responses();
    }

    /** Returns each result, or the reason why the command was not done. */
    private static List<String> outcomes(List<Packet> responses) {
        return responses.stream()
                .flatMap(answer -> ((Packet.CommandResults) answer).outcomes().stream())
                .map(encoded -> CommandOutcome.decode(encoded, Codec.strings()))
                .map(outcome -> outcome.isNotDone() ? outcome.rejection() : outcome.get())
                .toList();
    }
}
