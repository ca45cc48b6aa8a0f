package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary mistakes fail one call, and the exception says what really happened. */
@Tag("real-clock")
@Tag("extended")
final class CarelessUseTest {
    @TempDir
    Path dir;

    private RaftOptions raw() {
        return TestOptions.realClock().dataDir(dir).segmentBytes(1 << 16);
    }

    /** Throws a checked exception without declaring it, as Kotlin code can. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T, E extends Exception> T sneak(Exception checked) throws E {
        throw (E) checked;
    }

    @Test
    void anIoExceptionFromTheEventsOfACompactionIsNotADiskFailure() {
        try (Member member = raw().start(":0")) {
            long index = member.log().append(new byte[1]).index();

            assertThatThrownBy(() -> member.log().compact(index, () -> sneak(new IOException("my file"))))
                    .hasMessage("The application's code threw java.io.IOException: my file");

            assertThat(member.log().append(new byte[1]).index()).isEqualTo(index + 1);
        }
    }

    @Test
    void anIoExceptionFromAFactoryIsNotADiskFailure() {
        assertThatExceptionOfType(RaftException.class)
                .isThrownBy(() -> raw().machine(WordCount.TYPE, () -> sneak(new IOException("my file")))
                        .start(":0"))
                .isNotInstanceOf(StorageFailedException.class)
                .withMessageContaining("The application's code threw java.io.IOException: my file");
    }

    @Test
    void theListOfACompactionMayBeReusedAtOnce() {
        try (Member member = raw().start(":0")) {
            List<byte[]> events = new ArrayList<>(List.of(new byte[] {1}, new byte[] {2}));

            CompletableFuture<Void> compacted =
                    member.log().compactAsync(member.log().append(new byte[1]).index(), events);
            events.clear();
            compacted.join();

            try (Snapshot snapshot = member.log().snapshot().orElseThrow()) {
                assertThat(snapshot).containsExactly(new byte[] {1}, new byte[] {2});
            }
        }
    }

    @Test
    void useAfterCloseIsNotCorruption() {
        Snapshot snapshot;
        ClientSession session;
        try (Member member = raw().start(":0")) {
            member.log().compact(member.log().append(new byte[1]).index(), List.of(new byte[1]));
            snapshot = member.log().snapshot().orElseThrow();
            snapshot.close();
            assertThatExceptionOfType(ClosedException.class).isThrownBy(snapshot::iterator);
            session = member.openClientSession(Duration.ofMinutes(1)).join();
        }
        Recovery recovery = raw().recovery();
        recovery.close();

        assertThatExceptionOfType(ClosedException.class).isThrownBy(recovery::run);
        assertThatThrownBy(session.append(1, List.of(new byte[1]))::join).hasCauseInstanceOf(ClosedException.class);
    }

    @Test
    void memberDistinguishesAnEqualMachineTypeFromADifferentOne() {
        try (Member member = raw().machine(WordCount.TYPE, WordCount::new).start(":0")) {
            assertThat(member.machine(new MachineType<>("words", Codec.strings(), Codec.longs()))
                            .submit("tree"))
                    .isEqualTo(1);
            assertThatThrownBy(() -> member.machine(new MachineType<>("words", Codec.longs(), Codec.longs())))
                    .hasMessageContaining("with other codecs");
            assertThatThrownBy(
                            () -> member.machine(new MachineType<>("words", Codec.strings(), Codec.longs(), "ledger")))
                    .hasMessageContaining("the call is for 'words' of kind 'ledger'");
        }
    }

    @Test
    void aResultThatCannotBeDecodedDoesNotHideThatTheCommandTookEffect() {
        Codec<Long> toNull = new Codec<>() {
            @Override
            public byte[] encode(Long value) {
                return Codec.longs().encode(value);
            }

            @Override
            public Long decode(byte[] bytes) {
                return null;
            }
        };
        try (Member member = raw().machine(WordCount.TYPE, WordCount::new).start(":0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            assertThatExceptionOfType(OutcomeUnknownException.class)
                    .isThrownBy(() -> client.machine(new MachineType<>("words", Codec.strings(), toNull))
                            .submit("tree"))
                    .withMessageStartingWith("The command took effect once");

            assertThat(member.machine(WordCount.TYPE).read("tree")).isEqualTo(1);
        }
    }
}
