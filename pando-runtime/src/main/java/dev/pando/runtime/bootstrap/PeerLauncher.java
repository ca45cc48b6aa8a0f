package dev.pando.runtime.bootstrap;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.archive.ArchiveStart;
import dev.pando.backup.InitialData;
import dev.pando.backup.UsedFiles;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.PeerList;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link RaftOptions#run}: picks this member's address from the peer list, finds out whether the member must
 * bootstrap, join or resume, and starts it. Runs on the caller's thread.
 */
public final class PeerLauncher {
    private PeerLauncher() {}

    /** @param restore the file to bootstrap from, if any */
    public static Member run(RaftOptions options, @Nullable String listen, @Nullable InitialData restore) {
        if (restore != null) {
            WitnessChecks.checkBootstrap(toNodeOptions(options));
        }
        if (options.peers().isEmpty()) {
            throw new IllegalStateException("To run a member, list the cluster's members with peers().");
        }
        List<OwnAddress> candidates = OwnAddress.candidates(toNodeOptions(options), listen);
        // If several peers are on this host, take the first free port. A default data directory is named after its
        // port, so a restarted member first tries the ports for which its working directory holds data.
        List<OwnAddress> withData = candidates.size() == 1 || options.isEphemeral()
                ? List.of()
                : candidates.stream().filter(own -> holdsMember(options, own)).toList();
        // If that data's port is in use and the member starts empty on another port, it may only join, not bootstrap.
        Path otherData = withData.isEmpty() ? null : defaultDataDir(withData.get(0));
        for (OwnAddress own :
                Stream.concat(withData.stream(), candidates.stream()).distinct().toList()) {
            try {
                return runAt(own, options.advertise(own.advertised()), restore, otherData);
            } catch (StartException e) {
                if (candidates.size() == 1 || !(e.getCause() instanceof BindException)) {
                    throw e; // only a port in use is a reason to try another address
                }
            }
        }
        throw new StartException("The ports of all peers on this machine are in use: "
                + candidates.stream().map(OwnAddress::advertised).toList()
                + ". Either these members are already running, or another program uses their ports.");
    }

    /** Makes a multi-group host advertise its own entry of the peer list, unless that is empty. Queries DNS. */
    public static RaftOptions placeHost(RaftOptions options, String listen) {
        return options.peers().isEmpty()
                ? options
                : options.advertise(OwnAddress.candidates(toNodeOptions(options), listen)
                        .get(0)
                        .advertised());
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
            OwnAddress own, RaftOptions options, @Nullable InitialData restore, @Nullable Path otherData) {
        List<String> others = PeerList.others(options.peers(), own.advertised());
        if (options.isReadReplica() && others.size() < options.peers().size()) {
            throw new StartException("The read replica at " + own.advertised() + " is listed among the peers, which"
                    + " are the voters. Remove it from the list, and give its address with advertise() (--advertise).");
        }
        InitialFile file = restore == null ? null : InitialFile.of(restore);
        try (MemberLauncher launcher = new MemberLauncher(options, own.listen())) {
            launcher.checkStoredData();
            ArchiveStart archive = launcher.surveyArchive(restore);
            Discovered discovered =
                    launcher.awaitPhase(bootstrap -> bootstrap.discover(own.listen(), file, archive, otherData));
            Member member = start(launcher, discovered, restore);
            if (restore != null && !options.isEphemeral()) {
                UsedFiles.record(restore, member);
            }
            return member;
        }
    }

    private static Member start(MemberLauncher launcher, Discovered discovered, @Nullable InitialData restore) {
        Intent intent = discovered.intent();
        MemberLogger log = new MemberLogger(NodeConfig.GROUP);
        if (restore != null && intent == Intent.START) {
            UsedFiles.checkUnused(restore);
            log.info("Verifying and restoring the backup {}.", restore.file());
            Member restored = launcher.restore(restore);
            log.setMember(restored.self().id());
            log.info("The backup {} is restored.", restore.file());
            return restored;
        }
        if (restore != null && intent == Intent.RESUME) {
            log.warn(
                    "The file {} is not used, because this member has data, and you can remove that option. Only"
                            + " if you want to give up all later writes, move the data directories of all peers away.",
                    restore.file());
        }
        return launcher.start(discovered.startIntent(), discovered.via(), Long.MAX_VALUE);
    }
}
