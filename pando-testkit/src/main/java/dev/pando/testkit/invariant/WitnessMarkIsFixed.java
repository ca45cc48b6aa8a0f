package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.testkit.history.MemberHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a member never changes between being a full member and being a witness, which runs no state machine.
 * Every stored configuration must mark exactly those members as witnesses that first started as witnesses.
 */
final class WitnessMarkIsFixed extends Invariant {
    private final Map<MemberId, Boolean> startedAsWitness = new HashMap<>();

    @Override
    public void onStart(MemberHistory member, HardState foundHardState, List<LogEntry> found) {
        startedAsWitness.putIfAbsent(member.id(), member.machine().isWitness());
    }

    @Override
    void onConfiguration(MemberHistory member, LogEntry entry) {
        for (Server server : Configuration.decode(entry.payload()).servers()) {
            boolean isWitness = startedAsWitness.getOrDefault(server.id(), false);
            check(
                    server.isWitness() == isWitness,
                    "%s started as a %s, but entry %s on %s has the opposite mark",
                    server,
                    isWitness ? "witness" : "full member",
                    entry.index(),
                    member);
        }
    }
}
