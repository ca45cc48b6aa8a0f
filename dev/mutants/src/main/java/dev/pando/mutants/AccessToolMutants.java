package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CLI;
import static dev.pando.mutants.SourceModule.TRANSPORT;

import java.util.List;

/** Mutants of the commands and options with which operators manage access. */
final class AccessToolMutants {
    private AccessToolMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "access-check-picks-one-of-several-holders",
                    "`pando access check` reports on the first certificate of a directory that has several.",
                    TRANSPORT.edit("tls/TlsDirectory", "certificates.size() == 1", "!certificates.isEmpty()")),
            Mutant.of(
                    "access-check-skips-mistyped-deny-lines",
                    "`pando access check` does not warn of a denied name without a grant.",
                    CLI.edit("access/PolicyWarnings", "warnings.addAll(policy.denyWarnings());", "")),
            Mutant.of(
                    "access-key-copies-are-inside-the-directory",
                    "`pando certs` copies keys to a subdirectory, where a script that removes DIR/*.key misses them.",
                    CLI.edit("certs/HolderDirectories", "\"-holders\"", "\"/holders\"")),
            Mutant.of(
                    "access-map-setting-is-a-list",
                    "A map's name in a variable or a configuration file loses its spaces and brackets.",
                    CLI.edit("settings/Setting", " && !takesOneName(argument)", "")),
            Mutant.of(
                    "access-check-ignores-the-deny-list",
                    "`pando access check` reports the roles of a withdrawn credential.",
                    CLI.edit("access/Rights", "policy.denies(principal) || isUndefinedToken()", "isUndefinedToken()")),
            Mutant.of(
                    "access-status-hides-differing-policies",
                    "The status shows one policy although the servers differ.",
                    CLI.edit("output/AccessReport", "addressesByPolicy.size() == 1", "!addressesByPolicy.isEmpty()")),
            Mutant.of(
                    "access-variable-is-accepted",
                    "A variable sets the access file, which an earlier release would ignore.",
                    CLI.edit("settings/Settings", "SettingKeys.ACCESS_FILE.equals(key)", "false")));
}
