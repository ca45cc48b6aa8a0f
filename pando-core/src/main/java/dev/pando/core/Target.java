package dev.pando.core;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that a membership change aims for: the result of validating a list of changes and applying them to
 * a non-joint configuration. It does not consider which members respond or which one leads.
 *
 * @param configuration the result of the changes up to the first invalid one
 * @param error why the changes are invalid, or null if they are valid
 */
record Target(Configuration configuration, @Nullable String error) {

    /** @param wasRemoved tests whether a member was removed from the cluster earlier */
    static Target of(Configuration current, List<Change> changes, Predicate<MemberId> wasRemoved) {
        Set<MemberId> named = new TreeSet<>();
        Configuration next = current;
        for (Change change : changes) {
            MemberId member = change.member();
            if (!named.add(member)) {
                return new Target(next, "Member " + member.brief() + " appears in more than one change.");
            }
            String error = wasRemoved.test(member) ? validateRemoved(change) : validate(next, change);
            if (error != null) {
                return new Target(next, error);
            }
            next = changed(next, change);
        }
        return new Target(next, changes.isEmpty() ? "There is nothing to change." : validateTarget(current, next));
    }

    private static @Nullable String validate(Configuration current, Change change) {
        if (change instanceof Change.AddLearner add) {
            return validateAddition(current, add.server());
        } else if (change instanceof Change.AddReplica add) {
            return validateAddition(current, add.server());
        } else if (change instanceof Change.Promote promote) {
            return validatePresent(current, promote.member());
        } else if (change instanceof Change.Demote demote) {
            return validatePresent(current, demote.member());
        }
        return null;
    }

    /** A removed member can only be removed again. Any other request for it is stale. */
    private static @Nullable String validateRemoved(Change change) {
        return change instanceof Change.Remove
                ? null
                : "Member " + change.member().brief()
                        + " was removed from this cluster. Member ids cannot be reused: join as a new "
                        + "member, with an empty data directory.";
    }

    private static @Nullable String validatePresent(Configuration current, MemberId member) {
        return current.contains(member) ? null : "There is no member " + member.brief() + ".";
    }

    /** Returns an error if the id or address is in use. Adding a member again at the same address is a no-op. */
    private static @Nullable String validateAddition(Configuration current, Server server) {
        if (current.contains(server.id()) && current.isWitness(server.id()) != server.isWitness()) {
            return "Member " + server.id().brief() + " is already in the cluster, as a "
                    + (server.isWitness() ? "full member" : "witness") + ". That role cannot change.";
        }
        if (current.servers().contains(server)) {
            return null;
        }
        for (Server other : current.servers()) {
            if (other.id().equals(server.id())) {
                return "Member " + other.id().brief() + " is already in the cluster, as a " + role(current, other.id())
                        + " at " + other.address() + ".";
            }
        }
        return addressTaken(current, server);
    }

    /** Returns why a member cannot move to the new address, or null if it can. */
    static @Nullable String validateAddress(Configuration current, Server moved) {
        String absence = validatePresent(current, moved.id());
        return absence == null ? addressTaken(current, moved) : absence;
    }

    /** Returns an error if another member has the address: addresses are unique. */
    private static @Nullable String addressTaken(Configuration current, Server server) {
        for (Server other : current.servers()) {
            if (other.address().equals(server.address()) && !other.id().equals(server.id())) {
                return "The address " + other.address() + " belongs to member "
                        + other.id().brief() + ". If that member is permanently lost, join as its replacement.";
            }
        }
        return null;
    }

    private static String role(Configuration current, MemberId member) {
        return current.isVoter(member) ? "voter" : current.isLearner(member) ? "learner" : "replica";
    }

    private static Configuration changed(Configuration current, Change change) {
        if (change instanceof Change.AddLearner add
                && !current.contains(add.server().id())) {
            return current.withLearner(add.server());
        } else if (change instanceof Change.AddReplica add
                && !current.contains(add.server().id())) {
            return current.withReplica(add.server());
        } else if (change instanceof Change.Promote promote && !current.isVoter(promote.member())) {
            return current.withPromoted(promote.member());
        } else if (change instanceof Change.Demote demote && !current.isReplica(demote.member())) {
            return current.withDemoted(demote.member());
        } else if (change instanceof Change.Remove remove) {
            return current.without(remove.member());
        }
        return current;
    }

    /** Validates the target as a whole, and the C_old,new on the way to it (§4.3). */
    private static @Nullable String validateTarget(Configuration current, Configuration target) {
        if (target.voters().isEmpty()) {
            return "The last voter can't be removed or demoted to a replica.";
        }
        if (!target.hasFullVoter()) {
            return "The last full voter can't be removed, replaced or demoted, because witnesses cannot serve the"
                    + " application. First have another full member join, without replacing this one.";
        }
        if (target.level() < FeatureLevel.WITNESSES && target.servers().stream().anyMatch(Server::isWitness)) {
            return "A witness needs protocol level " + FeatureLevel.WITNESSES + ", but the cluster is at level "
                    + target.level() + ". Have the witness join, which raises the level.";
        }
        Set<String> addresses = new TreeSet<>();
        for (Server server : current.stepTo(target).servers()) {
            if (!addresses.add(server.address())) {
                return "The address " + server.address() + " belongs to a voter until the change is complete; add "
                        + "another member there afterwards.";
            }
        }
        return null;
    }
}
