package dev.pando.runtime.bootstrap;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Opens no socket and resolves no name. The remote addresses are multicast groups, which no interface has. */
final class OwnAddressTest {
    private static RaftOptions peers(String list) {
        return Raft.options().peers(list);
    }

    private static List<OwnAddress> candidates(RaftOptions options, @Nullable String listen) {
        return OwnAddress.candidates(toNodeOptions(options), listen);
    }

    @Test
    void theMemberIsThePeerOnThisHost() {
        assertThat(candidates(peers("233.252.0.1,127.0.0.1:7").insecure(), null))
                .containsExactly(new OwnAddress("127.0.0.1:7", "127.0.0.1:7"));
    }

    @Test
    void anAdvertisedAddressNeedNotBeLocalOrListed() {
        RaftOptions options = peers("233.252.0.1").insecure().advertise("233.252.0.2:7");

        assertThat(candidates(options, null)).containsExactly(new OwnAddress(":7", "233.252.0.2:7"));
        assertThat(candidates(options, ":8")).containsExactly(new OwnAddress(":8", "233.252.0.2:7"));
    }

    @Test
    void theListenAddressChoosesAmongLocalPeers() {
        RaftOptions options = peers("127.0.0.1:1,127.0.0.1:2,127.0.0.2:1").dataDir(Path.of("disk"));

        assertThat(candidates(options, ":2")).containsExactly(new OwnAddress(":2", "127.0.0.1:2"));
        assertThat(candidates(options, "127.0.0.2:1")).containsExactly(new OwnAddress("127.0.0.2:1", "127.0.0.2:1"));
    }

    @Test
    void severalLocalPeersAreTriedOnlyIfEachHasItsOwnDirectory() {
        RaftOptions options = peers("127.0.0.1:2,127.0.0.1:1");

        assertThat(candidates(options, null))
                .extracting(OwnAddress::advertised)
                .containsExactly("127.0.0.1:1", "127.0.0.1:2");
        assertThatThrownBy(() -> candidates(options.dataDir(Path.of("disk")), null))
                .hasMessageContaining("Several peers are on this machine");
        assertThatThrownBy(() -> candidates(peers("127.0.0.1,127.0.0.2"), null))
                .hasMessageContaining("Several peers are on this machine");
    }

    @Test
    void aListWithoutThisHostIsRejected() {
        assertThatThrownBy(() -> candidates(peers("233.252.0.1,233.252.0.2").insecure(), null))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("None of the peers 233.252.0.1:10240, 233.252.0.2:10240");
    }

    @Test
    void aRemotePeerNeedsTlsOrTheInsecureOption() {
        assertThatThrownBy(() -> candidates(peers("127.0.0.1,233.252.0.2"), null))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("233.252.0.2:10240 is not a loopback address");
    }
}
