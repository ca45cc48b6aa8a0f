package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client uses the state machines of real members. */
@Tag("real-clock")
@Tag("extended")
final class MachinesOfClientTest {
    @TempDir
    Path dir;

    private RaftOptions options(String name) {
        return TestOptions.realClock()
                .dataDir(dir.resolve(name))
                .segmentBytes(8 << 10)
                .machine(WordCount.TYPE, WordCount::new);
    }

    private static String address(Member member) {
        return member.self().address();
    }

    @Test
    void clientOfAFollowerReceivesCommandAndQueryResults() {
        try (Member first = options("a").start(":0");
                Member second = options("b").join(":0", List.of(address(first)));
                PandoClient client = PandoClient.connect(List.of(address(second)))) {
            Machine<String, Long> words = client.machine(WordCount.TYPE);
            assertThat(words.submit("tree")).isEqualTo(1);
            assertThat(first.machine(WordCount.TYPE).submit("tree")).isEqualTo(2);
            assertThat(words.read("tree")).isEqualTo(2); // the client is connected to a follower
            List<CompletableFuture<Long>> many = new ArrayList<>();
            for (int i = 0; i < 900; i++) {
                many.add(words.submitAsync("tree"));
            }
            for (int i = 0; i < many.size(); i++) {
                assertThat(many.get(i).join()).isEqualTo(i + 3);
            }
            assertThat(words.read("tree", Consistency.LOCAL)).isEqualTo(902);
            assertThat(words.readAsync("root", Consistency.LINEARIZABLE).join()).isZero();
            assertThat(words.type()).isEqualTo(WordCount.TYPE);
        }
    }

    @Test
    void rejectedCommandFailsWithTheStateMachinesMessage() {
        try (Member member = options("a").start(":0");
                PandoClient client = PandoClient.connect(List.of(address(member)))) {
            Machine<String, Long> words = client.machine(WordCount.TYPE);
            assertThatExceptionOfType(CommandRejectedException.class)
                    .isThrownBy(() -> words.submit("!"))
                    .withMessage("'!' is no word.");
            assertThat(words.submitAsync("!"))
                    .failsWithin(RealClock.TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(CommandRejectedException.class);
        }
    }

    /** Commands are in flight when the client's member closes. Each is applied once and returns its own result. */
    @Test
    @SuppressWarnings("try") // a member is closed inside the block
    void clientFailsOverAndAppliesEachCommandOnce() {
        try (Member first = options("a").start(":0");
                Member second = options("b").join(":0", List.of(address(first)))) {
            List<CompletableFuture<Long>> all = new ArrayList<>();
            try (Member third = options("c").join(":0", List.of(address(first)));
                    PandoClient client =
                            PandoClient.connect(List.of(address(third), address(second), address(first)))) {
                Machine<String, Long> words = client.machine(WordCount.TYPE);
                for (int i = 0; i < 1000; i++) {
                    all.add(words.submitAsync("tree"));
                }
                all.get(10).join();
                third.close();
                for (int i = 0; i < all.size(); i++) {
                    assertThat(all.get(i).join()).isEqualTo(i + 1);
                }
                assertThat(words.read("tree")).isEqualTo(1000);
            }
        }
    }

    @Test
    void rawAppendAndUnknownStateMachineAreRejected() {
        MachineType<String, Long> other = new MachineType<>("other", Codec.strings(), Codec.longs());
        try (Member member = options("a").start(":0");
                PandoClient client = PandoClient.connect(List.of(address(member)))) {
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> client.append(new byte[1]))
                    .withMessageContaining("Submit a command instead of appending");
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> client.machine(other).submit("tree"))
                    .withMessageContaining("Its state machines: 'words'");
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> client.machine(other).read("tree"))
                    .withMessageContaining("machine other")
                    .withMessageContaining("Registered state machines: words");
            assertThat(client.machine(WordCount.TYPE).submit("tree")).isEqualTo(1);
        }
    }

    @Test
    void clusterWithoutStateMachinesRejectsCommandsAndQueries() {
        try (Member member = TestOptions.realClock()
                        .segmentBytes(8 << 10)
                        .dataDir(dir.resolve("a"))
                        .start(":0");
                PandoClient client = PandoClient.connect(List.of(address(member)))) {
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> client.machine(WordCount.TYPE).submit("tree"))
                    .withMessageContaining("This cluster has no state machines");
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> client.machine(WordCount.TYPE).read("tree"))
                    .withMessageContaining("This cluster has no state machines");
            assertThat(client.append(new byte[1]).index()).isPositive();
        }
    }

    /** The caller receives the message of the halt's cause. */
    @Test
    void haltedStateMachineFailsTheCommandButServesLocalReads() {
        try (Member member = options("a").start(":0");
                PandoClient client = PandoClient.connect(List.of(address(member)))) {
            Machine<String, Long> words = client.machine(WordCount.TYPE);
            assertThatExceptionOfType(MachineHaltedException.class)
                    .isThrownBy(() -> words.submit("?"))
                    .withMessageContaining("machine words failed to apply entry")
                    .withMessageContaining("takes effect when the halt ends");
            assertThat(words.read("tree", Consistency.LOCAL)).isZero();
        }
    }
}
