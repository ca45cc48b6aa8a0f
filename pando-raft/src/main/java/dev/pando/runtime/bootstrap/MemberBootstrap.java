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
 * Starts a member: binds its address, opens its data directory, decides whether to bootstrap a cluster, join or resume,
 * and wires up its components. If a step fails, all resources are released.
 */
public final class MemberBootstrap {
    /** Ticks per election timeout. The heartbeat interval is a tenth of the election timeout. */
    private static final int ELECTION_TICKS = 20;

    private final Environment environment;
    private final RaftOptions options;
    private final MemberLogger log = new MemberLogger(NodeResources.GROUP);

    /** What a member does if it has no existing data. */
    public enum Intent {
        /** Bootstraps a new cluster. */
        START,
        /** Joins an existing cluster. */
        JOIN,
        /** Fails: existing data is required. */
        RESUME
    }

    /**
     * A member that has started but may not be ready yet.
     *
     * @param member the member, which can be closed as usual
     * @param ready completes when the member has become a voter or has resumed, depending on the intent
     */
    public record Started(LocalMember member, CompletableFuture<Void> ready) {}

    public MemberBootstrap(Environment environment, RaftOptions options) {
        this.environment = environment;
        this.options = options;
    }

    /**
     * Starts a member without waiting for it to be ready.
     *
     * @param listen the address to bind, as {@code host:port}
     * @param via the addresses of members to join through
     */
    public Started up(Intent intent, String listen, List<String> via) {
        return up(intent, listen, via, null);
    }

    /**
     * Starts the first member of a new cluster from a backup, without waiting for it to be ready.
     *
     * @param backup the backup to restore; the data directory must be empty
     */
    public Started restored(String listen, BackupReader.Source backup) {
        return up(Intent.RESUME, listen, List.of(), backup);
    }

    /**
     * Starts repairing a member's log from the other members' copies. Use it after a start failed because of
     * corruption; see {@link #isRepairable}.
     *
     * @param listen as for {@link #up}
     * @param via addresses of other members, in addition to those recorded in the log
     * @throws InvalidDataException if other members can't repair the corruption, or no other member is known
     */
    public StartupRepair repair(String listen, List<String> via) {
        EventLoop loop =
                environment.loop("pando-repair", failure -> log.say(Level.ERROR, failure, "The log repair failed."));
        try {
            Path path = options.dataDir() != null
                    ? options.dataDir()
                    : Path.of(
                            "pando-data",
                            Integer.toString(ListenAddresses.parse(listen).port()));
            DataDirectory directory = DataDirectory.openExisting(environment.disk(), path, logOptions(loop));
            try {
                return repair(directory, listen, via, loop);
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

    private StartupRepair repair(DataDirectory directory, String listen, List<String> via, EventLoop loop)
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
                    + " is corrupt, and this member knows of no other member to repair it from. If there"
                    + " are other members, join through one of them with this data directory; the member"
                    + " keeps its identity.");
        }
        long incarnation = environment.random();
        StartupRepairAcceptor acceptor = new StartupRepairAcceptor(loop, identity, incarnation, highestLevel());
        Transport.Listening listening =
                environment.transport().listen(ListenAddresses.toBind(listen, options), acceptor);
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
                acceptor,
                listening);
    }

    /** Whether a start failed because the log is corrupt, in which case {@link #repair} may help. */
    public static boolean isRepairable(RaftException refusal) {
        return refusal.getCause() instanceof CorruptLogException;
    }

    private Started up(Intent intent, String listen, List<String> via, BackupReader.@Nullable Source backup) {
        long incarnation = environment.random();
        ConnectionAcceptor acceptor = new ConnectionAcceptor(incarnation, highestLevel());
        Transport.Listening listening = bind(listen, acceptor);
        try {
            return up(intent, listen, via, backup, acceptor, incarnation, listening);
        } catch (RuntimeException e) {
            listening.close();
            environment.close();
            throw e;
        }
    }

    private Transport.Listening bind(String listen, ConnectionAcceptor acceptor) {
        try {
            String address = ListenAddresses.toBind(listen, options);
            return environment.transport().listen(address, acceptor);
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
            ConnectionAcceptor acceptor,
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
                    directory.save(identity); // saved last, so that an unusable log leaves the directory unchanged
                }
                return assemble(identity, via, directory, store, acceptor, incarnation, listening, loops, intent);
            } catch (IOException | RuntimeException e) {
                DataDirectories.close(directory, log);
                throw e;
            }
        } catch (IOException e) {
            if (e instanceof CorruptLogException corrupt) {
                log.warn(
                        "{} The member can't start until the missing data is fetched from other members.",
                        corrupt.damage());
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

    /** Returns the member's identity: a new one, already synced, or the stored one updated with the current options. */
    private Identity identify(DataDirectory directory, Intent intent, String advertised, List<String> via)
            throws IOException {
        Identity found = directory.identity().orElse(null);
        if (found == null) {
            return createIdentity(directory, intent, advertised, via);
        }
        if (found.state() == Identity.State.REMOVED) {
            throw new InvalidDataException("Member " + found.member()
                    + " was removed from its cluster, or left it; its data in " + directory.path()
                    + " can't be used again. Join as a new member with an empty data directory.");
        }
        if (found.state() == Identity.State.RESTORING) {
            throw new InvalidDataException("Restoring a backup into " + directory.path()
                    + " did not finish. Empty the directory, and restore the backup again.");
        }
        if (found.state() == Identity.State.LACKING) {
            throw new InvalidDataException("The data of member " + found.member() + " in " + directory.path()
                    + " lacks entries that it had acknowledged: it was restored from an earlier copy, or"
                    + " its disk lost them. Replace this member by joining as a new member with an empty"
                    + " data directory.");
        }
        boolean joinsAgain = found.state() == Identity.State.JOINING && intent == Intent.JOIN;
        return found.withAdvertised(advertised)
                .withAdmission(joinsAgain ? admission(via, found.admission()) : found.admission());
    }

    private Identity createIdentity(DataDirectory directory, Intent intent, String advertised, List<String> via)
            throws IOException {
        MemberId id = new MemberId(environment.random(), environment.random());
        Identity identity =
                switch (intent) {
                    case RESUME ->
                        throw new InvalidDataException("There is no member in " + directory.path()
                                + ": nothing to resume. Check that the right disk is mounted. Use start to"
                                + " create a new cluster, or join to enter an existing one.");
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

    /** Keeps the options of the earlier join attempt unless the current options override them. */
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
            ConnectionAcceptor acceptor,
            long incarnation,
            Transport.Listening listening,
            MemberLoops loops,
            Intent intent) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Void> voting = new CompletableFuture<>();
        EntryDispatcher dispatcher =
                new EntryDispatcher(loops.delivery, store, loops::unreadable, loops::userCodeBroke);
        IdentityStore identityStore =
                new IdentityStore(loops.node, loops.writer, directory, identity, log, loops::diskFailed);
        MemberShutdown shutdown =
                new MemberShutdown(environment, loops, listening, directory, store, dispatcher, log, closed);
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
                        identityStore,
                        options.machines(),
                        options.compaction(),
                        options.snapshotBytesPerSecond(),
                        options.isEphemeral() ? 0 : options.scrubBytesPerSecond(),
                        loops.delivery,
                        voting,
                        shutdown,
                        this::backoff),
                dispatcher);
        loops.attach(node::fail, node.repairCoordinator()::found, log);
        LocalLog localLog = new LocalLog(
                node,
                dispatcher,
                store,
                options.maxEntryBytes(),
                options.maxPendingBytes(),
                options.appendTimeout().toMillis());
        LocalSync sync =
                new LocalSync(node, loops.delivery, options.appendTimeout().toMillis());
        shutdown.attach(localLog, sync, node.machines(), voting);
        boolean empty = store.lastIndex() == 0;
        boolean joining = isJoining(identity, store);
        CompletableFuture<Void> participating = new CompletableFuture<>();
        Runnable begin = () -> {
            if (node.isStopped()) {
                return;
            }
            acceptor.attach(node);
            node.start();
            if (identity.state() == Identity.State.FOUNDING && empty) {
                node.bootstrapCluster();
            } else if (joining) {
                node.lifecycle().join(identity.admission());
            }
            participating.complete(null);
        };
        boolean resumed =
                (identity.state() == Identity.State.ESTABLISHED && !joining) || (joining && intent == Intent.RESUME);
        if (resumed) {
            CompletableFuture<?> unused = voting.whenComplete((done, refusal) -> {
                if (refusal != null) {
                    participating.completeExceptionally(refusal);
                    loops.node.execute(() -> node.fail(refusal)); // no caller is waiting to see this failure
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
        CompletableFuture<Void> ready = resumed ? participating : voting;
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
     * Whether the member must still request to join. It keeps requesting until it appears as a voter in any
     * configuration in its log, or as a read replica in a committed one, because the entry that admitted it may have
     * been overwritten. A member that got that far never rejoins automatically after it is removed.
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

    /** Returns the member's address in its latest configuration if it has since moved; otherwise null. */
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

    /** The highest protocol level that the member supports, capped by the {@code maxProtocolLevel} option. */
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
