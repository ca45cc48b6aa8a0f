package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.FileDisk;
import dev.pando.storage.access.PolicyMarker;
import dev.pando.storage.host.HostDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts without an access policy on real directories and sockets, after a run or beside a host that enforced one. */
@Tag("slow")
@Tag("real-clock")
final class ForgottenAccessPolicyTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final Authorizer NOTHING = (principal, role, group, machine) -> false;
    private static final RaftOptions OPTIONS = TestOptions.realClock().segmentBytes(64 << 10);

    @TempDir
    private Path folder;

    private RaftOptions in(String name) {
        return OPTIONS.dataDir(folder.resolve(name));
    }

    /** Runs a host with the group "orders", and returns that replica's directory. */
    private Path replicaAfterARunOf(RaftOptions options) throws IOException {
        try (Host host = options.host(LISTEN, group -> OPTIONS)) {
            host.start("orders");
        }
        return HostDirectory.replicasOf(new FileDisk(), options.dataDir(), "orders")
                .get(0);
    }

    @Test
    void theOptionExcludesAPolicy() {
        assertThatThrownBy(() -> OPTIONS.allowNoPolicy().authorizer(NOTHING)).hasMessageContaining("Remove it");
    }

    @Test
    void theStartOfAJoiningHostFails() {
        try (Host guarded = in("first").authorizer(NOTHING).host(LISTEN, group -> OPTIONS)) {
            HostOptions joining = HostOptions.defaults().join(guarded.address());

            assertThatThrownBy(() ->
                            in("second").host(LISTEN, group -> OPTIONS, joining).close())
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("--access-file");

            assertThat(guarded.fleet()).isEmpty();
        }
    }

    @Test
    void aRecoveredDirectoryAndItsCopyStayProtected() {
        in("member").authorizer(NOTHING).start(LISTEN).close();
        try (Recovery recovery = in("member").recovery()) {
            recovery.makeClone();
            recovery.run();
        }

        for (String name : List.of("member", "member.before-recovery")) {
            assertThatThrownBy(() -> in(name).resume(LISTEN).close()).hasMessageContaining("its last run");
        }
    }

    @Test
    void aReplicaDoesNotRunUnprotectedOutsideItsHost() throws IOException {
        Path replica = replicaAfterARunOf(in("host").authorizer(NOTHING));

        assertThatThrownBy(() -> OPTIONS.dataDir(replica).resume(LISTEN).close())
                .hasMessageContaining("its last run");
    }

    @Test
    void aHostWithoutAPolicyDoesNotRunAMemberThatEnforcedOne() throws IOException {
        Path marker = Files.createFile(replicaAfterARunOf(in("host")).resolve(PolicyMarker.NAME));

        try (Host host = in("host").host(LISTEN, group -> OPTIONS)) {
            assertThat(host.member("orders")).isEmpty();
        }
        try (Host host = in("host").allowNoPolicy().host(LISTEN, group -> OPTIONS)) {
            assertThat(host.member("orders")).isPresent();
        }
        assertThat(marker).doesNotExist();
    }
}
