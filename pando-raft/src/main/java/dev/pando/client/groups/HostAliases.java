package dev.pando.client.groups;

import dev.pando.transport.Address;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Collections;

/** Matches the address that a user has typed to that of a host which is down, and so cannot tell. Queries DNS. */
public final class HostAliases {
    private HostAliases() {}

    /** Returns the known address that means the same, or else the given one. */
    public static String resolve(String address, Collection<String> known) {
        return known.contains(address)
                ? address
                : known.stream()
                        .filter(other -> isSame(address, other))
                        .findFirst()
                        .orElse(address);
    }

    private static boolean isSame(String first, String second) {
        try {
            Address one = Address.parse(first);
            Address other = Address.parse(second);
            return one.port() == other.port() && !Collections.disjoint(one.resolve(), other.resolve());
        } catch (UnknownHostException | IllegalArgumentException e) {
            return false;
        }
    }
}
