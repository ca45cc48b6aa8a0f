package dev.pando.host.agent;

import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.HostInfo;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A host that has no contact with a quorum of the metadata group cannot tell by itself whether the quorum is lost or
 * the host is cut off. {@link Enrolment} therefore asks the other hosts. This class remembers one that reported a
 * quorum, and explains the isolation from that host's description.
 *
 * <p>Updated on the fleet's loop, and read by any thread.
 */
final class RemoteQuorum {
    private final FleetHost.Resources resources;

    /** A host of this fleet that had a quorum when last asked, preferably the controller; or null. */
    private volatile @Nullable HostInfo hostWithQuorum;

    RemoteQuorum(FleetHost.Resources resources) {
        this.resources = resources;
    }

    /**
     * Updates {@link #hostWithQuorum}.
     *
     * @param other null if the host did not respond
     */
    void note(String address, @Nullable HostInfo other) {
        if (address.equals(resources.address())) {
            return; // a client may send a host its own description, which the host would never ask for again
        }
        HostInfo before = hostWithQuorum;
        if (other != null
                && other.hasQuorum()
                && other.fleet().equals(resources.directory().fleet().id())
                && other.address().equals(address)) {
            boolean keepsController = before != null
                    && before.details().isController()
                    && !before.address().equals(address);
            hostWithQuorum = keepsController ? before : other;
        } else if (before != null && before.address().equals(address)) {
            hostWithQuorum = null;
        }
    }

    void forget() {
        hostWithQuorum = null;
    }

    /** Returns whether the remembered host led the metadata group when it was last asked. */
    boolean reachesLeader() {
        HostInfo other = hostWithQuorum;
        return other != null && other.details().isController();
    }

    /**
     * Returns the address of the remembered host, and those that it lists. A host that is not enrolled does not list
     * itself, but must be asked again, or its report of a quorum would outlast the quorum.
     */
    Stream<String> addresses() {
        return Optional.ofNullable(hostWithQuorum).stream()
                .flatMap(other -> Stream.concat(other.neighbours().stream(), Stream.of(other.address())));
    }

    /** Returns whether the metadata group has a quorum elsewhere, and does not list this host. */
    boolean isUnknown() {
        HostInfo other = hostWithQuorum;
        return other != null && !other.neighbours().contains(resources.address());
    }

    /** Returns why this host's replica of the metadata group is not in contact with a quorum. */
    String whyIsolated() {
        HostInfo other = hostWithQuorum;
        if (other == null) {
            return MetadataGroup.NO_QUORUM;
        }
        String subject = "The fleet's metadata group has a quorum at " + other.address() + ", but ";
        return isUnknown()
                ? subject + "does not know host " + resources.address()
                        + ". The host was removed, or the metadata is older than the host."
                        + " It keeps its groups, and rejoins the fleet by itself."
                : subject + "host " + resources.address()
                        + " is not in contact with its leader. If that lasts, check the network and the host's log.";
    }
}
