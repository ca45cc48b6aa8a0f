package dev.pando.access;

import static dev.pando.AccessRole.ADMIN;
import static dev.pando.AccessRole.MONITOR;
import static dev.pando.AccessRole.READ;
import static dev.pando.AccessRole.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Access decisions, their audit log, and reloading the policy file. {@link AccessControl#check} returns the message of
 * a denial, or null if it allows the request.
 */
final class AccessControlTest {
    private static final Caller TEAM = new Caller(new Principal("cert:team", "a1", false), "host:1");
    private static final Caller MEMBER = new Caller(new Principal("cert:host", "b2", true), "host:2");
    private static final Permission PUT = Permission.onMachine(WRITE, "a", "map");

    private final List<String> auditLines = new ArrayList<>();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final AuditLog audit = new AuditLog(() -> now, auditLines::add);

    @TempDir
    Path directory;

    private Path save(String policy) throws IOException {
        return Files.writeString(directory.resolve("access"), policy);
    }

    private AccessControl open(String policy) throws Exception {
        AccessControl control = AccessControl.byFile(AccessFile.open(save(policy)), audit);
        auditLines.clear();
        return control;
    }

    /** A changed file applies only after two reads with the same content, because it may be half written. */
    private static void refreshTwice(AccessControl control) {
        control.refresh();
        control.refresh();
    }

    @Test
    void denialOfAGroupLookupNamesTheRolesOfReadsAndWrites() throws Exception {
        assertThat(open("grant cert:team write a").check(TEAM, "find", Permission.onAnyMachine(MONITOR, "b")))
                .contains("cert:team has no role on the group b", "'write'", "'read'");
    }

    @Test
    void denialOfACertificateWithoutANameAsksForACommonName() throws Exception {
        Caller nameless = new Caller(Principal.of("cert:"), "host:1");

        assertThat(open("grant cert:team write *").check(nameless, "append", PUT))
                .contains("exactly one common name")
                .doesNotContain("can grant it");
    }

    @Test
    void denialNamesTheMissingRoleAndIsAudited() throws Exception {
        assertThat(open("grant cert:team read *").check(TEAM, "append", PUT))
                .contains("cert:team lacks the role 'write' on a/map");
        assertThat(auditLines).containsExactly("""
                {"time":"2030-01-01T00:00:00Z","principal":"cert:team","serial":"a1","address":"host:1",\
                "action":"append","resource":"a/map","role":"write","outcome":"denied"}""");
    }

    @Test
    void emptyOrReservedNameInARequestNeedsAGrantOnAll() throws Exception {
        AccessControl control = open("grant cert:team read *t/map");

        assertThat(control.allows(TEAM.principal(), Permission.onMachine(READ, "t", "map")))
                .isTrue();
        assertThat(control.allows(TEAM.principal(), Permission.onMachine(READ, "t", "")))
                .isFalse();
        assertThat(control.allows(TEAM.principal(), Permission.onMachine(READ, "", "map")))
                .isFalse();
        // The metadata group's name matches "*t", but is reserved.
        assertThat(control.allows(TEAM.principal(), Permission.onMachine(READ, "_fleet", "map")))
                .isFalse();
    }

    @Test
    void rejectionNamesTheSerialNumberUnlessTheNameIsDenied() throws Exception {
        for (String line : List.of("deny serial:a1", "deny serial:a1 of cert:team")) {
            assertThat(open(line).check(TEAM, "append", PUT)).contains("serial number, a1, is denied", "outdated copy");
            assertThat(open(line + "\ndeny cert:team").check(TEAM, "append", PUT))
                    .endsWith("of cert:team.");
        }
    }

    @Test
    void denialOfAdminOnEverythingAdvisesNoGrant() throws Exception {
        AccessControl control = open("grant cert:team read a");

        assertThat(control.check(TEAM, "set quota", Permission.onEverything(ADMIN)))
                .endsWith("'admin' on */*. Ask an administrator to run this operation.");
        assertThat(control.check(TEAM, "metrics", Permission.onEverything(MONITOR)))
                .contains("or to grant");
        assertThat(control.check(TEAM, "append", PUT)).contains("can grant it");
    }

    @Test
    void warningOfAnUngrantedNameSaysWhichServersAreCutOff() throws Exception {
        assertThat(open("deny cert:host").policy().denyWarnings())
                .anyMatch(warning -> warning.endsWith("every server with that name."));
        assertThat(open("deny serial:b2 of cert:host").policy().denyWarnings())
                .anyMatch(warning -> warning.endsWith("every server with that certificate."));
    }

    @Test
    void memberHasAllRightsUntilItIsDenied() throws Exception {
        assertThat(open("mode enforce").check(MEMBER, "append", PUT)).isNull();
        assertThat(open("deny serial:B2").check(MEMBER, "append", PUT)).contains("withdrawn");
    }

    @Test
    void auditModeLogsAMissingGrantButEnforcesTheDenyList() throws Exception {
        assertThat(open("mode audit").check(TEAM, "append", PUT)).isNull();
        assertThat(auditLines).singleElement().asString().contains("would-deny");
        assertThat(open("mode audit\ndeny cert:team").check(TEAM, "append", PUT))
                .contains("withdrawn");
    }

    @Test
    void adminRequestsAreAlwaysAuditedAndWritesOnRequest() throws Exception {
        AccessControl off = AccessControl.off(audit);
        off.check(TEAM, "append", PUT);
        off.check(TEAM, "compact", Permission.onEverything(ADMIN));
        assertThat(auditLines).singleElement().asString().contains("compact", "allowed");

        open("audit writes\ngrant cert:team write *").check(TEAM, "append", PUT);
        assertThat(auditLines).singleElement().asString().contains("append", "allowed");
    }

    @Test
    void changedFileAppliesAndRechecksOpenRequests() throws Exception {
        AccessControl control = open("grant cert:team write *");
        List<Boolean> rechecks = new ArrayList<>();
        control.register(() -> rechecks.add(control.allows(TEAM.principal(), PUT)));
        refreshTwice(control);

        save("grant cert:team read  *");
        refreshTwice(control);

        assertThat(rechecks).containsExactly(false);
        assertThat(auditLines)
                .singleElement()
                .asString()
                .contains("applied", control.status().hash());
    }

    @Test
    void halfWrittenFileIsNotApplied() throws Exception {
        AccessControl control = open("grant cert:team write *\ndeny serial:a1");

        save("grant cert:team write *\n");
        control.refresh();

        assertThat(control.allows(TEAM.principal(), PUT)).isFalse();
    }

    @Test
    void unusableFileKeepsThePolicyAndIsReportedOnce() throws Exception {
        AccessControl control = open("grant cert:team write *");

        Path file = save("deny cert:team\ngrnat");
        refreshTwice(control);
        refreshTwice(control);
        assertThat(auditLines).singleElement().asString().contains("line 2", "rejected");

        Files.delete(file);
        refreshTwice(control);
        assertThat(control.status().problem()).contains("does not exist");
        assertThat(control.allows(TEAM.principal(), PUT)).isTrue();

        save("grant cert:team write *");
        refreshTwice(control);
        assertThat(control.status().problem()).isEmpty();
    }

    @Test
    void authorizerThatThrowsDenies() {
        AccessControl control = AccessControl.byAuthorizer(
                (principal, role, group, machine) -> {
                    throw new AssertionError("private detail");
                },
                audit);

        assertThat(control.check(TEAM, "append", PUT)).contains("Access denied").doesNotContain("private detail");
    }

    @Test
    void namesCannotForgeALineOrControlATerminal() throws Exception {
        Caller caller = new Caller(Principal.of("cert:\"\n\u001b[2J" + "x".repeat(10_000)), "host:1");

        String message = open("mode enforce").check(caller, "append", PUT);

        // Both texts are short, and consist of printable ASCII.
        assertThat(message).matches("[ -~]{1,500}");
        assertThat(auditLines)
                .singleElement()
                .asString()
                .matches("[ -~]{1,700}")
                .contains("cert:\\\"\\u000a\\u001b[2J");
    }

    @Test
    void floodOfDenialsIsBoundedAndHidesNoOtherCaller() throws Exception {
        AccessControl control = open("mode enforce");
        for (int i = 0; i < 2_000; i++) {
            control.check(TEAM, "append " + i, PUT);
        }
        control.check(new Caller(Principal.of("cert:other"), "host:3"), "append", PUT);
        // The two extra lines are a report of the first suppressed denial, and the other caller's denial.
        assertThat(auditLines)
                .hasSize(DenialBudget.PER_PRINCIPAL + 2)
                .last()
                .asString()
                .contains("cert:other");

        // A minute later, one line reports how many further denials were suppressed.
        now = now.plusSeconds(60);
        control.refresh();
        int suppressed = 2_000 - (DenialBudget.PER_PRINCIPAL + 1);
        assertThat(auditLines).last().asString().contains("\"count\":" + suppressed);

        // A flood from many principals reaches the overall limit.
        for (int i = 0; i < 2_000; i++) {
            control.check(new Caller(Principal.of("cert:" + i), "host:3"), "append", PUT);
        }
        assertThat(auditLines).hasSize(DenialBudget.IN_ALL + 2);

        // The limits start again after an hour.
        now = now.plusSeconds(3_600);
        control.check(TEAM, "append", PUT);
        assertThat(auditLines).last().asString().contains("cert:team");
    }
}
