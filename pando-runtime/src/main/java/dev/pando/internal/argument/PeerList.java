package dev.pando.internal.argument;

import dev.pando.transport.Address;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Operations on a member's list of peers, in the normal form that makes lists of different hosts comparable. */
public final class PeerList {
    private static final int MAX_PEERS = 100;

    private PeerList() {}

    /**
     * Returns the addresses as {@code host:port}, in lower case and sorted.
     *
     * @throws IllegalArgumentException if there is no address or too many, or one is invalid or listed twice
     */
    public static List<String> normalize(List<String> addresses) {
        List<String> given = Address.split(addresses);
        if (given.isEmpty() || given.size() > MAX_PEERS) {
            throw new IllegalArgumentException(
                    "List 1 to " + MAX_PEERS + " peers, such as host1,host2,host3; the list has " + given.size() + ".");
        }
        SortedSet<String> peers = new TreeSet<>();
        for (String address : given) {
            String peer = Address.parsePeer(address).toString();
            if (!peers.add(peer)) {
                throw new IllegalArgumentException(
                        "The peer " + peer + " is listed twice. Give each member its own host or port.");
            }
        }
        return List.copyOf(peers);
    }

    /** Returns the peers other than the member at this address. */
    public static List<String> others(List<String> peers, String own) {
        return peers.stream().filter(peer -> !peer.equalsIgnoreCase(own)).toList();
    }
}
