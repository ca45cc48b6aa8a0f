package dev.pando.runtime.statemachine.offline;

import dev.pando.InvalidDataException;
import dev.pando.core.StoredLog;
import dev.pando.core.TermRun;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.format.MachineKinds;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Skips indexes after a recovery, so that the new cluster repeats no version or fencing token of the lost entries. It
 * replays the member's log, and stores the state as a snapshot that also covers the skipped indexes.
 *
 * <p>The replay needs the application's state machines, which the CLI lacks. It therefore belongs to the recovered
 * member's first start. A recovery runs it only if the user asks for a certain number of indexes. Runs on the caller's
 * thread.
 */
public final class IndexAdvance implements AutoCloseable {
    private final LogStore store;
    private final NodeOptions application;
    private final ReplaySource source;
    private final BackupReplay replay;

    /** The last index that the new snapshot covers. */
    private long lastIndex;

    /**
     * @param store the log to replay, which must stay open and unchanged until {@link #writeTo}
     * @param path the data directory, for messages
     */
    public IndexAdvance(
            ReplaySource.Purpose purpose,
            LogStore store,
            Path path,
            NodeOptions application,
            MachineDirectories directories) {
        List<Configuration> known = store.recoveredLog().configurations().stream()
                .map(StoredLog.ConfigurationAt::configuration)
                .toList();
        int level = known.stream().mapToInt(Configuration::level).max().orElse(ProtocolLevel.LOWEST);
        List<CatalogEntry> machines =
                known.isEmpty() ? List.of() : known.getLast().machines();
        this.store = store;
        this.application = application;
        this.source = new ReplaySource(purpose, path.toString(), level, machines, () -> new StoredContentReader(store));
        this.replay = new BackupReplay(source, application, directories);
    }

    /**
     * Returns whether a log ends with the entry of a recovery. That is the only configuration that begins a term, apart
     * from a cluster's first entry, because a leader begins its term with an empty entry.
     */
    public static boolean isDue(Identity identity, StoredLog log) {
        if (!identity.ancestry().isRecovered()
                || log.runs().isEmpty()
                || log.configurations().isEmpty()) {
            return false;
        }
        boolean beginsTerm = log.runs().getLast().firstIndex() == log.lastIndex();
        StoredLog.ConfigurationAt last = log.configurations().getLast();
        Configuration members = last.configuration();
        boolean isAlone = members.servers().size() == 1 && members.contains(identity.member());
        return beginsTerm && last.index() == log.lastIndex() && isAlone;
    }

    /** Returns the term of the old cluster's last entry, in a log for which the advance {@linkplain #isDue is due}. */
    public static long termBeforeRecovery(StoredLog log) {
        List<TermRun> runs = log.runs();
        return runs.size() == 1 ? log.baseTerm() : runs.get(runs.size() - 2).term();
    }

    /**
     * Computes the state, and leaves the member's data unchanged.
     *
     * @param lastTerm the old cluster's last term
     * @throws InvalidDataException if the application's state machines cannot replay the log
     */
    public void prepare(Advance advance, long lastTerm) throws IOException {
        String outdated =
                MachineRegistry.outdated(source.machines(), new MachineRegistry(application.machines()).refs());
        if (outdated != null) {
            throw new InvalidDataException(source.name() + " was not " + source.purpose().participle + ". " + outdated);
        }
        lastIndex = advance.lastSkipped(
                store.lastIndex(), lastTerm, store.recoveredLog().lastTimeMs());
        replay.run();
        replay.requireAllMachines();
        replay.advanceTo(lastIndex);
    }

    /**
     * Returns whether the member may start although {@link #prepare} has failed. Only a running cluster can skip a command
     * that halts a state machine. A recipe would issue its tokens again meanwhile, so it rules that start out.
     */
    public boolean mayBeLeftOut() {
        boolean issuesTokens = source.machines().stream()
                .anyMatch(entry -> !entry.isRetired() && MachineKinds.issuesIndexes(entry.kind()));
        return replay.hasHalted() && !issuesTokens;
    }

    /** Replaces a store's snapshot and log by the prepared state. */
    public void writeTo(LogStore target) throws IOException {
        replay.writeTo(target, lastIndex);
    }

    @Override
    public void close() throws IOException {
        replay.close();
    }
}
