package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.backup.BackupReader;
import dev.pando.core.CoreOptions;
import dev.pando.core.StoredLog;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.DataDirectories;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.local.LocalLog;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.LocalSync;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.membership.DuplicateMemberCheck;
import dev.pando.runtime.node.ConnectionAcceptor;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.node.SessionProxy;
import dev.pando.runtime.repair.StartupRepair;
import dev.pando.runtime.repair.StartupRepairAcceptor;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LogRepair;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.transport.Backoff;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Brings a member up: binds its address, opens its data, decides whether it founds, joins or resumes, and puts its parts
 * together. What fails on the way releases everything.
 */
public final class MemberBootstrap {
    /** Ticks in an election timeout; a heartbeat comes every tenth of one. */
    private static final int ELECTION_TICKS = 20;

    private final Environment environment;
    private final RaftOptions options;
    private final MemberLogger log = new MemberLogger(NodeResources.GROUP);

    /** What a member that has no state does. */
    public enum Intent {
        /** Founds a cluster. */
        START,
        /** Joins one. */
        JOIN,
        /** Nothing: state is demanded. */
        RESUME
    }

    /**
     * A member on its way.
     *
     * @param member closes like any other
     * @param ready completes when the member does what it was started for: it is a voter, or resumed
     */
    public record Started(LocalMember member, CompletableFuture<Void> ready) {}

    public MemberBootstrap(Environment environment, RaftOptions options) {
        this.environment = environment;
        this.options = options;
    }

    /**
     * Brings a member up; doesn't wait for it to be ready.
     *
     * @param listen where to bind, {@code host:port}
     * @param via whom to ask when joining
     */
    public Started up(Intent intent, String listen, List<String> via) {
        return up(intent, listen, via, null);
    }

    /**
     * Brings up the first member of a new cluster, which has what is in a backup; doesn't wait for it to be ready.
     *
     * @param backup into an empty data directory
     */
    public Started restored(String listen, BackupReader.Source backup) {
        return up(Intent.RESUME, listen, List.of(), backup);
    }

    /**
     * Begins to put a member's log together again, from what others of its cluster have. For one that did not start because of it: see {@link
     * #isMendable}.
     *
     * @param listen as for {@link #up}
     * @param via where others may be, besides those that the log knows
     * @throws InvalidDataException if nobody can help with what is damaged, or nobody is known
     */
    public StartupRepair mend(String listen, List<String> via) {
        EventLoop loop =
                environment.loop("pando-repair", failure -> log.say(Level.ERROR, failure, "A log's repair broke."));
        try {
            Path path = options.dataDir() != null
                    ? options.dataDir()
                    : Path.of(
                            "pando-data",
                            Integer.toString(ListenAddresses.parse(listen).port()));
            DataDirectory directory = DataDirectory.openExisting(environment.disk(), path, logOptions(loop));
            try {
                return mend(directory, listen, via, loop);
            } catch (IOException | RuntimeException e) {
                DataDirectories.close(directory, log);
                throw e;
            }
        } catch (IOException e) {
            loop.close();
            environment.close();
            throw new InvalidDataException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
        } catch (RuntimeException e) {
            loop.close();
            environment.close();
            throw e;
        }
    }

    private StartupRepair mend(DataDirectory directory, String listen, List<String> via, EventLoop loop)
            throws IOException {
        Identity identity = directory.identity().orElseThrow();
        log.isOf(identity.member());
        LogRepair repair = directory.examineGroup(NodeResources.GROUP);
        Set<String> addresses = new LinkedHashSet<>(via);
        addresses.addAll(identity.admission().via());
        for (Server server : repair.acquaintances()) {
            if (!server.id().equals(identity.member())) {
                addresses.add(server.address());
            }
        }
        if (addresses.isEmpty() && repair.next() != null) {
            throw new InvalidDataException("The log in " + directory.path()
                    + " is damaged, and this member knows no other that could have what is missing. If there are others,"
                    + " join through one of them with this data directory: the member goes on as who it is.");
        }
        long incarnation = environment.random();
        StartupRepairAcceptor giving = new StartupRepairAcceptor(loop, identity, incarnation, highestLevel());
        Transport.Listening listening = environment.transport().listen(ListenAddresses.toBind(listen, options), giving);
        CoreOptions bounds = coreOptions();
        Hello hello = new Hello(
                ProtocolLevel.LOWEST,
                highestLevel(),
                identity.cluster(),
                null,
                null,
                options.maxEntryBytes(),
                bounds.electionTicks() * bounds.tickMs(),
                incarnation);
        return new StartupRepair(
                environment,
                loop,
                log,
                directory,
                identity,
                repair,
                List.copyOf(addresses),
                hello,
                options.electionTimeoutMs() * 1_000_000L,
                giving,
                listening);
    }

    /** Whether a member did not start because its log is damaged, so that {@link #mend} may help. */
    public static boolean isMendable(RaftException refusal) {
        return refusal.getCause() instanceof CorruptLogException;
    }

    private Started up(Intent intent, String listen, List<String> via, BackupReader.@Nullable Source backup) {
        long incarnation = environment.random();
        ConnectionAcceptor inbound = new ConnectionAcceptor(incarnation, highestLevel());
        Transport.Listening listening = bind(listen, inbound);
        try {
            return up(intent, listen, via, backup, inbound, incarnation, listening);
        } catch (RuntimeException e) {
            listening.close();
            environment.close();
            throw e;
        }
    }

    private Transport.Listening bind(String listen, ConnectionAcceptor inbound) {
        try {
            String address = ListenAddresses.toBind(listen, options);
            return environment.transport().listen(address, inbound);
        } catch (IOException e) {
            environment.close();
            throw new StartException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
        } catch (RuntimeException e) {
            environment.close();
            throw e;
        }
    }

    private Started up(
            Intent intent,
            String listen,
            List<String> via,
            BackupReader.@Nullable Source backup,
            ConnectionAcceptor inbound,
            long incarnation,
            Transport.Listening listening) {
        String advertised = ListenAddresses.toAdvertise(listen, listening.port(), options);
        Path path = options.dataDir() != null
                ? options.dataDir()
                : Path.of("pando-data", Integer.toString(listening.port()));
        MemberLoops loops = new MemberLoops(
                environment, "pando-" + listening.port(), !options.machines().isEmpty());
        try {
            if (backup != null) {
                restore(path, advertised, backup, loops);
            }
            DataDirectory directory = open(path, intent, loops);
            try {
                Identity identity = identify(directory, intent, advertised, via);
                log.isOf(identity.member());
                LogStore store = directory.openGroup(NodeResources.GROUP);
                log.isIn(store.recoveredHardState().term());
                if (!identity.equals(directory.identity().orElseThrow())) {
                    directory.save(identity); // only now: a log that can't be used leaves everything as it was
                }
                return assemble(identity, via, directory, store, inbound, incarnation, listening, loops, intent);
            } catch (IOException | RuntimeException e) {
                DataDirectories.close(directory, log);
                throw e;
            }
        } catch (IOException e) {
            if (e instanceof CorruptLogException corrupt) {
                log.warn("{} The member can't start before others have given what is missing.", corrupt.damage());
            }
            loops.close();
            throw new InvalidDataException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    private void restore(Path path, String advertised, BackupReader.Source backup, MemberLoops loops)
            throws IOException {
        try (DataDirectory directory = open(path, Intent.START, loops)) {
            MemberId member = new MemberId(environment.random(), environment.random());
            ClusterId cluster = new ClusterId(environment.random(), environment.random());
            new BackupRestorer(directory, backup, highestLevel()).run(member, cluster, advertised);
        }
    }

    private LogOptions logOptions(EventLoop background) {
        return new LogOptions(
                options.segmentBytes(),
                background,
                new SplittableRandom(environment.random()),
                highestLevel(),
                environment.unfilledFrom(),
                log);
    }

    private DataDirectory open(Path path, Intent intent, MemberLoops loops) throws IOException {
        LogOptions logOptions = logOptions(loops.filler);
        return intent == Intent.RESUME
                ? DataDirectory.openExisting(environment.disk(), path, logOptions)
                : DataDirectory.open(environment.disk(), path, logOptions);
    }

    /** Who the member is: made and synced now; or found on disk, with what is said of it now. */
    private Identity identify(DataDirectory directory, Intent intent, String advertised, List<String> via)
            throws IOException {
        Identity found = directory.identity().orElse(null);
        if (found == null) {
            return createIdentity(directory, intent, advertised, via);
        }
        if (found.state() == Identity.State.REMOVED) {
            throw new InvalidDataException("Member " + found.member() + " was removed from its cluster, or left it; its"
                    + " data in " + directory.path()
                    + " can't be used again. Join as a new member, with a data directory"
                    + " of its own.");
        }
        if (found.state() == Identity.State.RESTORING) {
            throw new InvalidDataException("A backup was being restored into " + directory.path()
                    + ", and not to its end. Empty the directory, and restore it again.");
        }
        if (found.state() == Identity.State.LACKING) {
            throw new InvalidDataException("The data of member " + found.member() + " in " + directory.path()
                    + " lacks entries that it had acknowledged: it was restored from an earlier copy, or its disk has"
                    + " lost them. Join as a new member, with an empty directory, in the place of this one.");
        }
        boolean joinsAnew = found.state() == Identity.State.JOINING && intent == Intent.JOIN;
        return found.withAdvertised(advertised)
                .withAdmission(joinsAnew ? admission(via, found.admission()) : found.admission());
    }

    private Identity createIdentity(DataDirectory directory, Intent intent, String advertised, List<String> via)
            throws IOException {
        MemberId id = new MemberId(environment.random(), environment.random());
        Identity identity =
                switch (intent) {
                    case RESUME ->
                        throw new InvalidDataException("There is no member in " + directory.path()
                                + ": nothing to resume. Is the right disk mounted? To found a cluster, start; to enter"
                                + " one, join.");
                    case START ->
                        new Identity(
                                id,
                                new ClusterId(environment.random(), environment.random()),
                                Identity.State.FOUNDING,
                                advertised,
                                Admission.NONE);
                    case JOIN ->
                        new Identity(
                                id,
                                ClusterId.UNKNOWN,
                                Identity.State.JOINING,
                                advertised,
                                admission(via, Admission.NONE));
                };
        directory.save(identity);
        return identity;
    }

    /** What was said when it began to join stays, unless something else is said now. */
    private Admission admission(List<String> via, Admission before) {
        MemberId replaced = options.replaces();
        return new Admission(
                via, options.isReadReplica() || before.isReplica(), replaced == null ? before.replaced() : replaced);
    }

    private Started assemble(
            Identity identity,
            List<String> via,
            DataDirectory directory,
            LogStore store,
            ConnectionAcceptor inbound,
            long incarnation,
            Transport.Listening listening,
            MemberLoops loops,
            Intent intent) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Void> voting = new CompletableFuture<>();
        EntryDispatcher delivery = new EntryDispatcher(loops.delivery, store, loops::unreadable, loops::userCodeBroke);
        IdentityStore keeper = new IdentityStore(loops.node, loops.writer, directory, identity, log, loops::diskFailed);
        MemberShutdown release =
                new MemberShutdown(environment, loops, listening, directory, store, delivery, log, closed);
        RaftNode node = new RaftNode(
                new NodeResources(
                        environment,
                        loops.node,
                        loops.writer,
                        loops.reader,
                        loops.snapshots,
                        loops.machines,
                        store,
                        log,
                        coreOptions(),
                        NodeResources.GROUP,
                        identity.member(),
                        incarnation,
                        identity.advertised(),
                        options.priority(),
                        removeSilentMs(),
                        highestLevel(),
                        via,
                        options.maxEntryBytes(),
                        options.joinTimeout().toMillis(),
                        keeper,
                        options.machines(),
                        options.compaction(),
                        options.snapshotBytesPerSecond(),
                        options.isEphemeral() ? 0 : options.scrubBytesPerSecond(),
                        loops.delivery,
                        voting,
                        release,
                        this::backoff),
                delivery);
        loops.attach(node::fail, node.upkeep()::found, log);
        LocalLog localLog = new LocalLog(
                node,
                delivery,
                store,
                options.maxEntryBytes(),
                options.maxPendingBytes(),
                options.appendTimeout().toMillis());
        LocalSync sync =
                new LocalSync(node, loops.delivery, options.appendTimeout().toMillis());
        release.members(localLog, sync, node.machines(), voting);
        boolean empty = store.lastIndex() == 0;
        boolean joining = isJoining(identity, store);
        CompletableFuture<Void> takesPart = new CompletableFuture<>();
        Runnable begin = () -> {
            if (node.isStopped()) {
                return;
            }
            inbound.attach(node);
            node.start();
            if (identity.state() == Identity.State.FOUNDING && empty) {
                node.found();
            } else if (joining) {
                node.tenure().join(identity.admission());
            }
            takesPart.complete(null);
        };
        boolean resumed =
                (identity.state() == Identity.State.ESTABLISHED && !joining) || (joining && intent == Intent.RESUME);
        if (resumed) {
            CompletableFuture<?> unused = voting.whenComplete((done, refusal) -> {
                if (refusal != null) {
                    takesPart.completeExceptionally(refusal);
                    loops.node.execute(() -> node.fail(refusal)); // nobody else would hear of it
                }
            });
        }
        String former = formerAddress(identity, store);
        loops.node.execute(
                former == null
                        ? begin
                        : () -> new DuplicateMemberCheck(
                                        loops.node,
                                        environment.transport(),
                                        identity,
                                        former,
                                        via,
                                        incarnation,
                                        node.electionTimeoutNanos())
                                .ask(begin, node::fail));
        CompletableFuture<Void> ready = resumed ? takesPart : voting;
        LocalMember member = new LocalMember(
                node,
                loops.delivery,
                new SessionProxy(
                        node,
                        loops.delivery,
                        environment::random,
                        options.appendTimeout().toMillis()),
                localLog,
                sync,
                options.isEphemeral(),
                options.joinTimeout().toMillis(),
                options.appendTimeout().toMillis(),
                closed);
        return new Started(member, ready);
    }

    /**
     * A joiner asks until it was a voter in some configuration that it knows, or a read replica in one that is committed: it
     * may have been let in by an entry that was replaced. Whoever was there once doesn't come back by itself after its
     * removal.
     */
    private static boolean isJoining(Identity identity, LogStore store) {
        StoredLog log = store.recoveredLog();
        boolean wasThere = log.configurations().stream()
                .anyMatch(c -> c.configuration().isVoter(identity.member())
                        || (c.configuration().isReplica(identity.member()) && c.index() <= log.commitIndex()));
        return identity.state() == Identity.State.JOINING
                || (identity.state() == Identity.State.ESTABLISHED
                        && !identity.admission().via().isEmpty()
                        && !wasThere);
    }

    /** Where the cluster knows a member that comes back elsewhere; null if it is where it was. */
    private static @Nullable String formerAddress(Identity identity, LogStore store) {
        List<StoredLog.ConfigurationAt> known = store.recoveredLog().configurations();
        if (known.isEmpty()) {
            return null;
        }
        return known.get(known.size() - 1)
                .configuration()
                .server(identity.member())
                .map(Server::address)
                .filter(address -> !address.equals(identity.advertised()))
                .orElse(null);
    }

    private long removeSilentMs() {
        Duration silence = options.removeSilentAfter();
        return silence == null ? 0 : Math.max(silence.toMillis(), 10L * options.electionTimeoutMs());
    }

    /** The highest protocol level that the member knows, or is held back to. */
    private int highestLevel() {
        int known = environment.highestLevel();
        return options.maxProtocolLevel() == 0 ? known : Math.min(known, options.maxProtocolLevel());
    }

    private Backoff backoff() {
        Duration longest = Duration.ofMillis(options.electionTimeoutMs());
        return new Backoff(longest.dividedBy(20), longest, new SplittableRandom(environment.random()));
    }

    private CoreOptions coreOptions() {
        CoreOptions bounds = environment.bounds();
        return new CoreOptions(
                Math.max(1, options.electionTimeoutMs() / ELECTION_TICKS),
                ELECTION_TICKS,
                ELECTION_TICKS / 10,
                bounds.maxAppendBytes(),
                bounds.maxInflightMessages(),
                bounds.maxInflightBytes(),
                bounds.maxUncommittedBytes(),
                bounds.cacheBytes(),
                bounds.preVote());
    }
}
