package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fleets of real hosts that are ephemeral, or whose application hangs. */
@Tag("real-clock")
@Tag("slow")
final class FleetApplicationTest {
    private static final MachineType<String, String> TYPE = new MachineType<>("m", Codec.strings(), Codec.strings());

    private final CompletableFuture<Boolean> hung = new CompletableFuture<>();
    private final CompletableFuture<String> released = new CompletableFuture<>();

    @TempDir
    private Path folder;

    private LoopbackHosts hosts;

    @BeforeEach
    void open() {
        hosts = new LoopbackHosts(folder);
    }

    @AfterEach
    void close() {
        released.complete("");
        hosts.close();
    }

    private static Host ephemeral() {
        return TestOptions.realClock().ephemeral().host("127.0.0.1:0", group -> Raft.options());
    }

    private final class Hanging implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            hung.complete(true);
            return released.join();
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void deletionEndsAlthoughAStateMachineHangs() {
        // Each attempt to delete the replica waits ten election timeouts for it to stop.
        hosts.use(Raft.options().electionTimeout(Duration.ofMillis(200)));
        Host host = hosts.add("127.0.0.1:0", group -> Raft.options().machine(TYPE, Hanging::new));
        Groups groups = hosts.groups(List.of(host));
        groups.create("g", 1);
        hosts.connect(List.of(host)).group("g").machine(TYPE).submitAsync("hang");
        hung.join();

        assertThatThrownBy(() -> groups.delete(List.of("g"))).hasMessageContaining("has been in apply()");

        released.complete("");
        assertThat(groups.ensure(List.of("g"), 1)).containsExactly("g");
    }

    @Test
    void creationFailsIfTheHostsHaveDifferentStateMachines() {
        Host other = hosts.add("127.0.0.1:0", group -> Raft.options().machine(TYPE, Hanging::new));
        Groups groups = hosts.groups(List.of(hosts.add("127.0.0.1:0", group -> Raft.options()), other));

        assertThatThrownBy(() -> groups.create("g", 2)).hasMessageContaining("refused the join request");
    }

    @Test
    void fleetOutlivesAnEphemeralHostThatWasItsOnlyVoter() {
        try (Host a = ephemeral();
                Host b = ephemeral()) {
            Groups groups = hosts.groups(List.of(a, b));
            groups.create("first", 2);
            String controllerAddress = a.fleet().orElseThrow().controller().orElseThrow();
            boolean isControlledByA = controllerAddress.equals(a.address());
            Host controller = isControlledByA ? a : b;
            Host survivor = isControlledByA ? b : a;

            controller.close();

            assertThat(survivor.start("second").group()).contains("second");
        }
    }

    @Test
    void cancellingFreesTheControllerFromAHungOptionsFunction() {
        hosts.use(TestOptions.shortElections()); // the controller checks for a cancellation once per timeout
        Host controller = hosts.add();
        hosts.groups(List.of(controller)).create("first", 1);
        Host hanging = hosts.add("127.0.0.1:0", group -> {
            hung.complete(true);
            released.join();
            return Raft.options();
        });
        Groups groups = hosts.groups(List.of(controller, hanging));
        Groups cancelling = groups.withProgress(operation -> {
            hung.join();
            groups.cancel(operation.id());
        });
        assertThatThrownBy(() -> cancelling.create("g", 2)).hasMessageContaining("was cancelled");

        groups.drain(hanging.address());

        assertThat(groups.ensure(List.of("g"), 1)).containsExactly("g");
    }
}
