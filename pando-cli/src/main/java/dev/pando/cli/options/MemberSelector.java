package dev.pando.cli.options;

import dev.pando.Members;
import dev.pando.Status.MemberStatus;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Address;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A member that the user identified by id, id prefix or address.
 *
 * @param id the member's id
 * @param address the member's address, or null if a full id was given that is not in the cluster
 */
public record MemberSelector(MemberId id, @Nullable String address) {
    public static final String LABEL = "ID";

    public static final String DESCRIPTION = "its id, a unique id prefix of 4 or more digits, or its address.";

    private static final Pattern DIGITS = Pattern.compile("[0-9a-f]{4,32}");
    private static final int ALL_DIGITS = 32;

    /** Host names that are all treated as the loopback address. */
    private static final Set<String> LOOPBACK = Set.of("", "localhost", "127.0.0.1", "::1");

    /**
     * Resolves a name against the cluster's current members.
     *
     * @throws CommandException if no member matches, or more than one does
     */
    public static MemberSelector find(String typed, Members members) {
        String name = typed.strip();
        List<MemberStatus> found =
                members.status().members().stream().filter(matching(name)).toList();
        if (found.size() == 1) {
            return new MemberSelector(found.get(0).id(), found.get(0).address());
        }
        if (found.isEmpty() && name.length() == ALL_DIGITS) {
            return new MemberSelector(MemberId.parse(name.toLowerCase(Locale.ROOT)), null);
        }
        String problem = found.isEmpty() ? "no member matches '" : "more than one member matches '";
        throw new CommandException(
                ExitCode.USAGE, problem + name + "'; nothing was changed. The cluster has " + list(members) + ".");
    }

    private static Predicate<MemberStatus> matching(String name) {
        if (name.indexOf(':') >= 0) {
            Address address = Address.parse(name);
            return member -> isSame(Address.parse(member.address()), address);
        }
        String digits = name.toLowerCase(Locale.ROOT);
        if (!DIGITS.matcher(digits).matches()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "'" + name + "' does not identify a member; give " + DESCRIPTION
                            + " `pando members` lists the members.");
        }
        return member -> member.id().toString().startsWith(digits);
    }

    private static boolean isSame(Address one, Address other) {
        return one.equals(other)
                || (one.port() == other.port() && LOOPBACK.contains(one.host()) && LOOPBACK.contains(other.host()));
    }

    private static String list(Members members) {
        return members.status().members().stream()
                .map(member -> member.id() + " at " + member.address())
                .collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return id.brief() + (address == null ? "" : " (" + address + ")");
    }
}
