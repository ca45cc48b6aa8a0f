package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.HandlerFailedException;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.Raft;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.RemoteService;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Submits commands that would exhaust a member, if it did not reject them early. */
@Tag("extended")
@Tag("real-clock")
final class OversizedCallsTest {
    private static final List<String> ENDLESS = Collections.nCopies(Integer.MAX_VALUE, "text");
    private static final Table<String, Lines> FILES = Table.of("files", String.class, Lines.class);
    private static final Service SERVICE = Service.named("files")
            .command("write", Write.class)
            .command("list", ListAll.class)
            .command("pay", Pay.class);

    record Lines(List<String> lines) {}

    record Write() implements Command<Void> {}

    record ListAll() implements Command<List<String>> {}

    record Pay(BigDecimal amount) implements Command<BigDecimal> {}

    static final class NoState {}

    private static Handlers<?, ?> transactional() {
        return SERVICE.transactional(Tables.onHeap(FILES))
                .onVoidCommand(Write.class, (tx, write) -> tx.put(FILES, "endless", new Lines(ENDLESS)))
                .onCommand(ListAll.class, (tx, list) -> ENDLESS)
                .onCommand(Pay.class, (tx, pay) -> pay.amount());
    }

    private static Handlers<?, ?> onHeap() {
        return SERVICE.onHeap(NoState::new)
                .onVoidCommand(Write.class, (state, write) -> {})
                .onCommand(ListAll.class, (state, list) -> List.of())
                .onCommand(Pay.class, (state, pay) -> pay.amount());
    }

    private static TestCluster start(Handlers<?, ?> handlers) {
        return TestCluster.start(1, handlers.register(Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT)));
    }

    @Test
    void endlessRowOrResultFailsAtTheEntryLimit() {
        try (TestCluster cluster = start(transactional())) {
            for (Command<?> command : List.of(new Write(), new ListAll())) {
                assertThatThrownBy(() -> SERVICE.of(cluster.member(0)).submit(command))
                        .isInstanceOf(HandlerFailedException.class)
                        .hasMessageContaining("maxEntryBytes");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaderRejectsAnAbsurdExponentFromAClientThatDoesNotCheckIt(boolean isTransactional) {
        byte[] absurd = Frame.encode(Frame.PLAIN, "pay", "{\"amount\":1E+99999999}".getBytes(UTF_8));
        try (TestCluster cluster = start(isTransactional ? transactional() : onHeap())) {
            Machine<byte[], byte[]> raw = cluster.newClient()
                    .machine(new MachineType<>("files", Codec.bytes(), Codec.bytes(), RemoteService.KIND));

            assertThatThrownBy(() -> raw.submit(absurd))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("exponent");
            assertThat(SERVICE.of(cluster.member(0)).submit(new Pay(BigDecimal.TEN)))
                    .isEqualTo(BigDecimal.TEN);
        }
    }
}
