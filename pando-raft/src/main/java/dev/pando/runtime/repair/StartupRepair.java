package dev.pando.runtime.repair;

import dev.pando.InvalidDataException;
import dev.pando.RemovedException;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.DataDirectories;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.LogRepair;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Puts a member's log together again before the member runs: asks others of its cluster, one after the other, for what is damaged here, and
 * gives those that do the same what they may lack. Until it is whole the member takes no part: it neither votes nor acknowledges, so that
 * nothing can rely on what is not there. Where term and vote are lost all others say last of all in which term they are.
 *
 * <p>Owned by its loop.
 */
public final class StartupRepair {
    private static final int MOST_REFUSALS = 20;

    /** What was gathered is copied twice on its way into a file. */
    private static final int HEAP_SHARE = 4;

    /** So much one file of a log can have. */
    private static final long MAX_GATHERED_BYTES = 1 << 30;

    private final Environment environment;
    private final EventLoop loop;
    private final MemberLogger log;
    private final DataDirectory directory;
    private final Identity identity;
    private final LogRepair repair;

    /** Who may be asked. Those are added whom others' configurations name: whoever is asked may not lead, and the leader may be needed. */
    private final List<String> addresses;

    private final Hello hello;
    private final long patienceNanos;
    private final long mostGathered;
    private final Transport.Listening listening;
    private final CompletableFuture<Void> whole = new CompletableFuture<>();

    /** Whose turn it is to be asked. */
    private int turn;

    /** How many were asked in vain, one after the other. */
    private int inVain;

    /** How many said, since anything was of use, that they have dropped what is missing: a snapshot has taken its place. */
    private int dropped;

    /** What others have from this entry on does not fit into memory, nor has anybody whom that was asked since a snapshot that stands for it. 0 if nothing is too much. */
    private long tooMuchFrom;

    /** Of the repair, when somebody last helped. */
    private long progress;

    private @Nullable Helper helper;

    /** For a term, where this member has lost its own. */
    private @Nullable PeerTermFetcher inquiry;

    /** Who has to be heard yet, for people: read by any thread. */
    private volatile String awaited = "";

    /** How often somebody has brought it on: read by any thread. */
    private final AtomicLong steps = new AtomicLong();

    /** Of what is asked for at the moment the most that has come, with any attempt. */
    private long furthest;

    private boolean closed;

    /** @param hello what the others are told: it comes from who is no member for now, and is to be one again */
    public StartupRepair(
            Environment environment,
            EventLoop loop,
            MemberLogger log,
            DataDirectory directory,
            Identity identity,
            LogRepair repair,
            List<String> addresses,
            Hello hello,
            long patienceNanos,
            StartupRepairAcceptor giving,
            Transport.Listening listening) {
        this.environment = environment;
        this.loop = loop;
        this.log = log;
        this.directory = directory;
        this.identity = identity;
        this.repair = repair;
        this.addresses = new ArrayList<>(addresses);
        this.hello = hello;
        this.patienceNanos = patienceNanos;
        this.mostGathered = mostGathered(environment);
        this.listening = listening;
        loop.execute(() -> {
            giving.attach(repair);
            proceed();
        });
    }

    /** So many bytes of entries may be gathered to be put back at once. */
    static long mostGathered(Environment environment) {
        return Math.min(MAX_GATHERED_BYTES, environment.heapBytes() / HEAP_SHARE);
    }

    /** Completes when the log is whole, and everything released: the member can be started. Fails if nobody can help. */
    public CompletableFuture<Void> whole() {
        return whole;
    }

    /** Who has to say in which term it is, and has not yet; empty if nobody has to. Called by any thread. */
    public String awaited() {
        return awaited;
    }

    /** Grows as long as others bring something that was not here before. Called by any thread. */
    public long steps() {
        return steps.get();
    }

    private void has(long bytes) {
        if (bytes > furthest) {
            furthest = bytes;
            steps.incrementAndGet();
        }
    }

    /** Ends it; what was put back stays. Called by any thread. */
    public void close() {
        loop.execute(() -> end(new InvalidDataException("The log was not put together again: it was interrupted.")));
    }

    private void end(@Nullable Throwable cause) {
        if (closed) {
            return;
        }
        closed = true;
        if (helper != null) {
            helper.end();
        }
        if (inquiry != null) {
            inquiry.end();
        }
        listening.close();
        environment.close();
        closeRepair();
        DataDirectories.close(directory, log);
        loop.close();
        if (cause == null) {
            whole.complete(null);
        } else {
            whole.completeExceptionally(cause);
        }
    }

    private void closeRepair() {
        try {
            repair.close();
        } catch (IOException e) {
            log.info("What was received of a snapshot could not be closed: {}", e.toString());
        }
    }

    /** While it was away: a snapshot stands for committed entries, and by these it belongs to the cluster no more (D6). */
    private void wasRemoved() throws IOException {
        directory.save(identity.withState(Identity.State.REMOVED));
        end(new RemovedException("Member " + identity.member() + " was removed from its cluster. Its data can't be used"
                + " again: join as a new member, with a data directory of its own."));
    }

    /** There is no room for what others have in the place of what is damaged. */
    private void isTooMuch(long fromIndex) {
        end(new InvalidDataException(
                ("The log in %s is damaged, and what others have in its place, from entry %d on, is"
                                + " more than the %d KiB that this process can put back at once. Start it with a larger heap, up"
                                + " to 4 GiB (-Xmx); or remove member %s from its cluster, and join as a new one, with a data"
                                + " directory of its own.")
                        .formatted(directory.path(), fromIndex, mostGathered >> 10, identity.member())));
    }

    /** Nobody will help this member before its options are others, or its version. */
    private boolean endIfRefused(ConnectionHandler.CloseReason reason) {
        boolean isFinal = reason.refusal() == Verdict.Code.OPTIONS || reason.refusal() == Verdict.Code.LEVEL;
        if (isFinal) {
            end(new InvalidDataException("The log in " + directory.path()
                    + " is damaged, and others have what is missing, but refuse this member: " + reason.detail()));
        }
        return isFinal;
    }

    /** Something could not be written. */
    private void failed(IOException cause) {
        end(new InvalidDataException(String.valueOf(cause.getMessage()), cause));
    }

    /** Asks for what is to be got next. */
    private void proceed() {
        if (closed) {
            return;
        }
        try {
            LogRepair.Missing missing = repair.next();
            boolean isVoteLost = repair.term() == LogRepair.UNKNOWN;
            if (missing == null && isVoteLost) {
                findTerm();
            } else if (missing == null) {
                log.info(
                        "The log of member {} is whole again.",
                        identity.member().brief());
                end(null);
            } else if (missing.isForLeader() && isVoteLost) {
                end(new InvalidDataException("In " + directory.path() + " term and vote are lost, and so is the log's"
                        + " end: nobody can say what member " + identity.member() + " had acknowledged. Join as a new"
                        + " member, with an empty directory, in the place of this one."));
            } else {
                ask(missing);
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    private void findTerm() throws IOException {
        if (helper != null) {
            helper.end();
            helper = null;
        }
        SafeTermFinder poll = new SafeTermFinder(identity.member(), repair.configurations());
        PeerTermFetcher begun = new PeerTermFetcher(loop, new Asker(poll), patienceNanos, poll, addresses);
        inquiry = begun;
        begun.ask();
    }

    /** Has members asked for their term. */
    private final class Asker implements PeerTermFetcher.Owner {
        private final SafeTermFinder poll;

        Asker(SafeTermFinder poll) {
            this.poll = poll;
        }

        @Override
        public Connection connect(String address, ConnectionHandler handler) {
            return environment.transport().connect(address, hello, PeerConnections.on(loop, handler));
        }

        @Override
        public void awaits(List<Server> servers) {
            awaited = servers.stream()
                    .map(server -> server.id().brief() + " at " + server.address())
                    .collect(Collectors.joining(", "));
        }

        @Override
        public void completed() {
            try {
                repair.restoreVote(poll.term(), identity.member());
                proceed();
            } catch (IOException e) {
                failed(e);
            }
        }

        @Override
        public void lost(ConnectionHandler.CloseReason reason) {
            endIfRefused(reason);
        }
    }

    private void ask(LogRepair.Missing missing) {
        if (inVain >= addresses.size() && tooMuchFrom > 0) {
            isTooMuch(tooMuchFrom);
            return;
        }
        if (inVain >= addresses.size()) {
            inVain = 0;
            loop.schedule(patienceNanos / 4, this::proceed);
            return;
        }
        Helper asked = helper;
        if (asked == null) {
            asked = new Helper(addresses.get(turn));
            helper = asked;
        }
        asked.ask(missing);
    }

    private void learnAddresses(LogEntry configuration) {
        try {
            learnAddresses(Configuration.decode(configuration.payload()).servers());
        } catch (IllegalArgumentException e) {
            log.say(Level.DEBUG, e, "{} can't be read here.", configuration);
        }
    }

    private void learnAddresses(Collection<Server> servers) {
        for (Server server : servers) {
            if (!server.id().equals(identity.member()) && !addresses.contains(server.address())) {
                addresses.add(server.address());
            }
        }
    }

    private void given(boolean isOfUse) {
        if (repair.progress() > progress) {
            progress = repair.progress();
            furthest = 0;
            steps.incrementAndGet();
            inVain = 0;
            dropped = 0;
            tooMuchFrom = 0;
        }
        if (!isOfUse) {
            inVain++;
            turn = (turn + 1) % addresses.size();
            if (helper != null) {
                helper.end();
                helper = null;
            }
        }
        proceed();
    }

    /** Another member that is asked. */
    private final class Helper implements ConnectionHandler {
        private final Connection connection;
        private LogRepair.@Nullable Missing missing;

        /** What has come, from the first that was asked for. */
        private final List<LogEntry> entries = new ArrayList<>();

        /** Of these, but for those that are not damaged here. */
        private long bytes;

        /** Of all of them. */
        private long gathered;

        /** How often the next ones were refused, one time after the other. */
        private int refusals;

        private long fromIndex;
        private long toIndex;
        private long termBefore;

        /**
         * It leads, and does not have what is missing. So that was not committed, and what it has takes its place, as far as this log went: see
         * {@link LogRepair#replace}.
         */
        private boolean isReplacing;

        /** Its snapshot, where nobody has the entries any more. */
        private @Nullable StartupSnapshotFetcher snapshot;

        private long requestId;
        private boolean isOpen;
        private boolean isOver;
        private EventLoop.@Nullable Timer patience;

        Helper(String address) {
            connection = environment.transport().connect(address, hello, PeerConnections.on(loop, this));
        }

        void ask(LogRepair.Missing wanted) {
            missing = wanted;
            isReplacing = wanted.isForLeader();
            ask(wanted.firstIndex(), wanted.lastIndex());
        }

        private void ask(long from, long to) {
            entries.clear();
            bytes = 0;
            gathered = 0;
            refusals = 0;
            fromIndex = from;
            toIndex = to;
            askOn();
        }

        private void askOn() {
            send(new Packet.ReadStored(requestId + 1, fromIndex + entries.size(), toIndex));
        }

        /** @param request has the next id */
        private void send(Packet request) {
            waitOn();
            if (isOpen) {
                requestId++;
                connection.send(NodeResources.GROUP, request);
            }
        }

        private void waitOn() {
            if (patience != null) {
                patience.cancel();
            }
            patience = loop.schedule(patienceNanos, this::fail);
        }

        void end() {
            isOver = true;
            if (patience != null) {
                patience.cancel();
            }
            if (snapshot != null) {
                snapshot.close();
            }
            connection.close();
        }

        private void fail() {
            if (!isOver) {
                given(false);
            }
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            isOpen = true;
            if (!isOver) {
                askOn();
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (isOver) {
                return;
            }
            if (packet instanceof Packet.Stored stored && stored.requestId() == requestId) {
                take(stored);
            } else if (packet instanceof Packet.TermReply known && known.requestId() == requestId) {
                learnAddresses(known.servers());
                fail();
            } else if (packet instanceof Packet.Refused refused && refused.requestId() == requestId) {
                refused();
            } else if (snapshot != null) {
                copy(snapshot, packet);
            }
        }

        /** What it has just appended can't be read yet. */
        private void refused() {
            refusals++;
            if (entries.isEmpty() || refusals > MOST_REFUSALS) {
                fail();
            } else {
                loop.schedule(patienceNanos / MOST_REFUSALS, () -> {
                    if (!isOver) {
                        askOn();
                    }
                });
            }
        }

        private void take(Packet.Stored stored) {
            boolean isSameLog = entries.isEmpty()
                    || stored.entries().isEmpty()
                    || stored.termBefore() == entries.get(entries.size() - 1).term();
            if (!isSameLog) {
                fail(); // it has cut what it gave before
                return;
            }
            if (entries.isEmpty()) {
                termBefore = stored.termBefore();
                toIndex = isReplacing ? Math.min(stored.lastIndex(), missing().endIndex()) : toIndex;
            }
            for (LogEntry entry : stored.entries()) {
                if (entry.kind() == EntryKind.CONFIG) {
                    learnAddresses(entry);
                }
                entries.add(entry);
                bytes += entry.index() < missing().lostFrom() ? 0 : entry.length();
                gathered += entry.length();
            }
            has(gathered);
            boolean mayReplace = stored.leadsInTerm() >= repair.term();
            if (gathered > mostGathered) {
                takeMuch(mayReplace);
                return;
            }
            long next = fromIndex + entries.size();
            boolean endsBefore = isReplacing && stored.lastIndex() < next - 1;
            boolean isComplete =
                    next > toIndex || (isReplacing && bytes >= missing().mostBytes());
            if (isReplacing && !mayReplace) {
                send(new Packet.TermQuery(requestId + 1)); // it may know where the leader is
            } else if (isComplete && !endsBefore) {
                put(mayReplace, stored.lastIndex());
            } else if (!stored.entries().isEmpty()) {
                askOn();
            } else if (stored.lastIndex() >= next) {
                isDropped();
            } else if (mayReplace) {
                replace(stored.lastIndex());
            } else {
                fail();
            }
        }

        /** More than fits into memory at once. */
        private void takeMuch(boolean mayReplace) {
            if (isReplacing && !mayReplace) {
                fail();
            } else if (!isReplacing) {
                tooMuchFrom = fromIndex;
                askForSnapshot(toIndex);
            } else if (entries.size() == 1 || !missing().mayComeInParts()) {
                isTooMuch(fromIndex);
            } else {
                try {
                    given(repair.replaceInPart(fromIndex, termBefore, entries));
                } catch (IOException e) {
                    failed(e);
                }
            }
        }

        /** Others may still have it. Where nobody has, snapshots have taken its place, and so one does here. */
        private void isDropped() {
            dropped++;
            if (dropped <= addresses.size()) {
                fail();
            } else if (repair.isGone(fromIndex)) {
                dropped = 0;
                given(true);
            } else {
                askForSnapshot(fromIndex);
            }
        }

        /** That stands for all up to an entry at least. */
        private void askForSnapshot(long index) {
            entries.clear();
            snapshot = new StartupSnapshotFetcher(repair, log);
            send(new Packet.SnapshotQuery(requestId + 1, index));
        }

        private void copy(StartupSnapshotFetcher copy, Packet packet) {
            try {
                if (packet instanceof Packet.SnapshotOffer offered
                        && offered.point().removed().contains(identity.member())) {
                    wasRemoved();
                } else if (!copy.take(packet)) {
                    fail();
                } else if (copy.isComplete()) {
                    copy.install();
                    snapshot = null;
                    given(true);
                } else {
                    has(copy.received());
                    Packet next = copy.next(requestId + 1);
                    if (next == null) {
                        waitOn();
                    } else {
                        send(next);
                    }
                }
            } catch (CorruptLogException e) {
                log.info("A snapshot came damaged: {}", e.getMessage());
                fail();
            } catch (IOException e) {
                failed(e);
            }
        }

        private void put(boolean mayReplace, long lastIndex) {
            try {
                boolean isOfUse =
                        isReplacing ? repair.replace(fromIndex, termBefore, entries) : repair.put(termBefore, entries);
                if (isOfUse || isReplacing || !mayReplace) {
                    given(isOfUse);
                } else {
                    replace(lastIndex);
                }
            } catch (IOException e) {
                failed(e);
            }
        }

        private void replace(long lastIndex) {
            isReplacing = true;
            ask(Math.min(lastIndex + 1, missing().firstIndex()), lastIndex);
        }

        private LogRepair.Missing missing() {
            return Objects.requireNonNull(missing);
        }

        @Override
        public void closed(Connection old, CloseReason reason) {
            if (isOver || !endIfRefused(reason)) {
                fail();
            }
        }
    }
}
