package dev.pando.host.fleet.protocol;

import dev.pando.host.fleet.metadata.Origin;
import dev.pando.storage.host.HostConflict;
import java.util.List;
import java.util.Optional;

/**
 * The part of a host's self-description ({@link HostInfo}) that tells what an operator has declared about the other
 * copies of the host's data, and whether one of them was found running.
 *
 * @param givenUpAtMs see {@link dev.pando.storage.host.Declaration#givenUpAtMs}
 * @param givesUpFleet whether an operator has declared that a rebuild gives up the host's present fleet
 * @param isUndeclaredRebuild whether the host's fleet was rebuilt, and no operator has given up the old one
 * @param runningSurvivors the survivors of such a rebuild that the host knows to be running in the new fleet. If one of
 *     them also runs in the old fleet, its directory exists twice
 * @param conflict the host's alarm, if it has one
 * @param movedFrom the address that the host had before its latest move; empty if it has never moved
 */
public record Provenance(
        long givenUpAtMs,
        boolean givesUpFleet,
        boolean isUndeclaredRebuild,
        List<Origin.Relocation> runningSurvivors,
        Optional<HostConflict> conflict,
        String movedFrom) {}
