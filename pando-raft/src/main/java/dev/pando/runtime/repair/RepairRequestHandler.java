package dev.pando.runtime.repair;

import dev.pando.core.RaftCore;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/**
 * Gives members whose logs are damaged what this one has stored, committed or not; and to one that has lost its vote what it takes to vote again. Owned by the node's
 * loop; the reader's reads.
 */
public final class RepairRequestHandler {
    private final NodeContext node;
    private final CorruptionListener corruption;
    private final NodeResources parts;

    public RepairRequestHandler(NodeContext node, NodeResources parts, CorruptionListener corruption) {
        this.node = node;
        this.corruption = corruption;
        this.parts = parts;
    }

    public void read(Connection connection, Packet.ReadStored read) {
        RaftCore core = node.core();
        if (read.fromIndex() <= core.baseIndex() || read.fromIndex() > core.lastIndex()) {
            answer(connection, read, List.of()); // dropped, or never there: its last index says which
        } else {
            parts.readerLoop().execute(() -> {
                List<LogEntry> entries = stored(read);
                node.loop().execute(() -> answerIfStillThere(connection, read, entries));
            });
        }
    }

    /** See {@link SafeTermFinder}. */
    public void term(Connection connection, Packet.TermQuery query) {
        RaftCore core = node.core();
        node.answer(
                connection,
                new Packet.TermReply(
                        query.requestId(),
                        core.term(),
                        node.leads(),
                        core.lastIndex(),
                        core.commitIndex(),
                        core.committedConfiguration().index(),
                        core.possibleVoters(),
                        core.acquaintances()));
        if (node.leads()) {
            node.propose(Proposal.noop()); // whoever asks waits for a commit that it has no part in
        }
    }

    private List<LogEntry> stored(Packet.ReadStored read) {
        try {
            return parts.store().read(read.fromIndex(), read.toIndex(), Packet.ReadStored.MAX_BYTES);
        } catch (IOException e) {
            corruption.found(e, CorruptionListener.NO_RETRY);
            return List.of();
        }
    }

    /** Some may have been cut or dropped meanwhile. */
    private void answerIfStillThere(Connection connection, Packet.ReadStored read, List<LogEntry> entries) {
        RaftCore core = node.core();
        boolean isStillThere = !entries.isEmpty()
                && read.fromIndex() > core.baseIndex()
                && entries.get(entries.size() - 1).index() <= core.lastIndex()
                && entries.stream().allMatch(entry -> core.termAt(entry.index()) == entry.term());
        if (isStillThere) {
            answer(connection, read, entries);
        } else {
            refuse(connection, read);
        }
    }

    private void answer(Connection connection, Packet.ReadStored read, List<LogEntry> entries) {
        RaftCore core = node.core();
        boolean hasBefore = !entries.isEmpty() || read.fromIndex() == core.lastIndex() + 1;
        long termBefore = hasBefore ? core.termAt(read.fromIndex() - 1) : 0;
        long leadsInTerm = node.leads() ? core.term() : 0;
        node.answer(
                connection, new Packet.Stored(read.requestId(), termBefore, entries, core.lastIndex(), leadsInTerm));
    }

    private void refuse(Connection connection, Packet.ReadStored read) {
        node.answer(connection, notStored(read));
    }

    /** What is said where it can't be given. */
    public static Packet notStored(Packet.ReadStored read) {
        return new Packet.Refused(
                read.requestId(),
                new Packet.Refusal(
                        Packet.Refusal.Code.INVALID,
                        null,
                        "Entry " + read.fromIndex() + " is not stored here, or can't be read."));
    }
}
