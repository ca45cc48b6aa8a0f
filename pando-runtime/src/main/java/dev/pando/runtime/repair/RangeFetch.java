package dev.pando.runtime.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.snapshot.SnapshotReceiver;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogRepair;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Fetches missing ranges of the log from one peer during {@link StartupRepair}, one range at a time, and writes them to
 * the local log. Runs on the repair's event loop, and so does its disk I/O.
 */
final class RangeFetch implements RepairConnection.Handler {
    private static final int MAX_REJECTIONS = 20;

    private final Context context;
    private final LogRepair repair;
    private final Listener listener;
    private final RepairConnection connection;

    /** The entries received so far, starting at {@link #fromIndex}. */
    private final List<LogEntry> entries = new ArrayList<>();

    private LogRepair.Missing missing;
    private State state = State.FETCH_RANGE;
    private long fromIndex;
    private long toIndex;

    /** The term of the entry before {@link #fromIndex} in the peer's log. */
    private long termBefore;

    /** The size of all received entries. */
    private long bufferedBytes;

    /** The size of the received entries, excluding those that are intact locally. */
    private long replacementBytes;

    /** The number of rejections while fetching the current range. */
    private int rejections;

    /** Null unless the state is {@link State#FETCH_SNAPSHOT} and the peer has offered a snapshot. */
    private @Nullable SnapshotReceiver receiver;

    private enum State {
        /** Fetches the original entries, which any member may have. */
        FETCH_RANGE,

        /**
         * Fetches the leader's entries to replace this log's suffix, up to where this log ended. The original entries
         * cannot be identified, or the leader lacks them, so they were never committed. See {@link LogRepair#replace}.
         */
        REPLACE_SUFFIX,

        /** Fetches the peer's snapshot, because all members have compacted the entries or they exceed the buffer. */
        FETCH_SNAPSHOT
    }

    /**
     * What all fetches of one repair share.
     *
     * @param maxBufferedBytes the maximum size of the entries buffered for one write
     */
    record Context(
            EventLoop loop,
            MemberLogger log,
            MemberId self,
            LogRepair repair,
            RepairPeerSelector peers,
            long timeoutNanos,
            long maxBufferedBytes) {}

    /** Receives a fetch's progress and outcome. */
    interface Listener {
        /** Reports the total bytes received for the current range or snapshot. */
        void received(long bytes);

        /** The attempt has ended. If it was not useful, another peer must be tried. */
        void finished(boolean isUseful);

        /** See {@link RepairConnection.Handler#lost}. */
        void connectionLost(@Nullable CloseReason reason);

        /** A range does not fit into memory. The repair can continue only if a snapshot may replace the range. */
        void oversized(long fromIndex, boolean maySnapshotReplace);

        /** The peer's snapshot shows that this member was removed from the cluster. */
        void removed() throws IOException;

        /** Local I/O has failed. */
        void failed(IOException cause);
    }

    /** Connects to the selector's current peer, and then fetches the range. */
    RangeFetch(Context context, RepairConnection.Factory connections, LogRepair.Missing missing, Listener listener) {
        this.context = context;
        this.repair = context.repair();
        this.listener = listener;
        this.missing = missing;
        this.connection = connections.open(context.peers().current(), this);
    }

    @Override
    public void opened(Verdict.Welcome welcome) {
        fetch(missing);
    }

    /** Fetches a range over the open connection. */
    void fetch(LogRepair.Missing range) {
        missing = range;
        start(range.isForLeader() ? State.REPLACE_SUFFIX : State.FETCH_RANGE, range.firstIndex(), range.lastIndex());
    }

    private void start(State next, long from, long to) {
        state = next;
        fromIndex = from;
        toIndex = to;
        entries.clear();
        bufferedBytes = 0;
        replacementBytes = 0;
        rejections = 0;
        requestEntries();
    }

    private void requestEntries() {
        connection.send(id -> new Packet.ReadStored(id, fromIndex + entries.size(), toIndex));
    }

    @Override
    public void received(Packet packet) {
        try {
            if (state == State.FETCH_SNAPSHOT) {
                onSnapshotPacket(packet);
            } else if (packet instanceof Packet.Stored stored && stored.requestId() == connection.requestId()) {
                onEntries(stored);
            } else if (packet instanceof Packet.TermReply reply && reply.requestId() == connection.requestId()) {
                context.peers().addAll(reply.servers());
                listener.finished(false);
            } else if (packet instanceof Packet.Refused refused && refused.requestId() == connection.requestId()) {
                onRejected();
            }
        } catch (IOException e) {
            listener.failed(e);
        }
    }

    /** Retries after a rejection, because the peer may not yet be able to read entries that it has just appended. */
    private void onRejected() {
        rejections++;
        if (entries.isEmpty() || rejections > MAX_REJECTIONS) {
            listener.finished(false);
        } else {
            context.loop().schedule(context.timeoutNanos() / MAX_REJECTIONS, this::requestEntries);
        }
    }

    private void onEntries(Packet.Stored stored) throws IOException {
        boolean isSameLog = entries.isEmpty()
                || stored.entries().isEmpty()
                || stored.termBefore() == entries.get(entries.size() - 1).term();
        if (!isSameLog) {
            listener.finished(false); // the peer has truncated entries that it sent earlier
            return;
        }
        if (entries.isEmpty()) {
            termBefore = stored.termBefore();
            if (state == State.REPLACE_SUFFIX) {
                toIndex = Math.min(stored.lastIndex(), missing.endIndex());
            }
        }
        stored.entries().forEach(this::buffer);
        listener.received(bufferedBytes);
        boolean mayReplace = stored.leadsInTerm() >= repair.term();
        if (state == State.REPLACE_SUFFIX) {
            continueSuffix(stored, mayReplace);
        } else {
            continueRange(stored, mayReplace);
        }
    }

    private void buffer(LogEntry entry) {
        if (entry.kind() == EntryKind.CONFIG) {
            try {
                context.peers().addAll(Configuration.decode(entry.payload()).servers());
            } catch (IllegalArgumentException e) {
                context.log().log(Level.DEBUG, e, "Could not decode the configuration in {}.", entry);
            }
        }
        entries.add(entry);
        bufferedBytes += entry.length();
        replacementBytes += entry.index() < missing.lostFrom() ? 0 : entry.length();
    }

    /** @param mayReplace whether the peer is a leader in this member's term or a later one */
    private void continueRange(Packet.Stored stored, boolean mayReplace) throws IOException {
        if (bufferedBytes > context.maxBufferedBytes()) {
            listener.oversized(fromIndex, true);
            requestSnapshot(toIndex);
        } else if (fromIndex + entries.size() <= toIndex) {
            onIncomplete(stored, mayReplace);
        } else if (repair.put(termBefore, entries)) {
            listener.finished(true);
        } else {
            onLogsDiffer(stored, mayReplace);
        }
    }

    private void continueSuffix(Packet.Stored stored, boolean mayReplace) throws IOException {
        long next = fromIndex + entries.size();
        boolean isOversized = bufferedBytes > context.maxBufferedBytes();
        boolean isComplete = next > toIndex || replacementBytes >= missing.mostBytes();
        if (!mayReplace && isOversized) {
            listener.finished(false);
        } else if (!mayReplace) {
            connection.send(Packet.TermQuery::new); // the peer may know the leader's address
        } else if (isOversized && (entries.size() == 1 || !missing.mayComeInParts())) {
            listener.oversized(fromIndex, false);
        } else if (isOversized) {
            listener.finished(repair.replaceInPart(fromIndex, termBefore, entries));
        } else if (isComplete && stored.lastIndex() >= next - 1) {
            listener.finished(repair.replace(fromIndex, termBefore, entries));
        } else {
            onIncomplete(stored, mayReplace);
        }
    }

    private void onIncomplete(Packet.Stored stored, boolean mayReplace) {
        if (!stored.entries().isEmpty()) {
            requestEntries();
        } else if (stored.lastIndex() >= fromIndex + entries.size()) {
            onCompacted();
        } else {
            onLogsDiffer(stored, mayReplace);
        }
    }

    /** Handles a peer whose log ends before the missing entries, or has others in their place. */
    private void onLogsDiffer(Packet.Stored stored, boolean mayReplace) {
        if (mayReplace) {
            start(State.REPLACE_SUFFIX, Math.min(stored.lastIndex() + 1, missing.firstIndex()), stored.lastIndex());
        } else {
            listener.finished(false);
        }
    }

    /**
     * Handles entries that the peer has compacted. Another member may still have them. If none does, a snapshot
     * replaces them here too.
     */
    private void onCompacted() {
        boolean isCompactedEverywhere = context.peers().recordCompacted();
        if (!isCompactedEverywhere) {
            listener.finished(false);
        } else if (repair.isGone(fromIndex)) {
            context.peers().resetCompacted();
            listener.finished(true);
        } else {
            requestSnapshot(fromIndex);
        }
    }

    private void requestSnapshot(long minIndex) {
        state = State.FETCH_SNAPSHOT;
        entries.clear();
        connection.send(id -> new Packet.SnapshotQuery(id, minIndex));
    }

    private void onSnapshotPacket(Packet packet) throws IOException {
        try {
            if (packet instanceof Packet.SnapshotOffer offer
                    && offer.point().removed().contains(context.self())) {
                listener.removed();
            } else if (packet instanceof Packet.SnapshotOffer offer && receiver == null) {
                receiver = new SnapshotReceiver(offer, SnapshotReceiver.ONE_REQUEST);
                receiver.resumeAt(receiver.open(repair::receive));
                continueSnapshot(receiver);
            } else if (packet instanceof Packet.SnapshotPiece chunk && receiver != null && receiver.accept(chunk)) {
                receiver.write(chunk);
                continueSnapshot(receiver);
            } else {
                listener.finished(false);
            }
        } catch (CorruptLogException e) {
            context.log().info("Received a corrupt snapshot: {}", e.getMessage());
            listener.finished(false);
        }
    }

    private void continueSnapshot(SnapshotReceiver download) throws IOException {
        SnapshotReceiver.Range range = download.hasAllChunks() ? download.nextRange() : null;
        if (range != null) {
            download.continueWith(range);
        }
        if (!download.hasAllChunks()) {
            listener.received(download.receivedBytes());
            connection.restartTimeout();
            download.requestChunks(connection::send);
            return;
        }
        SnapshotPoint point = Objects.requireNonNull(download.complete()); // a failed write would have ended the fetch
        repair.install(point);
        context.log()
                .info(
                        "Installed a snapshot up to index {} in place of log entries that other members have compacted.",
                        point.index());
        receiver = null;
        listener.finished(true);
    }

    @Override
    public void lost(@Nullable CloseReason reason) {
        listener.connectionLost(reason);
    }

    void close() {
        if (receiver != null) {
            Cleanup.close(receiver::close, context.log(), "Could not close a partly received snapshot: {}");
        }
        connection.close();
    }
}
