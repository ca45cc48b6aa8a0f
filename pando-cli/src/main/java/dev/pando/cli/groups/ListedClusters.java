package dev.pando.cli.groups;

import dev.pando.GroupListing;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * After a recovery, several Raft clusters can have the same group name, and the operator selects one with
 * {@code --cluster}. This class looks up that value, an id or the start of one, among the clusters that a listing shows
 * for the name.
 */
record ListedClusters(GroupListing listing, String group) {
    static final String PREFIX_HELP = " A unique prefix of four or more digits is enough.";

    /** A shorter prefix could easily match the wrong cluster once the intended one is gone. */
    private static final int MIN_PREFIX = 4;

    private static final int ID_LENGTH = 32;

    /** Returns the only listed id that starts with the given text. A full id is accepted even if it is not listed. */
    ClusterId resolve(String given) {
        if (given.length() >= ID_LENGTH) {
            return ClusterId.parse(given);
        }
        if (given.length() < MIN_PREFIX) {
            throw new CommandException(ExitCode.USAGE, "--cluster '" + given + "' is too short." + PREFIX_HELP);
        }
        List<ClusterId> matches =
                ids().filter(id -> startsWith(id, given)).distinct().toList();
        if (matches.isEmpty()) {
            throw new CommandException(ExitCode.USAGE, describeAbsent(given));
        }
        if (matches.size() > 1) {
            throw new CommandException(ExitCode.USAGE, "--cluster " + given + " is ambiguous; give one of " + matches);
        }
        return matches.get(0);
    }

    boolean contains(ClusterId id) {
        return ids().anyMatch(id::equals);
    }

    /** Returns the message for a cluster that the group lacks. It names the group that has the cluster, if any. */
    String describeAbsent(String given) {
        Optional<String> other = listing.groups().stream()
                .filter(listed ->
                        listed.cluster().filter(id -> startsWith(id, given)).isPresent())
                .map(GroupListing.Group::name)
                .filter(name -> !name.equals(group))
                .findFirst();
        String hint =
                other.map(name -> "it belongs to group " + name).orElse("`pando groups list --trouble` shows the ids");
        return "group " + group + " has no cluster " + given + "; " + hint;
    }

    /** Returns the ids of the name's clusters. A cluster in a host's trash appears only among the troubles. */
    private Stream<ClusterId> ids() {
        Stream<ClusterId> fromGroups = listing.groups().stream()
                .filter(listed -> listed.name().equals(group))
                .flatMap(listed -> listed.cluster().stream());
        Stream<ClusterId> fromTroubles = listing.troubles().stream()
                .filter(trouble -> trouble.group().equals(group))
                .flatMap(trouble -> trouble.cluster().stream());
        return Stream.concat(fromGroups, fromTroubles);
    }

    private static boolean startsWith(ClusterId id, String prefix) {
        return id.toString().startsWith(prefix.toLowerCase(Locale.ROOT));
    }
}
