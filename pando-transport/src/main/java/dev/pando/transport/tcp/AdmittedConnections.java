package dev.pando.transport.tcp;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks and limits one listener's connections from the moment they are welcomed. Clients and members are counted
 * apart, so that clients cannot lock members out. Thread-safe.
 */
final class AdmittedConnections {
    /** The limit on connections from members, which have two threads each. */
    private static final int MAX_MEMBERS = 1_024;

    private final int maxClients;
    private final DescriptorBudget budget;
    private final DescriptorBudget.Share descriptors;

    // The fields below are guarded by the monitor.
    private final Set<TcpConnection> clients = new LinkedHashSet<>();
    private final Set<TcpConnection> members = new LinkedHashSet<>();
    private boolean isClosed;

    AdmittedConnections(int maxClients, DescriptorBudget budget) {
        this.maxClients = maxClients;
        this.budget = budget;
        this.descriptors = budget.share(0);
    }

    /**
     * Reserves capacity for a connection until {@link #remove} is called.
     *
     * @param freeDescriptor tries to free a descriptor, and returns whether it did
     * @return null if the connection is admitted, otherwise the reason why not
     */
    synchronized @Nullable String admit(TcpConnection connection, boolean isMember, BooleanSupplier freeDescriptor) {
        if (isClosed) {
            return "This member is closing.";
        }
        if (isMember) {
            if (members.size() >= MAX_MEMBERS) {
                return "This member has " + MAX_MEMBERS + " connections from other members, which is its limit.";
            }
            members.add(connection);
            return null;
        }
        if (clients.size() >= maxClients) {
            return "This member has " + maxClients + " client connections, which is its limit: close some, or raise"
                    + " maxConnections (--max-connections).";
        }
        while (!descriptors.tryAcquire()) {
            if (!freeDescriptor.getAsBoolean()) {
                return "This member has " + clients.size() + " client connections and no file descriptor for another. "
                        + budget.exhaustedMessage();
            }
        }
        clients.add(connection);
        return null;
    }

    /** Idempotent. */
    synchronized void remove(TcpConnection connection) {
        members.remove(connection);
        if (clients.remove(connection)) {
            descriptors.release();
        }
    }

    /** Admits no more connections, and returns the current ones. */
    synchronized List<TcpConnection> close() {
        isClosed = true;
        return Stream.concat(members.stream(), clients.stream()).toList();
    }

    /** Returns whether it is closed and has no connections left. */
    synchronized boolean isDone() {
        return isClosed && clients.isEmpty() && members.isEmpty();
    }
}
