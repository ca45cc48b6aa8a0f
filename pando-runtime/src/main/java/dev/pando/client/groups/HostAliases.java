package dev.pando.client.groups;

import dev.pando.transport.Address;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Collections;

/**
 * Matches an address that a user has typed, such as {@code localhost:7000}, to the one that the fleet lists, such as
 * {@code 127.0.0.1:7000}. A running host reports its own address, so this is needed only for a host that is down.
 * Blocks on DNS.
 */
public final class HostAliases {
    private HostAliases() {}

    /** Returns the listed address with the same port and IP address, or {@code address} itself if there is none. */
    public static String resolve(String address, Collection<String> listed) {
        if (listed.contains(address)) {
            return address;
        }
        return listed.stream()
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
