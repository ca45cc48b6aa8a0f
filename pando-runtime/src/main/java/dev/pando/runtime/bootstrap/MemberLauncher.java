package dev.pando.runtime.bootstrap;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.Archive;
import dev.pando.HostOptions;
import dev.pando.InterruptedOperationException;
import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.access.AuditLog;
import dev.pando.access.DenyListTransport;
import dev.pando.archive.ArchiveStart;
import dev.pando.backup.BackupReader;
import dev.pando.backup.InitialData;
import dev.pando.internal.FailureCause;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.call.StartWatch;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.AccessLifecycle;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.InMemoryDisk;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.PooledEnvironment;
import dev.pando.runtime.env.SystemEnvironment;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.repair.StartupRepair;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.storage.Disk;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.transport.Address;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts members with real threads, disk and network, and waits until they are ready. If a member's log is corrupt, it
 * is first repaired from other members. An instance serves one start, on the caller's thread.
 */
public final class MemberLauncher implements AutoCloseable {
    /** The shortest wait for a cancelled repair to stop. The wait is bounded because the disk may be stalled. */
    private static final long REPAIR_STOP_TIMEOUT_MS = 10_000;

    private static final String CONTINUE_JOIN =
            " Join again with the same data directory to continue from the current progress.";

    private final RaftOptions options;
    private final String listen;
    private final MemberLogger log = new MemberLogger(NodeConfig.GROUP);
    private final StartWatch watch = new StartWatch("member");
    private final MemberArchive archive;

    /** Null before the first phase of the start, and once a member owns it. */
    private @Nullable StartupTransport transport;

    /** Guards the transport in all phases, and is created with it. */
    private @Nullable AccessControl access;

    MemberLauncher(RaftOptions options, String listen) {
        this.options = options;
        this.listen = Objects.requireNonNull(listen, "listen");
        this.archive = new MemberArchive(toNodeOptions(options), log);
    }

    /** Implements {@link RaftOptions#start}, {@link RaftOptions#join} and {@link RaftOptions#resume}. */
    public static Member start(MemberBootstrap.Intent intent, RaftOptions options, String listen, List<String> via) {
        if (intent == MemberBootstrap.Intent.JOIN) {
            requireValidAddress(via);
        }
        try (MemberLauncher launcher = new MemberLauncher(options, listen)) {
            launcher.checkStoredData();
            if (intent == MemberBootstrap.Intent.START) {
                launcher.yieldToRunningCluster();
            }
            return launcher.start(intent, via, Timeouts.toMillis(options.joinTimeout()));
        }
    }

    /** Like {@link RaftOptions#start}, on a network that the caller has just created, where no cluster runs. */
    public static Member startOnNewNetwork(RaftOptions options, String listen) {
        try (MemberLauncher launcher = new MemberLauncher(options, listen)) {
            launcher.checkStoredData();
            return launcher.start(MemberBootstrap.Intent.START, List.of(), Timeouts.toMillis(options.joinTimeout()));
        }
    }

    /** Fails if the member would bootstrap at an address that a running cluster lists. None lists a port of 0. */
    private void yieldToRunningCluster() {
        WitnessChecks.checkBootstrap(toNodeOptions(options));
        if (ListenAddresses.parse(listen).port() != 0 && !holdsMember()) {
            awaitPhase(bootstrap -> bootstrap.watchAddress(listen));
        }
    }

    private Path dataDirectory() {
        Path stated = options.dataDir();
        return stated != null
                ? stated
                : MemberBootstrap.defaultDataDir(ListenAddresses.parse(listen).port());
    }

    /** Compares the member's data, if it has any, with the point that it should restore. */
    void checkStoredData() {
        if (!archive.isSet() || !holdsMember()) {
            return;
        }
        Optional<Identity> identity;
        try {
            identity = DataDirectory.identityIn(disk(options), dataDirectory());
        } catch (IOException e) {
            return; // opening the directory will report the cause
        }
        identity.ifPresent(stored -> archive.checkStored(stored, dataDirectory()));
    }

    /** Returns what the archive means for this member if it has no data. */
    ArchiveStart surveyArchive(@Nullable InitialData file) {
        return archive.isSet() && !holdsMember() ? archive.survey(file) : ArchiveStart.NONE;
    }

    private boolean holdsMember() {
        try {
            return DataDirectory.holdsMember(disk(options), dataDirectory());
        } catch (IOException e) {
            return false; // the directory is missing, or opening it will report the cause
        }
    }

    /** Runs a phase that precedes the member, and waits for its result without a timeout. */
    <T> T awaitPhase(Function<MemberBootstrap, CompletableFuture<T>> begin) {
        Interrupts.check("the member was started");
        MemberBootstrap bootstrap = nextPhase();
        CompletableFuture<T> result;
        try {
            result = begin.apply(bootstrap);
        } catch (RaftException e) {
            throw Thread.currentThread().isInterrupted() ? interrupted(e) : e;
        }
        try {
            return Futures.await(
                    watch.guard(result),
                    Long.MAX_VALUE,
                    () -> new StartException("The peers did not respond."),
                    MemberLauncher::interrupted);
        } finally {
            result.cancel(false);
            bootstrap.release();
        }
    }

    Member start(MemberBootstrap.Intent intent, List<String> via, long timeoutMs) {
        ArchiveStart archived = intent == MemberBootstrap.Intent.START ? surveyArchive(null) : ArchiveStart.NONE;
        archived.requireBootstrap();
        Archive.Point point = archived.point();
        if (point != null) {
            return archive.restore(point, dataDirectory(), backup -> restore(backup, 0));
        }
        Function<MemberBootstrap, MemberBootstrap.Started> begin = startup -> startup.start(intent, listen, via);
        try {
            return launch(intent, timeoutMs, begin);
        } catch (InvalidDataException e) {
            if (!MemberBootstrap.isRepairable(e)) {
                throw e;
            }
            repairLog(via, e);
            return launch(intent, timeoutMs, begin);
        }
    }

    /** Fails at once, instead of after the join timeout, if no address can ever be dialled. */
    public static void requireValidAddress(List<String> via) {
        String problem = "Joining a cluster requires the address of at least one member.";
        for (String address : via) {
            try {
                Address unused = Address.parse(address);
                return;
            } catch (IllegalArgumentException e) {
                problem = String.valueOf(e.getMessage());
            }
        }
        throw new JoinException(problem);
    }

    /** Starts the first member of a new cluster from a backup. */
    public static Member restore(RaftOptions options, String listen, Path backup, long advanceBy) {
        Advance.check(advanceBy);
        try (MemberLauncher launcher = new MemberLauncher(options, listen)) {
            launcher.yieldToRunningCluster();
            return launcher.restore(new InitialBackup(backup, advanceBy));
        }
    }

    Member restore(InitialData file) {
        surveyArchive(file).requireBootstrap();
        return restore(BackupReader.Source.of(file.backup()), file.advanceBy());
    }

    private Member restore(BackupReader.Source backup, long advanceBy) {
        return launch(
                MemberBootstrap.Intent.START,
                Timeouts.toMillis(options.joinTimeout()),
                startup -> startup.restore(listen, backup, advanceBy));
    }

    /** Repairs the member's log from the other members' copies, and waits until the repair is complete. */
    private void repairLog(List<String> via, InvalidDataException corruption) {
        StartupRepair repair;
        try {
            repair = nextPhase().repair(listen, via);
        } catch (RaftException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw interrupted(e);
            }
            throw LaunchFailures.repairNotStarted(corruption, e);
        }
        long timeoutMs = Timeouts.toMillis(options.joinTimeout());
        try {
            long steps;
            do {
                steps = repair.steps();
            } while (!endsWithin(timeoutMs, repair) && repair.steps() > steps);
            Futures.await(
                    repair.completion(),
                    0,
                    () -> LaunchFailures.repairTimeout(corruption, repair, timeoutMs),
                    MemberLauncher::interrupted);
        } finally {
            repair.close();
            long stopMs =
                    Math.max(REPAIR_STOP_TIMEOUT_MS, LaunchFailures.abandonTimeoutMs(options.electionTimeoutMs()));
            endOf(repair, stopMs).join(); // even if interrupted: frees the port and directory
        }
    }

    private boolean endsWithin(long timeoutMs, StartupRepair repair) {
        return Futures.await(
                watch.guard(endOf(repair, timeoutMs)),
                Long.MAX_VALUE,
                () -> new InvalidDataException("The log repair is still running."),
                MemberLauncher::interrupted);
    }

    /** Completes with true when the repair ends, successfully or not, and with false on timeout. */
    private static CompletableFuture<Boolean> endOf(StartupRepair repair, long timeoutMs) {
        return repair.completion()
                .handle((done, failure) -> true)
                .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS);
    }

    static InterruptedOperationException interrupted(Exception cause) {
        return new InterruptedOperationException(
                "The thread was interrupted while the member was starting. The member is stopped, and its port and"
                        + " data directory are free. Repeat the call to continue; before repeating a restore, move"
                        + " the directory away.",
                cause);
    }

    /** Returns the bootstrap for the next phase of this start. All phases share one transport and port. */
    private MemberBootstrap nextPhase() {
        ThreadFactory threads = watch.watching(threads(options));
        if (transport == null) {
            access = AccessLifecycle.open(toNodeOptions(options), new AuditLog());
            transport = new StartupTransport(DenyListTransport.around(transport(options, listen, threads), access));
        }
        return new MemberBootstrap(
                new SystemEnvironment(threads, disk(options), transport, access, watch::report), options);
    }

    /** Leaves the port to the member, or frees it if none is running. */
    @Override
    public void close() {
        StartupTransport last = transport;
        transport = null;
        if (last != null) {
            Cleanup.closeTransport(() -> Interrupts.runUninterruptibly(last::unpin), log);
        }
    }

    /** Returns the environment of a host, with real thread pools, disk and network. */
    public static Environment pooledEnvironment(
            RaftOptions options, HostOptions hostOptions, String listen, StartWatch watch) {
        ThreadFactory threads = watch.watching(threads(options));
        String name = "pando-host-" + ListenAddresses.parse(listen).port();
        AccessControl access = AccessLifecycle.open(toNodeOptions(options), new AuditLog());
        Transport transport = DenyListTransport.around(transport(options, listen, threads), access);
        try {
            return new PooledEnvironment(name, threads, disk(options), transport, access, watch::report, hostOptions);
        } catch (Throwable e) {
            transport.close();
            throw e;
        }
    }

    public static ThreadFactory threads(RaftOptions options) {
        return options.threadFactory() != null
                ? options.threadFactory()
                : Thread.ofPlatform().daemon().factory();
    }

    private static Disk disk(RaftOptions options) {
        return options.isEphemeral() ? new InMemoryDisk() : options.disk();
    }

    private Member launch(
            MemberBootstrap.Intent intent, long timeoutMs, Function<MemberBootstrap, MemberBootstrap.Started> begin) {
        Interrupts.check("the member was started");
        MemberBootstrap.Started started;
        try {
            started = begin.apply(nextPhase());
        } catch (RaftException e) {
            // An interrupt closes the file channel in use, which says nothing about the data or the disk.
            throw Thread.currentThread().isInterrupted() ? interrupted(e) : e;
        }
        close();
        try {
            archive.startUploads(started.member(), threads(options));
            return awaitReady(intent, timeoutMs, started);
        } catch (RaftException e) {
            RaftException failure =
                    intent == MemberBootstrap.Intent.JOIN ? abandonJoin(e, started.member(), options) : e;
            closeAfter(failure, started.member());
            if (intent == MemberBootstrap.Intent.JOIN && wasDisplacedWithoutData(failure, started.member())) {
                return launch(intent, timeoutMs, begin);
            }
            throw failure;
        } catch (Throwable e) {
            closeAfter(e, started.member());
            throw e;
        }
    }

    /** Returns whether a recovery has replaced the cluster that an empty member had begun to join. */
    private static boolean wasDisplacedWithoutData(RaftException failure, LocalMember member) {
        return FailureCause.is(failure, FailureCause.Kind.DISPLACED)
                && member.status().lastIndex() == 0;
    }

    /** Keeps a member whose join has failed from remaining a voter. Returns the exception for the caller. */
    private static RaftException abandonJoin(RaftException failure, LocalMember member, RaftOptions options) {
        boolean hasLeft = member.abandonJoin()
                .completeOnTimeout(
                        false, LaunchFailures.abandonTimeoutMs(options.electionTimeoutMs()), TimeUnit.MILLISECONDS)
                .join(); // even if interrupted
        if (hasLeft) {
            String message = Failures.messageOf(failure) + " The member had just become a voter, and has left again.";
            return failure instanceof InterruptedOperationException
                    ? new InterruptedOperationException(message, new InterruptedException())
                    : new JoinException(message, failure);
        }
        boolean hasTimedOut = FailureCause.is(failure, FailureCause.Kind.JOIN_TIMEOUT);
        return hasTimedOut ? new JoinException(Failures.messageOf(failure) + CONTINUE_JOIN) : failure;
    }

    private static Transport transport(RaftOptions options, String listen, ThreadFactory threads) {
        if (listen.equals(NoNetwork.ADDRESS)) {
            return new NoNetwork();
        }
        String advertised = ListenAddresses.toAdvertise(listen, 0, toNodeOptions(options));
        Supplier<? extends Transport> custom = options.transport();
        if (custom != null) {
            return Objects.requireNonNull(custom.get(), "The transport factory returned null.");
        }
        TcpOptions tcp = TcpOptions.builder()
                .threadFactory(threads)
                .maxConnections(options.maxConnections())
                .maxEntryBytes(options.maxEntryBytes())
                .tls(options.tls())
                .ownHost(Address.parse(advertised).host())
                .build();
        try {
            return new TcpTransport(tcp);
        } catch (IllegalArgumentException e) { // a TLS file is invalid
            throw new StartException(Failures.messageOf(e), e);
        }
    }

    /** Stops the member and waits until its port and data directory are free, even if the thread was interrupted. */
    private static void closeAfter(Throwable failure, LocalMember member) {
        try {
            member.closeImmediately();
        } catch (RaftException notStopped) {
            failure.addSuppressed(notStopped);
        }
    }

    private Member awaitReady(MemberBootstrap.Intent intent, long timeoutMs, MemberBootstrap.Started started) {
        if (Thread.currentThread().isInterrupted()) { // even if the member is ready: a file channel may be closed
            throw interrupted(new InterruptedException());
        }
        CompletableFuture<?> ready = watch.guard(started.ready());
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long waitMs = timeoutMs;
        while (waitMs > 0 && !ready.isDone()) {
            Futures.awaitAtMost(ready, waitMs, MemberLauncher::interrupted);
            waitMs = TimeUnit.NANOSECONDS.toMillis(started.member().extensionNanos(timeoutNanos));
        }
        Futures.await(
                ready,
                /* timeoutMs= */ 0,
                () -> intent == MemberBootstrap.Intent.JOIN
                        ? new JoinException(
                                "The member was not admitted to the cluster within " + timeoutMs + " ms. "
                                        + started.member().lastJoinErrors(),
                                new FailureCause(FailureCause.Kind.JOIN_TIMEOUT, "The join timed out."))
                        : new StartException("The member could not bootstrap its cluster within " + timeoutMs + " ms."),
                MemberLauncher::interrupted);
        awaitFactories(started);
        return started.member();
    }

    /**
     * A member that resumes is ready before its state machines exist. Waits for their factories, so that the caller
     * learns of a failure. A factory that outlasts the timeout is only slow, and continues in the background.
     */
    private void awaitFactories(MemberBootstrap.Started started) {
        if (started.machinesCreated().isDone()) {
            return;
        }
        CompletableFuture<Void> created = started.machinesCreated().copy();
        CompletableFuture<?> unused = started.member().closed().whenComplete((done, failure) -> {
            if (failure == null || failure instanceof RaftException) {
                Futures.complete(created, null, failure);
            } else {
                watch.report(failure);
            }
        });
        Futures.awaitAtMost(
                watch.guard(created), Timeouts.toMillis(options.joinTimeout()), MemberLauncher::interrupted);
    }
}
