package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's attributes over real sockets. */
@Tag("real-clock")
@Tag("extended")
final class AttributesTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final RaftOptions OPTIONS = TestOptions.realClock().ephemeral();

    @Test
    void largestAttributesReachAReadReplicaAndItsClientAndLargerOnesAreRejected() {
        String value = "é=\n".repeat(128);
        RaftOptions full = OPTIONS.attribute("empty", "");
        for (int i = 10; i < 25; i++) {
            full = full.attribute("n".repeat(62) + i, value);
        }
        try (Member leader = full.start(LISTEN);
                Member replica =
                        OPTIONS.readReplica().join(LISTEN, leader.self().address());
                PandoClient client = PandoClient.connect(replica.self().address())) {
            leader.setAttribute("empty", "");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> leader.setAttribute("url", ""))
                    .withMessageContaining("limit of 16");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> leader.setAttribute("empty", value + "x"))
                    .withMessageContaining("513 bytes");

            assertThat(leader.leaderAttributes()).isEqualTo(full.attributes());
            assertThat(replica.leaderAttributes()).isEqualTo(full.attributes());
            assertThat(client.leaderAttributes()).isEqualTo(full.attributes());
        }
    }

    @Test
    void malformedNamesAreRejected() {
        for (String name : List.of("", "a=b", "a b", "n".repeat(65))) {
            assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.attribute(name, ""));
        }
    }

    @Test
    @Tag("slow")
    void clientOfAGroupNeedsTheMonitorRole(@TempDir Path folder) {
        try (GuardedServers servers = new GuardedServers(folder)) {
            Host host = servers.host("grant cert:ann monitor orders/*\ngrant cert:bob write other/*");
            host.start("orders").setAttribute("url", "https://a");
            PandoClient ann = servers.connect("ann", List.of(host));
            PandoClient bob = servers.connect("bob", List.of(host));

            assertThat(ann.group("orders").leaderAttributes()).isEqualTo(Map.of("url", "https://a"));
            assertThatThrownBy(() -> bob.group("orders").leaderAttributes()).isInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    void groupHasTheAttributesOfItsOptions(@TempDir Path folder) {
        try (LoopbackHosts hosts = new LoopbackHosts(folder)) {
            Host host = hosts.add(LISTEN, group -> Raft.options().attribute("path", "/" + group));

            assertThat(host.start("orders").leaderAttributes()).isEqualTo(Map.of("path", "/orders"));
        }
    }
}
