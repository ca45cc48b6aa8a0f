package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.PeerList;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.Interrupts;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link RaftOptions#run}: picks the member's place among its peers, finds out how it must start, and starts
 * it. Runs on the caller's thread.
 */
public final class PeerLauncher {
    private PeerLauncher() {}

    /** The backup to bootstrap from, and the number of indexes to skip after it. */
    public record Restore(Path backup, long advanceBy) {
        public Restore {
            Objects.requireNonNull(backup, "backup");
            Advance.check(advanceBy);
        }
    }

    public static Member run(RaftOptions options, @Nullable String listen, @Nullable Restore restore) {
        if (restore != null) {
            WitnessChecks.checkBootstrap(options);
        }
        if (options.peers().isEmpty()) {
            throw new IllegalStateException("To run a member, list the cluster's members with peers().");
        }
        List<OwnAddress> candidates = OwnAddress.candidates(options, listen);
        // Peers on one machine may have separate working directories, so each must return to the port of its data.
        List<OwnAddress> withData = candidates.size() == 1 || options.isEphemeral()
                ? List.of()
                : candidates.stream().filter(own -> holdsMember(options, own)).toList();
        Path otherData = withData.isEmpty() ? null : defaultDataDir(withData.get(0));
        for (OwnAddress own :
                Stream.concat(withData.stream(), candidates.stream()).distinct().toList()) {
            try {
                return runAt(own, options.advertise(own.advertised()), restore, otherData);
            } catch (StartException e) {
                if (candidates.size() == 1 || !(e.getCause() instanceof BindException)) {
                    throw e;
                }
            }
        }
        throw new StartException("The ports of all peers on this machine are in use: "
                + candidates.stream().map(OwnAddress::advertised).toList()
                + ". Either these members are already running, or another program uses their ports.");
    }

    /** Returns a host's options with its address among its peers, if it has any. Queries DNS. */
    public static RaftOptions placeHost(RaftOptions options, String listen) {
        return options.peers().isEmpty()
                ? options
                : options.advertise(
                        OwnAddress.candidates(options, listen).get(0).advertised());
    }

    private static Path defaultDataDir(OwnAddress own) {
        return MemberBootstrap.defaultDataDir(
                ListenAddresses.parse(own.listen()).port());
    }

    private static boolean holdsMember(RaftOptions options, OwnAddress own) {
        Path directory = defaultDataDir(own);
        try {
            return options.disk().exists(directory) && DataDirectory.holdsMember(options.disk(), directory);
        } catch (IOException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    private static Member runAt(
            OwnAddress own, RaftOptions options, @Nullable Restore restore, @Nullable Path otherData) {
        List<String> others = PeerList.others(options.peers(), own.advertised());
        if (options.isReadReplica() && others.size() < options.peers().size()) {
            throw new StartException("The read replica at " + own.advertised() + " is listed among the peers, which"
                    + " are the voters. Remove it from the list, and give its address with advertise() (--advertise).");
        }
        try (MemberLauncher launcher = new MemberLauncher(options, own.listen())) {
            return start(launcher, discover(launcher, own.listen(), restore != null, otherData), restore);
        }
    }

    private static Member start(MemberLauncher launcher, Discovered discovered, @Nullable Restore restore) {
        Intent intent = discovered.intent();
        if (restore != null && intent == Intent.START) {
            MemberLogger log = new MemberLogger(NodeConfig.GROUP);
            log.info("Verifying and restoring the backup {}.", restore.backup());
            Member restored = launcher.restore(restore.backup(), restore.advanceBy());
            log.setMember(restored.self().id());
            log.info("The backup {} is restored.", restore.backup());
            return restored;
        }
        if (restore != null && intent == Intent.RESUME) {
            new MemberLogger(NodeConfig.GROUP)
                    .warn(
                            "The backup {} is not restored, because this member has data. To restore it, move the"
                                    + " data directories of all peers away. They may hold later writes than the backup.",
                            restore.backup());
        }
        return launcher.start(discovered.startIntent(), discovered.via(), Long.MAX_VALUE);
    }

    private static Discovered discover(
            MemberLauncher launcher, String listen, boolean restores, @Nullable Path otherData) {
        Interrupts.check("the member was started");
        MemberBootstrap bootstrap = launcher.nextPhase();
        CompletableFuture<Discovered> decision;
        try {
            decision = bootstrap.discover(listen, restores, otherData);
        } catch (RaftException e) {
            throw Thread.currentThread().isInterrupted() ? MemberLauncher.interrupted(e) : e;
        }
        try {
            return Futures.await(
                    launcher.watch().guard(decision),
                    Long.MAX_VALUE,
                    () -> new StartException("The peers did not respond."),
                    MemberLauncher::interrupted);
        } finally {
            decision.cancel(false);
            bootstrap.release();
        }
    }
}
