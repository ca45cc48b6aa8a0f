package dev.pando;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Divergence is detected on real threads and sockets. */
@Tag("real-clock")
@Tag("slow")
final class DivergingMembersTest {
    private static final MachineType<String, String> TYPE = new MachineType<>("host", Codec.strings(), Codec.strings());

    /** Returns a setting of its own member, as no state machine should. */
    private record Leaky(String setting) implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            return command.equals("leak") ? setting + " " + context.index() : command;
        }

        @Override
        public String query(String query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static RaftOptions options(String setting) {
        return TestOptions.realClock().ephemeral().machine(TYPE, () -> new Leaky(setting));
    }

    private static MemberEvent awaitDivergence(Member member) throws Exception {
        CompletableFuture<MemberEvent> diverged = new CompletableFuture<>();
        member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.DIVERGED) {
                diverged.complete(event);
            }
        });
        return diverged.get(RealClock.TIMEOUT_MS, MILLISECONDS);
    }

    @Test
    void bothMembersReportOneWrongResultAndKeepServing() throws Exception {
        try (Member first = options("east").start("127.0.0.1:0");
                Member second =
                        options("west").join("127.0.0.1:0", List.of(first.self().address()))) {
            Machine<String, String> machine = first.machine(TYPE);
            machine.submit("before");
            String index = machine.submit("leak").substring("east ".length());
            machine.submit("after");

            MemberEvent onFirst = awaitDivergence(first);
            MemberEvent onSecond = awaitDivergence(second);

            assertThat(onFirst.about()).contains(second.self().id());
            assertThat(onSecond.about()).contains(first.self().id());
            assertThat(List.of(onFirst.detail(), onSecond.detail()))
                    .allMatch(detail -> detail.startsWith(
                            "State machine host has diverged: the result of entry " + index + " differs"));
            assertThat(second.status().vitals().divergedMachines()).isEqualTo(1);
            assertThat(second.machine(TYPE).submit("still")).isEqualTo("still");
        }
    }
}
