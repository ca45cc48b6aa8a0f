package dev.pando.client.connection;

import dev.pando.RaftException;
import dev.pando.core.membership.ClusterId;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the hosts that have a replica of one group. Runs on the client's event loop. */
public interface GroupLocator {

    /**
     * The result of a lookup.
     *
     * @param cluster the cluster of the replicas found; {@link ClusterId#UNKNOWN} if there are none
     * @param hosts the hosts at which a replica of that cluster runs; there may be more
     * @param problem why no replica was found, as sentences that each start with a space; otherwise empty
     * @param failure set if waiting is pointless, because the group does not exist or exists twice
     * @param replaced set if the name has another cluster while the wanted one may still exist: the failure to report if
     *     the wanted cluster stays without a leader
     */
    record Placement(
            ClusterId cluster,
            List<String> hosts,
            String problem,
            @Nullable RaftException failure,
            @Nullable RaftException replaced) {
        public Placement(ClusterId cluster, List<String> hosts, String problem, @Nullable RaftException failure) {
            this(cluster, hosts, problem, failure, null);
        }
    }

    /**
     * What a client knows of its group.
     *
     * @param cluster the only cluster to accept, or {@link ClusterId#UNKNOWN} for any
     * @param tried the addresses that the client has already, which do not end the lookup early
     * @param members those of them at which the cluster had members when the client last heard from it
     */
    record Request(ClusterId cluster, List<String> tried, List<String> members) {}

    /** Starts a lookup, which reports its result in a later task. */
    void locate(Request request, Consumer<Placement> onResult);

    /** Reports the addresses of the group's members. They are hosts, and may have other groups too. */
    void learnHosts(Collection<String> addresses);

    /** Returns whether the application named this host when it connected. */
    boolean isGiven(String address);

    void close();
}
