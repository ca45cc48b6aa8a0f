package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.backup.BackupReader;
import dev.pando.internal.Futures;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.InMemoryDisk;
import dev.pando.runtime.env.SystemEnvironment;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.repair.StartupRepair;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.UnknownFormatException;
import dev.pando.transport.Address;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Brings up members on the machine that this process runs on, and waits until they are what they were started for. */
public final class MemberLauncher {
    /** So long a repair that is given up may take to end: its disk may stand still. */
    private static final long MENDING_END_MS = 10_000;

    private MemberLauncher() {}

    /** As {@link RaftOptions#start}, {@link RaftOptions#join} and {@link RaftOptions#resume}. */
    public static Member up(MemberBootstrap.Intent intent, RaftOptions options, String listen, List<String> via) {
        if (intent == MemberBootstrap.Intent.JOIN && via.isEmpty()) {
            throw new JoinException("To join, the address of at least one member is needed.");
        }
        try {
            return up(intent, options, listen, startup -> startup.up(intent, listen, via));
        } catch (InvalidDataException e) {
            if (!MemberBootstrap.isMendable(e)) {
                throw e;
            }
            mend(options, listen, via, e);
            return up(intent, options, listen, startup -> startup.up(intent, listen, via));
        }
    }

    /** The first member of a new cluster that has what is in a backup. */
    public static Member restored(RaftOptions options, String listen, BackupReader.Source backup) {
        return up(MemberBootstrap.Intent.START, options, listen, startup -> startup.restored(listen, backup));
    }

    /** Waits until the member's log is as it was, with what others have of it. */
    private static void mend(RaftOptions options, String listen, List<String> via, InvalidDataException damage) {
        String what = damage.getCause() instanceof CorruptLogException corrupt ? corrupt.damage() : damage.getMessage();
        StartupRepair mending;
        try {
            mending = new MemberBootstrap(environment(options, listen), options).mend(listen, via);
        } catch (RaftException e) {
            boolean isTooNew = e.getCause() instanceof UnknownFormatException; // whoever wrote it can mend it
            RaftException first = isTooNew ? e : damage;
            first.addSuppressed(isTooNew ? damage : e);
            throw first;
        }
        long timeoutMs = options.joinTimeout().toMillis();
        try {
            long steps;
            do {
                steps = mending.steps();
            } while (!isOverWithin(timeoutMs, mending) && mending.steps() > steps);
            Futures.await(
                    mending.whole(),
                    0,
                    () -> new InvalidDataException(what + notMended(mending, timeoutMs)),
                    MemberLauncher::interrupted);
        } finally {
            mending.close();
            endOf(mending, MENDING_END_MS).join(); // so that its port and data are free, interrupted or not
        }
    }

    private static boolean isOverWithin(long timeoutMs, StartupRepair mending) {
        return Futures.await(
                endOf(mending, timeoutMs),
                Long.MAX_VALUE,
                () -> new InvalidDataException("It goes on."),
                MemberLauncher::interrupted);
    }

    /** True when it has ended, well or not; false if it has not in time. */
    private static CompletableFuture<Boolean> endOf(StartupRepair mending, long timeoutMs) {
        return mending.whole()
                .handle((done, failure) -> true)
                .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS);
    }

    private static StartException interrupted(InterruptedException e) {
        return new StartException("The thread was interrupted while the member's log was repaired.", e);
    }

    private static String notMended(StartupRepair mending, long timeoutMs) {
        String awaited = mending.awaited();
        return awaited.isEmpty()
                ? " Other members were asked for what is missing, and brought nothing new for " + timeoutMs
                        + " ms. What they gave is kept. Start this member again when more of them run; or mount or restore"
                        + " the directory as it was."
                : " The member may vote again when a quorum runs without it, or of two voters the other one and all"
                        + " replicas. Within " + timeoutMs + " ms these did not answer: " + awaited
                        + ". Start it again when they run.";
    }

    private static Environment environment(RaftOptions options, String listen) {
        ThreadFactory threads = options.threadFactory() != null ? options.threadFactory() : MemberLauncher::daemon;
        Transport transport = transport(options, listen, threads);
        Disk disk = options.isEphemeral() ? new InMemoryDisk() : new FileDisk();
        return new SystemEnvironment(threads, disk, transport);
    }

    private static Member up(
            MemberBootstrap.Intent intent,
            RaftOptions options,
            String listen,
            Function<MemberBootstrap, MemberBootstrap.Started> begin) {
        MemberBootstrap.Started started = begin.apply(new MemberBootstrap(environment(options, listen), options));
        try {
            return awaitReady(intent, options, started);
        } catch (RaftException e) {
            closeAfter(e, started.member());
            throw e;
        }
    }

    private static Transport transport(RaftOptions options, String listen, ThreadFactory threads) {
        String advertised = ListenAddresses.toAdvertise(listen, 0, options);
        TcpOptions tcp = TcpOptions.builder()
                .threadFactory(threads)
                .maxEntryBytes(options.maxEntryBytes())
                .tls(options.tls())
                .ownHost(Address.parse(advertised).host())
                .build();
        try {
            return new TcpTransport(tcp);
        } catch (IllegalArgumentException e) { // a file for TLS
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Waits until it has stopped, so that its port and data are free, even where the thread was interrupted. */
    private static void closeAfter(RaftException failure, LocalMember member) {
        boolean interrupted = Thread.interrupted();
        try {
            member.closeAtOnce();
        } catch (RaftException notStopped) {
            failure.addSuppressed(notStopped);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static Member awaitReady(
            MemberBootstrap.Intent intent, RaftOptions options, MemberBootstrap.Started started) {
        long timeoutMs = options.joinTimeout().toMillis();
        Futures.await(
                started.ready(),
                timeoutMs,
                () -> intent == MemberBootstrap.Intent.JOIN
                        ? new JoinException("The member was not let in within " + timeoutMs + " ms. "
                                + started.member().joinComplaints()
                                + " Join again with the same data directory: it goes on from where it is.")
                        : new StartException("The member could not found its cluster within " + timeoutMs + " ms."),
                e -> new JoinException("The thread was interrupted while the member was brought up.", e));
        return started.member();
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    }
}
