package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.backup.BackupReader;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.catalog.StartupCheck;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.env.PolicyRecord;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.runtime.statemachine.offline.IndexAdvance;
import dev.pando.runtime.statemachine.offline.ReplaySource;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.snapshot.AppliedFile;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** Opens, restores and checks the data directory of a member that is starting. Runs on the thread that starts it. */
final class StartupData {
    private final Environment environment;
    private final NodeOptions options;
    private final NodeConfig config;
    private final MemberLogger log;

    StartupData(Environment environment, NodeConfig config, MemberLogger log) {
        this.environment = environment;
        this.options = config.options();
        this.config = config;
        this.log = log;
    }

    DataDirectory open(Path path, Intent intent, EventLoop background) throws IOException {
        LogOptions logOptions = new LogOptions(
                options.segmentBytes(),
                background,
                new SplittableRandom(environment.random()),
                config.highestLevel(),
                environment.unfilledFrom(),
                log,
                environment.firstSegmentBytes());
        return intent == Intent.RESUME
                ? DataDirectory.openExisting(environment.disk(), path, logOptions, options.logStore())
                : DataDirectory.open(environment.disk(), path, logOptions, options.logStore());
    }

    /** Writes the first member of a new cluster from a backup, and closes the directory again. */
    void restoreInto(
            Path path,
            String advertised,
            BackupReader.Source backup,
            long advanceBy,
            MemberLoops loops,
            PolicyRecord policy)
            throws IOException {
        try (DataDirectory directory = open(path, Intent.START, loops.preallocator)) {
            policy.check(options);
            MemberId member = new MemberId(environment.random(), environment.random());
            ClusterId cluster = environment.newCluster();
            try (BackupRestorer restorer = new BackupRestorer(directory, backup, config.highestLevel())) {
                policy.checkRestore(backup.name(), restorer.summary(), options);
                if (environment.groupName() == null) { // a host has chosen the id of its group
                    BackupReader.Summary summary = restorer.summary();
                    cluster = ClusterOrigins.restored(cluster, summary.cluster(), backup.originIndex(summary));
                }
                Advance advance = new Advance(advanceBy, environment.wallClockMs(loops.preallocator));
                restorer.checkVersions(options)
                        .advancing(advance, options, new MachineDirectories(environment, directory.path()))
                        .run(member, cluster, advertised);
            }
            Path folder = DataDirectory.groupFolder(path, NodeConfig.GROUP);
            new AppliedFile(environment.disk(), folder, cluster)
                    .writeUnused(options.machines().stream()
                            .map(machine -> machine.type().id())
                            .toList());
        }
    }

    /** Rejects a log that does not fit the registered state machines. */
    void checkMachines(LogStore store, Path path, boolean isRestored) {
        List<StoredLog.ConfigurationAt> known = store.recoveredLog().configurations();
        Configuration latest = known.isEmpty()
                ? Configuration.EMPTY
                : known.get(known.size() - 1).configuration();
        String mismatch = StartupCheck.mismatch(options, latest, () -> ContentSurvey.of(store));
        if (mismatch != null && isRestored && environment.groupName() != null) { // the host deletes the files
            throw new InvalidDataException("The host's options for the group do not fit the backup. " + mismatch);
        }
        if (mismatch != null) {
            throw new InvalidDataException(
                    isRestored
                            ? "The backup was restored into " + path
                                    + ", but the options do not fit it. Correct them, then resume"
                                    + " the member instead of restoring again. " + mismatch
                            : "The options do not fit the data in " + path + ", which is unchanged. " + mismatch);
        }
    }

    /** After a recovery, advances the log past the indexes that the lost members may have used. */
    void skipLostIndexes(LogStore store, Path path, long nowMs) throws IOException {
        MachineDirectories directories = new MachineDirectories(environment, path);
        try (IndexAdvance indexes =
                new IndexAdvance(ReplaySource.Purpose.FIRST_START, store, path, options, directories)) {
            try {
                indexes.prepare(new Advance(0, nowMs), IndexAdvance.termBeforeRecovery(store.recoveredLog()));
            } catch (InvalidDataException e) {
                if (!indexes.mayBeLeftOut()) {
                    throw e;
                }
                log.warn("A command halts a state machine, so this member uses the indexes of the lost entries again."
                        + " If your code uses indexes as tokens, end the halt, stop the member, and recover it again.");
                return;
            }
            indexes.writeTo(store);
        }
    }
}
