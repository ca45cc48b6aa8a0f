package dev.pando.runtime.bootstrap;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.InvalidDataException;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.archive.ArchiveStart;
import dev.pando.backup.BackupReader;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.PeerList;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.AccessLifecycle;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.env.PolicyRecord;
import dev.pando.runtime.env.PolicyRequirement;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.node.ConnectionAcceptor;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.peer.Redial;
import dev.pando.runtime.repair.StartupRepair;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.runtime.statemachine.offline.IndexAdvance;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a member: binds its address, opens its data directory, builds its node, and bootstraps a cluster, joins or
 * resumes. This class orders those steps, and releases all resources if one fails. {@link StartupData} works on the
 * directory, and {@link NodeStarter} starts the node. Runs on the caller's thread, and is used for one start.
 */
public final class MemberBootstrap {
    private final Environment environment;

    /** The application's own instance, for {@link LocalMember#options}. */
    private final RaftOptions declared;

    private final NodeOptions options;
    private final NodeConfig config;
    private final MemberLogger log;
    private final StartupData data;

    /** Releases what has been acquired so far, the latest first. */
    private final Deque<Runnable> cleanup = new ArrayDeque<>();

    /** What a member does if it has no existing data. */
    public enum Intent {
        /** Bootstraps a new cluster. */
        START,
        /** Bootstraps a new cluster together with the members that will join from the given addresses. Is ready once they can. */
        START_TOGETHER,
        /** Joins an existing cluster. */
        JOIN,
        /** Fails: existing data is required. */
        RESUME
    }

    /**
     * A member that has started but may not be ready yet.
     *
     * @param member the member, which can be closed as usual
     * @param ready completes when the member has become a voter or read replica, or has resumed, depending on the
     *     intent
     * @param machinesCreated completes when the state machines' factories have returned
     * @param checkFiles stops the member if its files have been deleted, moved or replaced since the first check. Needed
     *     only if the environment does not watch the data directory. Does not block
     */
    public record Started(
            LocalMember member,
            CompletableFuture<Void> ready,
            CompletableFuture<Void> machinesCreated,
            Runnable checkFiles) {}

    public MemberBootstrap(Environment environment, RaftOptions declared) {
        this.environment = environment;
        this.log = MemberLogger.of(NodeConfig.GROUP, environment);
        this.declared = declared;
        this.options = toNodeOptions(declared);
        this.config = NodeConfig.from(options, environment);
        this.data = new StartupData(environment, config, log);
        cleanup.push(environment::close);
    }

    /**
     * Starts a member without waiting for it to be ready.
     *
     * @param listen the address to bind, as {@code host:port}
     * @param via the addresses of members to join through
     */
    public Started start(Intent intent, String listen, List<String> via) {
        return releasingOnFailure(() -> start(intent, listen, via, null, 0));
    }

    /**
     * Starts the first member of a new cluster from a backup, without waiting for it to be ready.
     *
     * @param backup the backup to restore; the data directory must be empty
     * @param advanceBy the least number of indexes to skip after the backup's last one
     */
    public Started restore(String listen, BackupReader.Source backup, long advanceBy) {
        return releasingOnFailure(() -> start(Intent.RESUME, listen, List.of(), backup, advanceBy));
    }

    /**
     * Starts repairing a member's log from the other members' copies. Use it after a start failed because of
     * corruption; see {@link #isRepairable}.
     *
     * @param listen as for {@link #start}
     * @param via addresses of other members, in addition to those recorded in the log
     * @throws InvalidDataException if other members can't repair the corruption, or no other member is known
     */
    public StartupRepair repair(String listen, List<String> via) {
        return releasingOnFailure(() -> {
            EventLoop loop = environment.loop(LoopKind.DISK, "pando-repair", environment::failStart);
            cleanup.push(loop::close);
            AccessLifecycle.refreshDuringStart(loop, options, environment);
            Path path = dataDir(() -> ListenAddresses.parse(listen).port());
            DataDirectory directory = data.open(path, Intent.RESUME, loop);
            cleanup.push(() -> Cleanup.closeDirectory(directory, log));
            return StartupRepairFactory.create(environment, config, log, loop, directory, listen, via);
        });
    }

    /**
     * Finds out how a member with {@link RaftOptions#peers} must start, without waiting. The member's port and data
     * directory stay in use until {@link #release} is called.
     *
     * @param file the file from which the member would bootstrap, if any
     * @param otherData another peer's data directory that this process may have been meant to use. It then only joins
     * @return completes with {@link Intent#RESUME} at once if the member has data; otherwise see {@link PeerDiscovery}
     */
    public CompletableFuture<Discovered> discover(String listen, @Nullable InitialFile file, @Nullable Path otherData) {
        return discover(listen, file, ArchiveStart.NONE, otherData);
    }

    /** Like {@link #discover(String, InitialFile, Path)}, for a member that has read its archive. */
    CompletableFuture<Discovered> discover(
            String listen, @Nullable InitialFile file, ArchiveStart archive, @Nullable Path otherData) {
        return releasingOnFailure(() -> {
            CompletableFuture<Discovered> decision = new CompletableFuture<>();
            EventLoop loop = environment.loop(LoopKind.DISK, "pando-discovery", decision::completeExceptionally);
            cleanup.push(loop::close);
            AccessLifecycle.refreshDuringStart(loop, options, environment);
            String address = ListenAddresses.toAdvertise(
                    listen, ListenAddresses.parse(listen).port(), options);
            PeerDiscovery discovery = new PeerDiscovery(
                    loop,
                    environment,
                    environment.transport(),
                    config,
                    log,
                    file,
                    archive,
                    new PeerOverlap(options.peers(), address),
                    address,
                    otherData,
                    environment.access(options)::status,
                    decision);
            Transport.Listening listening = bind(listen, discovery.acceptor());
            cleanup.push(listening::close);
            DataDirectory directory = data.open(dataDir(listening::port), Intent.JOIN, loop);
            cleanup.push(() -> Cleanup.closeDirectory(directory, log));
            if (directory.identity().isPresent()) {
                if (file != null) {
                    file.checkStored(directory.identity().get(), directory.path());
                }
                decision.complete(new Discovered(Intent.RESUME, PeerList.others(options.peers(), address)));
            } else {
                loop.execute(discovery::start);
                FailoverRehearsal.schedule(
                        options, environment.rehearsalThreads(), loop, decision::isCompletedExceptionally);
            }
            return decision;
        });
    }

    /**
     * Listens for as long as a running cluster needs to dial a member that it has lost. Use it before bootstrapping in
     * an empty directory. Does not block, and writes nothing. The port stays in use until {@link #release} is called.
     *
     * @return completes once no cluster has dialled in that time; otherwise see {@link AddressWatch}
     */
    public CompletableFuture<Void> watchAddress(String listen) {
        return releasingOnFailure(() -> {
            CompletableFuture<Void> unclaimed = new CompletableFuture<>();
            EventLoop loop = environment.loop(LoopKind.DISK, "pando-discovery", unclaimed::completeExceptionally);
            cleanup.push(loop::close);
            AccessLifecycle.refreshDuringStart(loop, options, environment);
            int port = ListenAddresses.parse(listen).port();
            String address = ListenAddresses.toAdvertise(listen, port, options);
            Transport.Listening listening = bind(listen, new AddressWatch(address, dataDir(() -> port), unclaimed));
            cleanup.push(listening::close);
            long waitNanos = Redial.listenNanos(options.electionTimeoutMs(), environment.isLoopback(address));
            loop.schedule(waitNanos, () -> unclaimed.complete(null));
            FailoverRehearsal.schedule(
                    options, environment.rehearsalThreads(), loop, unclaimed::isCompletedExceptionally);
            return unclaimed;
        });
    }

    /** Releases everything that has been acquired, even if the thread is interrupted. */
    void release() {
        cleanup.forEach(step -> Cleanup.attempt(() -> Interrupts.runUninterruptibly(step::run), log));
    }

    /** Whether a start failed because the log is corrupt, in which case {@link #repair} may help. */
    public static boolean isRepairable(RaftException failure) {
        return failure.getCause() instanceof CorruptLogException;
    }

    private interface Steps<T> {
        T run() throws IOException;
    }

    private <T> T releasingOnFailure(Steps<T> steps) {
        try {
            return steps.run();
        } catch (IOException e) {
            release();
            throw new InvalidDataException(Failures.messageOf(e), e);
        } catch (Throwable e) {
            release();
            throw e;
        }
    }

    private Started start(
            Intent intent, String listen, List<String> via, BackupReader.@Nullable Source backup, long advanceBy)
            throws IOException {
        if (intent == Intent.START || backup != null) {
            WitnessChecks.checkBootstrap(options);
        }
        if (environment.groupName() != null) {
            MemberArchive.rejectOnHost(options);
        }
        AccessControl access = environment.access(options);
        long incarnation = environment.random();
        ConnectionAcceptor acceptor = new ConnectionAcceptor(incarnation, config.highestLevel(), access);
        Transport.Listening listening = bind(listen, acceptor);
        cleanup.push(listening::close);
        String advertised = ListenAddresses.toAdvertise(listen, listening.port(), options);
        Path path = dataDir(listening::port);
        MemberLoops loops = new MemberLoops(environment, "pando-" + listening.port(), options);
        cleanup.push(loops::close);
        PolicyRecord policy = new PolicyRecord(environment.disk(), path, access, log);
        if (access.isEnabled() && environment.groupName() == null) {
            AccessLifecycle.refreshOn(loops.newAccessLoop(environment, "pando-" + listening.port()), access, policy);
        }
        try {
            if (backup != null) {
                data.restoreInto(path, advertised, backup, advanceBy, loops, policy);
                if (environment.groupName() == null) { // a host warns once for all groups
                    PolicyRequirement.warnOfOpenRestore(access.status(), options, log);
                }
            }
            DataDirectory directory = data.open(path, intent, loops.preallocator);
            cleanup.push(() -> Cleanup.closeDirectory(directory, log));
            policy.check(options);
            if (backup != null) {
                save(policy); // the restored data stays, even if this start fails
            }
            Identity resolved =
                    new IdentityResolver(environment, options, log).identify(directory, intent, advertised, via);
            Identity identity = EarlierOptions.record(resolved, config, environment.groupName() != null);
            log.setMember(identity.member());
            LogStore store = directory.openGroup(NodeConfig.GROUP, found -> {
                if (environment.rollbackCheck().rejectsOnlyVoter(found.recoveredLog(), identity.member())) {
                    throw environment.rollbackCheck().failure();
                }
                if (found.lastIndex() > 0) {
                    WitnessChecks.checkStoredRole(options, directory.identity().orElseThrow(), path);
                }
                data.checkMachines(found, path, backup != null);
            });
            if (!options.machines().isEmpty() && IndexAdvance.isDue(identity, store.recoveredLog())) {
                data.skipLostIndexes(store, directory.path(), environment.wallClockMs(loops.preallocator));
                store = directory.reopenGroup(NodeConfig.GROUP);
            }
            log.setTerm(store.recoveredHardState().term());
            if (!identity.equals(directory.identity().orElseThrow())) {
                directory.save(identity); // saved last, so that an unusable log leaves the directory unchanged
            }
            save(policy);
            if (environment.watchesDataDirectory()) {
                directory.checkInPlace(); // records which files are in use
            }
            IdentityStore identityStore = new IdentityStore(loops, directory, identity, log);
            NodeResources resources = new NodeResources(
                    config,
                    environment,
                    loops,
                    store,
                    path,
                    environment.diskBudget(path, loops.node),
                    identityStore,
                    log,
                    access,
                    incarnation,
                    via,
                    new CompletableFuture<>());
            RaftNode node = new RaftNode(resources);
            CompletableFuture<Void> closed = loops.snapshotsGuard.newFuture();
            LocalMember member = new LocalMember(node, resources, declared, closed);
            node.onStop(new MemberShutdown(resources, node, member, listening, directory, closed));
            loops.attach(identity.member(), node::fail, node.components().repairCoordinator::found, log);
            if (environment.groupName() != null
                    && options.machines().stream()
                            .anyMatch(machine -> CommandValidator.callsApplication(machine.type()))) {
                loops.isolateCodecs();
            }
            DirectoryWatchdog watchdog = new DirectoryWatchdog(node, loops, directory, resources.diskBudget());
            if (environment.watchesDataDirectory()) {
                watchdog.schedule();
            }
            CompletableFuture<Void> ready = new NodeStarter(node, resources, acceptor, member).start(identity, intent);
            StateMachineRunner machines = node.components().machines;
            BooleanSupplier isLoading = () -> machines != null && (machines.isRestoring() || machines.isReplaying());
            ready.thenRun(() -> FailoverRehearsal.schedule(
                    options, environment.rehearsalThreads(), loops.reader, closed::isDone, isLoading));
            CompletableFuture<Void> created = machines == null ? ready : machines.created();
            return new Started(member, ready, created, watchdog::checkOnce);
        } catch (CorruptLogException e) {
            log.warn("{} The member can't start until it has fetched the missing data from other members.", e.damage());
            throw e;
        }
    }

    private void save(PolicyRecord policy) {
        if (environment.groupName() == null) {
            policy.save();
        } else {
            policy.leaveToHost();
        }
    }

    private Transport.Listening bind(String listen, Transport.Acceptor acceptor) {
        try {
            return environment.transport().listen(ListenAddresses.toBind(listen, options), acceptor);
        } catch (IOException e) {
            throw new StartException(Failures.messageOf(e), e);
        }
    }

    private Path dataDir(IntSupplier port) {
        Path path = options.dataDir();
        return path != null ? path : defaultDataDir(port.getAsInt());
    }

    public static Path defaultDataDir(int port) {
        return Path.of("pando-data", Integer.toString(port));
    }
}
