package dev.pando.runtime.repair;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.storage.store.LiveRepair;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a range of entries from another member's log, to replace corrupt ones while this member runs. Runs on the
 * node's event loop.
 */
final class EntryFetcher implements RepairConnection.Handler {
    private final LiveRepair.Missing missing;
    private final long maxBytes;
    private final Consumer<Result> callback;
    private final RepairConnection connection;
    private final List<LogEntry> entries = new ArrayList<>();
    private long bytes;

    /**
     * The result of a fetch.
     *
     * @param hasResponded whether the other member responded
     * @param entries all requested entries, or none if the member does not have them all
     */
    record Result(boolean hasResponded, List<LogEntry> entries) {}

    /** @param maxBytes the fetch returns no entries if they exceed this size */
    EntryFetcher(
            NodeContext node,
            PeerDialer dialer,
            Server server,
            LiveRepair.Missing missing,
            long maxBytes,
            Consumer<Result> callback) {
        this.missing = missing;
        this.maxBytes = maxBytes;
        this.callback = callback;
        this.connection = RepairConnection.open(node, dialer, server, this);
    }

    @Override
    public void opened(Verdict.Welcome welcome) {
        requestNext();
    }

    private void requestNext() {
        long next = missing.firstIndex() + entries.size();
        connection.send(id -> new Packet.ReadStored(id, next, missing.lastIndex()));
    }

    @Override
    public void received(Packet packet) {
        if (packet instanceof Packet.Refused refused && refused.requestId() == connection.requestId()) {
            finish(List.of());
        } else if (packet instanceof Packet.Stored stored && stored.requestId() == connection.requestId()) {
            onEntries(stored.entries());
        }
    }

    private void onEntries(List<LogEntry> batch) {
        entries.addAll(batch);
        bytes += Entries.bytesOf(batch);
        boolean isComplete = missing.firstIndex() + entries.size() > missing.lastIndex();
        if (batch.isEmpty() || bytes > maxBytes) {
            finish(List.of());
        } else if (isComplete) {
            finish(entries);
        } else {
            requestNext();
        }
    }

    private void finish(List<LogEntry> fetched) {
        connection.close();
        callback.accept(new Result(true, fetched));
    }

    @Override
    public void lost(@Nullable CloseReason reason) {
        callback.accept(new Result(false, List.of()));
    }

    void close() {
        connection.close();
    }
}
