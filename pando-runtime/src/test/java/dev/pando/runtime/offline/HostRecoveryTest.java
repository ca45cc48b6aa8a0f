package dev.pando.runtime.offline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.offline.HostRecovery.Action;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which groups host b recovers after the loss of x, y and z. Each letter is a host, and each row a group.
 *
 * <p>KEEP: the group still has a majority. RECOVER: b recovers it. ELSEWHERE: another survivor does. SHARED: several
 * voters survive, so the group is recovered only on request. "Outgoing" are the old voters of a joint configuration.
 */
final class HostRecoveryTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        # voters, outgoing, read replicas, by default, with --include-shared
        b,     '',  '', KEEP,      KEEP
        abx,   '',  '', KEEP,      KEEP
        abcxy, '',  '', KEEP,      KEEP
        bx,    '',  '', RECOVER,   RECOVER
        bxy,   '',  a,  RECOVER,   RECOVER
        xyz,   '',  b,  RECOVER,   RECOVER
        cxy,   '',  b,  ELSEWHERE, ELSEWHERE
        bcxyz, '',  '', SHARED,    RECOVER
        abxyz, '',  '', SHARED,    ELSEWHERE
        bcx,   bxy, '', SHARED,    RECOVER
        """)
    void onlyOneSurvivorRecoversAGroupAndOnlyWithoutAMajority(
            String voters, String outgoing, String replicas, Action byDefault, Action withShared) {
        LostHosts lost = new LostHosts(List.of("X", "y", "z"));
        Configuration group = new Configuration(servers(voters), servers(outgoing), List.of(), servers(replicas));

        assertThat(HostRecovery.decide(lost, false, group, "b")).isEqualTo(byDefault);
        assertThat(HostRecovery.decide(lost, true, group, "b")).isEqualTo(withShared);
    }

    private static List<Server> servers(String hosts) {
        return hosts.chars()
                .mapToObj(host -> new Server(new MemberId(1, host), Character.toString(host)))
                .toList();
    }
}
