package dev.pando.runtime.repair;

import dev.pando.core.RaftCore;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/**
 * Serves repair requests from other members: stored entries, committed or not, for a member with a corrupt log, and
 * term information for a member whose stored term and vote are corrupt or missing. Runs on the node's event loop; disk
 * reads run on the reader loop.
 */
public final class RepairRequestHandler {
    private final NodeContext node;
    private final CorruptionListener corruption;
    private final NodeResources resources;

    public RepairRequestHandler(NodeContext node, NodeResources resources, CorruptionListener corruption) {
        this.node = node;
        this.corruption = corruption;
        this.resources = resources;
    }

    public void read(Connection connection, Packet.ReadStored read) {
        RaftCore core = node.core();
        if (read.fromIndex() <= core.baseIndex() || read.fromIndex() > core.lastIndex()) {
            respond(connection, read, List.of()); // compacted or never stored: the last index shows which
        } else {
            resources.loops().reader.execute(() -> {
                List<LogEntry> entries = readEntries(read);
                node.loop().execute(() -> respondIfUnchanged(connection, read, entries));
            });
        }
    }

    /** Responds to a term query. See {@link SafeTermFinder}. */
    public void term(Connection connection, Packet.TermQuery query) {
        RaftCore core = node.core();
        node.respond(
                connection,
                new Packet.TermReply(
                        query.requestId(),
                        core.term(),
                        node.isLeader(),
                        core.lastIndex(),
                        core.commitIndex(),
                        core.committedConfiguration().index(),
                        core.possibleVoters(),
                        core.acquaintances()));
        if (node.isLeader()) {
            node.propose(Proposal.noop()); // the requester is waiting for a commit that is made without it
        }
    }

    private List<LogEntry> readEntries(Packet.ReadStored read) {
        try {
            return resources.store().read(read.fromIndex(), read.toIndex(), Packet.ReadStored.MAX_BYTES);
        } catch (IOException e) {
            corruption.found(e, CorruptionListener.NO_RETRY);
            return List.of();
        }
    }

    /** Sends the entries, unless some were truncated or compacted while they were being read. */
    private void respondIfUnchanged(Connection connection, Packet.ReadStored read, List<LogEntry> entries) {
        RaftCore core = node.core();
        boolean isUnchanged = !entries.isEmpty()
                && read.fromIndex() > core.baseIndex()
                && entries.get(entries.size() - 1).index() <= core.lastIndex()
                && entries.stream().allMatch(entry -> core.termAt(entry.index()) == entry.term());
        if (isUnchanged) {
            respond(connection, read, entries);
        } else {
            node.respond(connection, notStored(read));
        }
    }

    private void respond(Connection connection, Packet.ReadStored read, List<LogEntry> entries) {
        RaftCore core = node.core();
        boolean hasTermBefore = !entries.isEmpty() || read.fromIndex() == core.lastIndex() + 1;
        long termBefore = hasTermBefore ? core.termAt(read.fromIndex() - 1) : 0;
        long leadsInTerm = node.isLeader() ? core.term() : 0;
        node.respond(
                connection, new Packet.Stored(read.requestId(), termBefore, entries, core.lastIndex(), leadsInTerm));
    }

    /** Returns the rejection for entries that cannot be served. */
    public static Packet notStored(Packet.ReadStored read) {
        return Rejections.response(
                read.requestId(),
                Packet.Refusal.Code.INVALID,
                "Entry " + read.fromIndex() + " is not stored on this member or cannot be read.");
    }
}
