package dev.pando.runtime.repair;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.storage.LiveRepair;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Fetches a range of entries, as stored, from another member's log. Runs on the node's event loop. */
final class EntryFetcher implements RepairConnection.Handler {
    private final LiveRepair.Missing missing;
    private final long maxBytes;
    private final Consumer<Answer> then;
    private final RepairConnection connection;
    private final List<LogEntry> entries = new ArrayList<>();
    private long bytes;

    /**
     * The result of a fetch.
     *
     * @param isThere whether the other member responded
     * @param entries all requested entries, or none if the member does not have them all
     */
    record Answer(boolean isThere, List<LogEntry> entries) {}

    /** @param maxBytes the fetch returns no entries if they exceed this size */
    EntryFetcher(
            NodeContext node,
            PeerDialer dialer,
            Server server,
            LiveRepair.Missing missing,
            long maxBytes,
            Consumer<Answer> then) {
        this.missing = missing;
        this.maxBytes = maxBytes;
        this.then = then;
        this.connection = new RepairConnection(node, dialer, server, this);
    }

    @Override
    public void opened() {
        requestNext();
    }

    private void requestNext() {
        long next = missing.firstIndex() + entries.size();
        connection.ask(id -> new Packet.ReadStored(id, next, missing.lastIndex()));
    }

    @Override
    public void answered(Packet packet) {
        if (packet instanceof Packet.Refused refused && refused.requestId() == connection.requestId()) {
            end(List.of());
        } else if (packet instanceof Packet.Stored stored && stored.requestId() == connection.requestId()) {
            take(stored.entries());
        }
    }

    private void take(List<LogEntry> more) {
        entries.addAll(more);
        bytes += Entries.bytesOf(more);
        boolean isAll = missing.firstIndex() + entries.size() > missing.lastIndex();
        if (more.isEmpty() || bytes > maxBytes) {
            end(List.of());
        } else if (isAll) {
            end(entries);
        } else {
            requestNext();
        }
    }

    private void end(List<LogEntry> fetched) {
        connection.end();
        then.accept(new Answer(true, fetched));
    }

    @Override
    public void lost() {
        then.accept(new Answer(false, List.of()));
    }

    void close() {
        connection.end();
    }
}
