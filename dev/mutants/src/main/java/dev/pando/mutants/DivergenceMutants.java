package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that miss diverging results, or report a divergence where there is none. */
final class DivergenceMutants {
    private DivergenceMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "divergence-between-checkpoints-is-missed",
                    "Only the results at the checkpoints are compared, not the sums.",
                    RAFT.edit("runtime/divergence/PeerComparison", "inGap == 0 && inResult == 0", "inResult == 0")),
            Mutant.of(
                    "divergence-check-mixes-instances",
                    "The sums of a restarted member are compared as if they continued, which raises a false alarm.",
                    RAFT.edit(
                            "runtime/divergence/MachineComparison",
                            "peer == null || peer.peerInstance() != packet.instance()",
                            "peer == null")),
            Mutant.of(
                    "divergence-checksums-are-not-resent",
                    "Checksums that were lost with a connection are never compared in an idle cluster.",
                    RAFT.edit("runtime/divergence/DivergenceDetector", "reconnected.add(member);", "")),
            Mutant.of(
                            "alarm-copied-snapshot-ends-halt",
                            "An outvoted member serves again after a copied snapshot and a restart,"
                                    + " without an operator.",
                            RAFT.edit(
                                    "runtime/statemachine/lifecycle/MachineLoader", " || identity.isOutvoted(id)", ""))
                    .simulatedIn(SimulationMode.FAULTY_APPS),
            Mutant.of(
                            "alarm-is-not-stored",
                            "A restart of all members ends a dispute.",
                            RAFT.edit(
                                    "runtime/divergence/DivergenceAlarm",
                                    "stored.forEach(dispute -> lines.add(dispute.text()));",
                                    ""))
                    .simulatedIn(SimulationMode.WITNESS_ROLLOUTS),
            Mutant.of(
                    "alarm-lets-log-be-compacted",
                    "A member that was down during a dispute installs its opponent's snapshot.",
                    RAFT.edit("runtime/snapshot/LogCompactor", "isDisputed.getAsBoolean()", "false")),
            Mutant.of(
                            "alarm-lets-version-activate",
                            "A version becomes active during a dispute, which ends rollback.",
                            RAFT.edit(
                                    "runtime/catalog/ActivationCheck",
                                    "if (hasAlarm.getAsBoolean()) {",
                                    "if (false) {"))
                    .simulatedIn(SimulationMode.WITNESS_ROLLOUTS),
            Mutant.of(
                    "alarm-comes-after-activation",
                    "A version becomes active before the last member's replay has been compared.",
                    RAFT.edit("runtime/catalog/ActivationCheck", "!isUnconfirmed.test(server.id())", "true")),
            Mutant.of(
                            "alarm-comes-after-readiness",
                            "A member with a faulty release is ready until the comparison, so the rollout goes on.",
                            RAFT.edit("runtime/node/ReadinessCheck", "!isLastResort(seen) ?", "false ?"))
                    .simulatedIn(SimulationMode.WITNESS_ROLLOUTS),
            Mutant.of(
                    "alarm-faulty-replays-confirm-each-other",
                    "A member whose replay is in dispute confirms another member with the same faulty release.",
                    RAFT.edit("runtime/divergence/MachineComparison", "electorate.mayConfirm(voter.id())", "true")),
            Mutant.of(
                    "alarm-faulty-replays-outvote-the-original",
                    "Two members that replay with a faulty release halt the one that has not restarted.",
                    RAFT.edit("runtime/divergence/Electorate", "hasEqualStanding &&", "")),
            Mutant.of(
                    "alarm-contradicted-member-serves-clients",
                    "A member that is unready because of its replay still gives clients its results.",
                    RAFT.edit("runtime/node/PacketRouter", "components.readiness.isSteppingAside()", "false")),
            Mutant.of(
                    "alarm-host-is-ready-before-its-replays",
                    "A host passes its probe before its replicas are confirmed, so a faulty rollout goes on.",
                    RAFT.edit("host/runtime/HostReadiness", "2 * (broken + unconfirmed)", "2 * broken")),
            Mutant.of(
                    "alarm-replay-is-confirmed-in-part",
                    "A voter confirms a replay although it has never applied the command that differs.",
                    RAFT.edit("runtime/divergence/PeerComparison", "startIndex <= index", "true")),
            Mutant.of(
                    "alarm-replaced-state-still-votes",
                    "A state that an operator has replaced helps to outvote the member that it was replaced from.",
                    RAFT.edit("runtime/divergence/MachineComparison", "if (isReplaced", "if (false")),
            Mutant.of(
                    "alarm-outlasts-replacement-in-a-replay",
                    "A replacement that begins during a replay succeeds, but the alarm stays.",
                    RAFT.edit("runtime/statemachine/remedy/DivergenceHalts", "minReplacedIndex = minIndex;", "")),
            Mutant.of(
                    "alarm-replacement-without-source-names-no-restart",
                    "A member with the last usable state advises only to replace the member.",
                    RAFT.edit("runtime/statemachine/remedy/DivergenceHalts", "+ WITHOUT_SOURCE", "")),
            Mutant.of(
                    "alarm-replacement-copies-disputed-leader",
                    "An outvoted member copies the state of a leader that may be wrong too.",
                    RAFT.edit("runtime/divergence/DivergenceAlarm", "(differsFromLeader && !isOutvoted)", "true")),
            Mutant.of(
                    "results-version-hides-strings",
                    "Raising the version stops the comparison of strings.",
                    RAFT.edit(
                            "internal/evolution/ResultDigester",
                            "kind == Kind.LONGS || kind == Kind.STRINGS",
                            "kind == Kind.LONGS")),
            Mutant.of(
                    "results-shared-fields-are-skipped",
                    "A release that adds a JSON field is not compared at all.",
                    RAFT.edit("runtime/divergence/PeerComparison", "!hasSameShape && inFields == 0", "!hasSameShape")),
            Mutant.of(
                    "results-unshared-fields-count",
                    "A JSON field that only one member has in a result is a divergence.",
                    RAFT.edit(
                            "internal/evolution/FieldSums",
                            "ourPosition != SHAPE && (difference & OCCURRENCE_MASK) == 0",
                            "ourPosition != SHAPE")),
            Mutant.of(
                    "results-rejections-are-skipped",
                    "A command that only one member rejects is not a divergence.",
                    RAFT.edit(
                            "internal/evolution/ResultDigester", "addOutsideShape(OUTCOME_KEY, index, REJECTED);", "")),
            Mutant.of(
                    "results-of-other-codecs-are-compared",
                    "A switch to another kind of codec is a divergence.",
                    RAFT.edit("internal/evolution/ResultDigester", "seed), kind.code)", "seed), 0)")),
            Mutant.of(
                    "results-own-checksum-is-ignored",
                    "JSON is compared as values although the codec overrides resultChecksum.",
                    RAFT.edit(
                            "internal/evolution/ResultFormat",
                            "overridesChecksum(codec) ? Kind.OWN_CHECKSUM : Kind.BYTES",
                            "Kind.BYTES")),
            Mutant.of(
                    "results-form-is-skipped",
                    "Text on one member and JSON on another are not a divergence.",
                    RAFT.edit("internal/evolution/ResultDigester", "addOutsideShape(formKey, index, form);", "")),
            Mutant.of(
                    "results-key-order-counts",
                    "Equal JSON with another order of keys is a divergence.",
                    RAFT.edit(
                            "internal/evolution/JsonFields",
                            "checksum += extend(name, value);",
                            "checksum = extend(checksum, extend(name, value));")),
            Mutant.of(
                    "results-element-order-counts",
                    "Equal sets that iterate in another order are a divergence.",
                    RAFT.edit(
                            "internal/evolution/JsonFields",
                            "elements += extend(ELEMENT, value);",
                            "elements = extend(elements, value);")),
            Mutant.of(
                    "results-map-keys-are-skipped",
                    "A map with other keys is not a divergence.",
                    RAFT.edit(
                            "internal/evolution/JsonFields",
                            "fields.addOutsideShape(extend(path, MAP_KEYS), place, names);",
                            "")),
            Mutant.of(
                    "results-floats-are-compared-as-doubles",
                    "A float that another JDK prints differently is a divergence.",
                    RAFT.edit(
                            "internal/evolution/JsonFields",
                            "!text.isValid() || result.isFloat(text.position())",
                            "!text.isValid()")),
            Mutant.of(
                    "results-of-another-release-cannot-outvote",
                    "Members of another release outvote a faulty one only if they started at the same index.",
                    RAFT.edit("runtime/divergence/PeerComparison", "totalFieldDifference += inFields;", "")));
}
