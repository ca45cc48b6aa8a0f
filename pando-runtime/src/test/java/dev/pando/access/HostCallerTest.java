package dev.pando.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.AccessDeniedException;
import dev.pando.transport.Principal;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How a host checks and audits a request that names several groups. */
final class HostCallerTest {
    private final List<String> lines = new ArrayList<>();
    private final AuditLog audit = new AuditLog(InstantSource.system(), lines::add);
    private final Caller team = new Caller(Principal.of("cert:a"), "a:1");

    @Test
    void withoutAPolicyEveryRequestProceedsAndEachGroupIsAudited() {
        HostCaller caller = new HostCaller(AccessControl.off(audit), team);
        List<String> shards =
                IntStream.range(0, 100).mapToObj(i -> "map-" + i + "-of-100").toList();

        caller.requireMember("step");
        caller.requireAdminOf("delete groups", shards);

        // An audit line lists about 300 characters of group names, so the 100 names need only a few lines.
        assertThat(lines).hasSizeLessThan(10).allMatch(line -> line.contains("cert:a"));
        assertThat(String.join("", lines)).contains(shards);
    }

    @Test
    void aRequestThatIsDeniedForOneGroupIsNotAuditedAsAllowedForAnother() {
        AccessControl control =
                AccessControl.byAuthorizer((principal, role, group, machine) -> group.equals("a"), audit);

        assertThatThrownBy(() -> new HostCaller(control, team).requireAdminOf("delete groups", List.of("a", "b")))
                .isInstanceOf(AccessDeniedException.class);
        assertThat(lines).singleElement().asString().contains("denied", "b/*");
    }
}
