package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.TRANSPORT;

import java.util.List;

/** Mutants of the access policy's decisions, and of the withdrawal of certificates. */
final class AccessPolicyMutants {
    private static final String NOT_SIMULATED = "Simulation uses neither access files nor TLS.";

    private AccessPolicyMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "access-deny-list-is-ignored",
                            "A request by a principal on the deny list is decided by its grants.",
                            RAFT.edit(
                                    "access/AccessControl",
                                    "if (policy != null && policy.denies(principal)) {",
                                    "if (false) {"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-new-policy-keeps-open-requests",
                            "A changed policy is not applied to open requests.",
                            RAFT.edit("access/AccessControl", "holder.recheck();", ""))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-grant-ignores-role",
                            "A grant of any role covers every role.",
                            RAFT.edit("access/Grant", "role.includes(needed.role())", "true"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-serial-keeps-its-spelling",
                            "A serial number with colons or leading zeros withdraws nothing.",
                            RAFT.edit("access/PolicyParser", "serial.toString(16)", "matcher.group(1)"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-denied-server-is-believed",
                            "A member acts on the rejection of a server on its deny list.",
                            RAFT.edit("access/DenyListTransport", "isShut ? denial(connection) : reason", "reason"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-connection-outlives-certificate",
                            "A connection stays open after its certificate expires.",
                            TRANSPORT.edit(
                                    "tcp/TcpConnection",
                                    "ChainExpiry until = passedExpiry();",
                                    "ChainExpiry until = null;"))
                    .ruleTestsAlone(NOT_SIMULATED));
}
