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

/** Asks another member for some entries as they stand in its log. Owned by the node's loop. */
final class EntryFetcher implements RepairConnection.Handler {
    private final LiveRepair.Missing missing;
    private final long mostBytes;
    private final Consumer<Answer> then;
    private final RepairConnection link;
    private final List<LogEntry> entries = new ArrayList<>();
    private long bytes;

    /**
     * What came of it.
     *
     * @param isThere whether the other member has answered
     * @param entries all that were asked for; none if it does not have them
     */
    record Answer(boolean isThere, List<LogEntry> entries) {}

    /** @param mostBytes more are not taken */
    EntryFetcher(
            NodeContext node,
            PeerDialer dialer,
            Server server,
            LiveRepair.Missing missing,
            long mostBytes,
            Consumer<Answer> then) {
        this.missing = missing;
        this.mostBytes = mostBytes;
        this.then = then;
        this.link = new RepairConnection(node, dialer, server, this);
    }

    @Override
    public void opened() {
        askOn();
    }

    private void askOn() {
        long next = missing.firstIndex() + entries.size();
        link.ask(id -> new Packet.ReadStored(id, next, missing.lastIndex()));
    }

    @Override
    public void answered(Packet packet) {
        if (packet instanceof Packet.Refused refused && refused.requestId() == link.requestId()) {
            end(List.of());
        } else if (packet instanceof Packet.Stored stored && stored.requestId() == link.requestId()) {
            take(stored.entries());
        }
    }

    private void take(List<LogEntry> more) {
        entries.addAll(more);
        bytes += Entries.bytesOf(more);
        boolean isAll = missing.firstIndex() + entries.size() > missing.lastIndex();
        if (more.isEmpty() || bytes > mostBytes) {
            end(List.of());
        } else if (isAll) {
            end(entries);
        } else {
            askOn();
        }
    }

    private void end(List<LogEntry> given) {
        link.end();
        then.accept(new Answer(true, given));
    }

    @Override
    public void lost() {
        then.accept(new Answer(false, List.of()));
    }

    void close() {
        link.end();
    }
}
