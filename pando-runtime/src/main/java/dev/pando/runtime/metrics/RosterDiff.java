package dev.pando.runtime.metrics;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.List;

/** Describes the difference between two cluster configurations in one sentence, for operators. Stateless. */
final class RosterDiff {
    private RosterDiff() {}

    static String describe(Configuration before, Configuration now) {
        if (before.servers().isEmpty()) {
            return "The cluster has " + voters(now) + ".";
        }
        List<String> changes = new ArrayList<>();
        for (Server server : now.servers()) {
            MemberId id = server.id();
            String who = (server.isWitness() ? "Witness " : "") + id.brief() + " at " + server.address();
            if (!before.contains(id)) {
                changes.add(who + " joins as a " + role(now, id));
            } else if (!role(before, id).equals(role(now, id))) {
                changes.add(who + " becomes a " + role(now, id));
            } else if (before.server(id).filter(server::equals).isEmpty()) {
                changes.add(id.brief() + " moves to " + server.address());
            }
        }
        if (now.level() != before.level()) {
            changes.add("The protocol level is " + now.level());
        }
        for (CatalogEntry entry : now.machines()) {
            int former = before.machine(entry.name()).map(CatalogEntry::version).orElse(0);
            if (entry.version() > former) {
                changes.add("State machine " + entry.name() + " moves to version " + entry.version());
            }
        }
        before.removedBy(now).forEach(id -> changes.add(id.brief() + " is removed"));
        String what = changes.isEmpty() ? "The change is complete" : String.join(", ", changes);
        return what + "; " + voters(now) + " now.";
    }

    private static String voters(Configuration configuration) {
        long count = configuration.servers().stream()
                .filter(server -> configuration.isVoter(server.id()))
                .count();
        return count == 1 ? "1 voter" : count + " voters";
    }

    private static String role(Configuration configuration, MemberId id) {
        return configuration.isVoter(id) ? "voter" : configuration.isLearner(id) ? "learner" : "read replica";
    }
}
