package dev.pando.runtime.bootstrap;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessStatus;
import dev.pando.Raft;
import dev.pando.core.CoreOptions;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EmptyPeerAcceptorTest {
    private static final Hello PROBE = new Hello(1, 2, ClusterId.UNKNOWN, null, null, 0, 0, 7, "", Descent.NONE);

    private final NodeConfig config =
            new NodeConfig(toNodeOptions(Raft.options().peers("a:1,b:1")), CoreOptions.DEFAULT, 2);
    private final BootstrapPlan plan = BootstrapPlan.of(config, false);

    private Verdict greet(Hello hello, Path otherData) {
        EmptyPeerAcceptor acceptor = new EmptyPeerAcceptor(
                null, config, plan, null, "a:1", 1, otherData, () -> AccessStatus.OFF, member -> {});
        acceptor.setWaitingFor("It waits for b:1.");
        return acceptor.greet(hello);
    }

    @Test
    void aPeerLearnsThatThisOneIsEmptyAndAClientWhatItWaitsFor() {
        assertThat(greet(PROBE, null))
                .isEqualTo(new Verdict.Welcome(
                        2, ClusterId.UNKNOWN, plan.emptyId("a:1"), 0, 1, 0, 0, Descent.NONE, 0, Optional.empty()));
        assertThat(greet(Hello.client(ClusterId.UNKNOWN), null))
                .isEqualTo(new Verdict.Refusal(
                        Verdict.Code.CLOSED, "The member belongs to no cluster yet. It waits for b:1."));
    }

    @Test
    void aProcessThatWasDisplacedFromItsDataIsNotEmpty() {
        assertThat(greet(PROBE, Path.of("kept")))
                .isEqualTo(new Verdict.Refusal(
                        Verdict.Code.CLOSED,
                        "This process found another peer's data in kept, and that peer's port in use."));
    }
}
