package dev.pando.runtime.bootstrap;

import dev.pando.StartException;
import dev.pando.internal.argument.Loopback;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.transport.Address;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A place among the peers that a starting member can take.
 *
 * @param listen the address to bind
 * @param advertised the address at which the other members reach this one
 */
record OwnAddress(String listen, String advertised) {

    /**
     * Returns the places to try, in order. Queries DNS.
     *
     * @param listen the address that the caller chose to listen on, if any
     * @throws StartException if there is no place, or if the choice could put a member in another member's place
     */
    static List<OwnAddress> candidates(NodeOptions options, @Nullable String listen) {
        checkReachable(options);
        String advertised = options.advertise();
        if (advertised != null) {
            return List.of(of(Address.parse(advertised), listen, options));
        }
        List<Address> peers = options.peers().stream().map(Address::parse).toList();
        Address bound = listen == null ? null : ListenAddresses.parse(listen);
        List<Address> own = peers.contains(bound)
                ? List.of(peers.get(peers.indexOf(bound)))
                : peers.stream()
                        .filter(peer -> bound == null || bound.port() == peer.port())
                        .filter(peer -> options.transport() == null && peer.isLocal())
                        .toList();
        if (own.isEmpty()) {
            throw new StartException("None of the peers " + String.join(", ", options.peers())
                    + " is an address of this machine" + (bound == null ? "" : " with port " + bound.port())
                    + ". Correct the list, or give this member's address with advertise() (--advertise HOST:PORT).");
        }
        // The default data directory is named after the port, so it stays with its address.
        boolean hasFixedPorts = own.stream().map(Address::port).distinct().count() == own.size();
        if (own.size() > 1 && !options.isEphemeral() && (options.dataDir() != null || !hasFixedPorts)) {
            throw new StartException("Several peers are on this machine: " + own + ". Say which of them uses this data"
                    + " directory, with advertise() (--advertise HOST:PORT).");
        }
        return own.stream().map(peer -> of(peer, listen, options)).toList();
    }

    /** Listens on all interfaces if that is allowed, because a host's own name often resolves to loopback there. */
    private static OwnAddress of(Address own, @Nullable String listen, NodeOptions options) {
        boolean isAnyInterface =
                ListenAddresses.mayBeAny(options) && options.transport() == null && !Loopback.is(own.toString());
        String chosen = listen != null ? listen : isAnyInterface ? ":" + own.port() : own.toString();
        return new OwnAddress(chosen, own.toString());
    }

    /** Fails at once if the member could listen only on loopback, where a peer would never reach it. */
    private static void checkReachable(NodeOptions options) {
        if (ListenAddresses.mayBeAny(options) || options.transport() != null) {
            return;
        }
        for (String peer : options.peers()) {
            if (isRemote(Address.parse(peer))) {
                throw ListenAddresses.notLoopback(peer);
            }
        }
    }

    private static boolean isRemote(Address peer) {
        try {
            return !peer.isLoopback();
        } catch (UnknownHostException e) {
            return false; // reported while the member waits for this peer
        }
    }
}
