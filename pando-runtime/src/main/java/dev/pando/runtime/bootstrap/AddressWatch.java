package dev.pando.runtime.bootstrap;

import dev.pando.StartException;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the port of a member that is about to bootstrap, and fails the start if a member of a cluster dials it. That
 * cluster has had a member at this address, so the empty directory is probably a lost or unmounted disk. Rejects every
 * connection. Called on the transport's threads.
 *
 * @param unclaimed the result of the wait, which this class only fails
 */
record AddressWatch(String address, Path directory, CompletableFuture<Void> unclaimed)
        implements Transport.Acceptor, ConnectionHandler {

    /** Accepts every level, so that {@link #greet} also sees a cluster that is too new for this member. */
    @Override
    public int highestLevel() {
        return Integer.MAX_VALUE;
    }

    @Override
    public Verdict greet(Hello hello) {
        if (hello.sender() != null) {
            unclaimed.completeExceptionally(refusal(hello));
        }
        return new Verdict.Refusal(Verdict.Code.CLOSED, "The member is still starting. Retry shortly.");
    }

    private StartException refusal(Hello hello) {
        String member = hello.address().isEmpty() ? "one of its members" : hello.address();
        return new StartException(
                "No cluster was created, because the running cluster " + hello.cluster()
                        + " expects a member at " + address + ", and " + directory
                        + " holds none. Check that the right disk"
                        + " is mounted. If the data is lost, join that cluster through " + member
                        + ", and remove the lost"
                        + " member; `pando replace` or RaftOptions.replaces does both. To create another cluster, choose another address, or stop the members of the running one first.");
    }

    @Override
    public ConnectionHandler accepted(Connection connection, Hello hello) {
        connection.close();
        return this;
    }

    @Override
    public void opened(Connection connection, Verdict.Welcome welcome) {}

    @Override
    public void received(Connection from, long group, Packet packet) {}

    @Override
    public void closed(Connection connection, CloseReason reason) {}
}
