package dev.pando.runtime.log;

import dev.pando.core.FollowerStatus;
import dev.pando.core.Ready;
import dev.pando.core.membership.Server;
import dev.pando.internal.limit.Permits.Permit;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.HostBudgets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leaders on a host from flooding another host that returns after an outage. Each read of the log for a
 * follower needs a permit for the follower's host, and holds it until the follower has acknowledged those entries. Runs
 * on the node's loop.
 */
public final class CatchUpLimiter {
    /** A permit is returned after this many election timeouts, in case the follower never responds. */
    private static final int HOLD_ELECTION_TIMEOUTS = 3;

    private final NodeContext node;
    private final Followers followers;
    private final Loader loader;
    private final List<Request> requests = new ArrayList<>(0);

    private static final class Request {
        final Ready.Load load;
        final Permit permit;

        /** Null until the read has started. */
        EventLoop.@Nullable Timer timeout;

        Request(Ready.Load load, Permit permit) {
            this.load = load;
            this.permit = permit;
        }
    }

    /** The leader's view of its followers' progress. */
    public interface Followers {
        List<FollowerStatus> current();
    }

    /** Reads entries from disk for a follower, and passes them to the Raft core. */
    public interface Loader {
        void load(Ready.Load load);
    }

    public CatchUpLimiter(NodeContext node, Followers followers, Loader loader) {
        this.node = node;
        this.followers = followers;
        this.loader = loader;
    }

    /** Starts the read as soon as it is permitted, which is at once for a member that is not on a host. */
    public void load(Ready.Load load) {
        HostBudgets host = node.budgets().host();
        if (host == null) {
            loader.load(load);
            return;
        }
        // The core awaits only its latest load, and goes back to an index only if the requests from there on were lost.
        releaseIf(earlier -> earlier.load.follower().equals(load.follower())
                && (earlier.timeout == null || earlier.load.fromIndex() >= load.fromIndex()));
        String address = node.configuration()
                .server(load.follower())
                .map(Server::address)
                .orElse("");
        Permit permit = host.requestCatchUp(address, granted -> node.loop().execute(() -> start(granted)));
        requests.add(new Request(load, permit));
    }

    private void start(Permit granted) {
        for (Request request : requests) {
            if (request.permit == granted) {
                long holdNanos = HOLD_ELECTION_TIMEOUTS * node.config().electionTimeoutNanos();
                request.timeout = node.loop().schedule(holdNanos, () -> releaseIf(any -> any == request));
                loader.load(request.load);
            }
        }
    }

    /** Returns the permits of the entries that were acknowledged. Call after each batch of events. */
    public void releaseAcknowledged() {
        if (!requests.isEmpty()) {
            List<FollowerStatus> current = followers.current();
            releaseIf(request -> request.timeout != null && !isUnacknowledged(request.load, current));
        }
    }

    private static boolean isUnacknowledged(Ready.Load load, List<FollowerStatus> followers) {
        return followers.stream()
                .anyMatch(follower ->
                        follower.member().equals(load.follower()) && follower.matchIndex() < load.fromIndex());
    }

    public void close() {
        releaseIf(any -> true);
    }

    private void releaseIf(Predicate<Request> isDone) {
        for (Request request : requests.stream().filter(isDone).toList()) {
            requests.remove(request);
            if (request.timeout != null) {
                request.timeout.cancel();
            }
            request.permit.release();
        }
    }
}
