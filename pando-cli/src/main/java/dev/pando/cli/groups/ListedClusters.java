package dev.pando.cli.groups;

import dev.pando.GroupListing;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up the value of {@code --cluster} among the clusters of one group name. */
record ListedClusters(GroupListing listing, String group) {
    static final String PREFIX_HELP = " A unique prefix of four or more digits is enough.";

    /** A shorter prefix could easily match the wrong cluster once the intended one is gone. */
    private static final int MIN_PREFIX = 4;

    private static final int ID_LENGTH = 32;

    /** Completes a prefix. A full id need not be listed. */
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

    /** Says that the group lacks a cluster, and which group has it. */
    String describeAbsent(String given) {
        Optional<String> other = listing.groups().stream()
                .filter(each ->
                        each.cluster().filter(id -> startsWith(id, given)).isPresent())
                .map(GroupListing.Group::name)
                .filter(name -> !name.equals(group))
                .findFirst();
        String hint =
                other.map(name -> "it belongs to group " + name).orElse("`pando groups list --trouble` shows the ids");
        return "group " + group + " has no cluster " + given + "; " + hint;
    }

    /** A cluster in the trash appears only among the troubles. */
    private Stream<ClusterId> ids() {
        return Stream.concat(
                listing.groups().stream()
                        .filter(each -> each.name().equals(group))
                        .flatMap(each -> each.cluster().stream()),
                listing.troubles().stream()
                        .filter(each -> each.group().equals(group))
                        .flatMap(each -> each.cluster().stream()));
    }

    private static boolean startsWith(ClusterId id, String prefix) {
        return id.toString().startsWith(prefix.toLowerCase(Locale.ROOT));
    }
}
