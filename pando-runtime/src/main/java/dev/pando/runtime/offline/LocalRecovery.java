package dev.pando.runtime.offline;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.ClosedException;
import dev.pando.InvalidDataException;
import dev.pando.Peer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.Recovery.Recovered;
import dev.pando.StorageFailedException;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.StoredLog;
import dev.pando.core.TermRun;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.Failures;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.evolution.CommandRandom;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.runtime.statemachine.offline.IndexAdvance;
import dev.pando.runtime.statemachine.offline.ReplaySource;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.ancestry.Quarantine;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.offline.ReplayedDirectory;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Turns a stopped member's data into a new single-member cluster, for when the old cluster has lost its quorum
 * permanently. Runs on the caller's thread.
 *
 * <p>The cluster id is changed before the log. Otherwise a crash could leave the member with the old id and a
 * single-member configuration, and it could be elected alongside the old cluster's leader.
 */
public final class LocalRecovery implements Recovery {
    private static final String COPY_SUFFIX = ".before-recovery";

    /** A recovery appends one entry, and need not preallocate a full segment for it. */
    private static final int FIRST_SEGMENT_BYTES = 64 << 10;

    private final RandomGenerator random;
    private final Opener onDisk;
    private final Identity identity;
    private final long lastIndex;
    private final long lastTerm;
    private final long commitIndex;
    private final List<Configuration> configurations;
    private final List<String> divergedMachines;

    /** For a host's replica, changes stay in memory until {@link #run} replays the host's journal on disk. */
    private SurvivorDirectory opened;

    /** Null until {@link #run} has copied the data, because opening a store cleans up after a crash. */
    private @Nullable LogStore store;

    /** The options whose state machines replay the log if the user asks to skip indexes. */
    private RaftOptions application = Raft.options();

    private Advance advance = Advance.NONE;
    private boolean acceptsDivergedState;
    private boolean givesUpOldCluster;
    private boolean isClone;
    private boolean skipsCopy;
    private boolean isClosed;

    private interface Opener {
        SurvivorDirectory open() throws IOException;
    }

    /** @param preview the log as it will be after crash recovery; not used after this call */
    private LocalRecovery(
            RandomGenerator random, SurvivorDirectory opened, Opener onDisk, Identity identity, LogStore preview) {
        this.random = random;
        this.opened = opened;
        this.onDisk = onDisk;
        this.identity = identity;
        StoredLog log = preview.recoveredLog();
        List<TermRun> runs = log.runs();
        this.lastIndex = preview.lastIndex();
        this.lastTerm =
                runs.isEmpty() ? log.baseTerm() : runs.get(runs.size() - 1).term();
        this.divergedMachines = DivergedData.machines(identity, preview);
        this.commitIndex = log.commitIndex();
        this.configurations = log.configurations().stream()
                .map(StoredLog.ConfigurationAt::configuration)
                .toList();
    }

    /** Opens a member's data directory, with the disk and log store of its options, and reads its whole log. */
    public static Recovery open(RaftOptions options, long nowMs) {
        Path path = options.dataDir();
        if (path == null) {
            throw new IllegalStateException("To recover a member, set its data directory with dataDir().");
        }
        Interrupts.check("the data directory was opened");
        LocalRecovery recovery =
                open(options.disk(), options.logStore(), new SecureRandom(), path, ProtocolLevel.HIGHEST);
        recovery.prepareAdvance(options, nowMs);
        return recovery;
    }

    /**
     * Like {@link #open(RaftOptions, long)}, but with the built-in log on the given disk.
     *
     * @param highestLevel the highest supported protocol level; a log at a higher level is rejected
     * @throws InvalidDataException if the directory holds no member of a cluster, the member is running, or its log is
     *     corrupt
     */
    public static LocalRecovery open(Disk disk, RandomGenerator random, Path path, int highestLevel) {
        return open(disk, null, random, path, highestLevel);
    }

    private static LocalRecovery open(
            Disk disk, CustomLogStore.@Nullable Factory logStore, RandomGenerator random, Path path, int highestLevel) {
        try {
            LogOptions options = LogOptions.defaults()
                    .withHighestLevel(highestLevel)
                    .withRandom(random)
                    .withFirstSegmentBytes(FIRST_SEGMENT_BYTES);
            SurvivorDirectory opened = SurvivorDirectory.of(ReplayedDirectory.inMemory(disk, path), options, logStore);
            try {
                opened.rejectMetadata();
                Opener onDisk = () -> SurvivorDirectory.of(ReplayedDirectory.onDisk(disk, path), options, logStore);
                return open(opened, onDisk, random);
            } catch (IOException | RuntimeException | Error e) {
                opened.close();
                throw e;
            }
        } catch (IOException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    private static LocalRecovery open(SurvivorDirectory opened, Opener onDisk, RandomGenerator random)
            throws IOException {
        DataDirectory directory = opened.directory();
        Identity identity = directory.identity().orElseThrow();
        opened.checkState(identity);
        directory.checkInPlace();
        try (DataDirectory overlay = opened.openOverlay()) {
            LogStore preview = SurvivorLog.open(overlay);
            opened.checkLog(identity, preview);
            return new LocalRecovery(random, opened, onDisk, identity, preview);
        }
    }

    /** Opens a replica of a host that the caller keeps locked. {@link #run} requires that it was replayed on disk. */
    public static LocalRecovery ofReplica(ReplayedDirectory replica, RandomGenerator random) throws IOException {
        LogOptions options = LogOptions.defaults().withFirstSegmentBytes(FIRST_SEGMENT_BYTES);
        SurvivorDirectory opened = SurvivorDirectory.of(replica, options, null);
        try {
            Opener never = () -> {
                throw new IllegalStateException(replica.path() + " was replayed in memory.");
            };
            return open(opened, never, random);
        } catch (IOException | RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    /** Returns the record of the earlier recoveries. */
    Ancestry ancestry() {
        return identity.ancestry();
    }

    /** Returns why the member may not start in its old cluster. */
    public Quarantine quarantine() {
        return identity.quarantine();
    }

    /** Returns the configurations in the log before the recovery, oldest first. */
    public List<Configuration> configurations() {
        return configurations;
    }

    @Override
    public MemberId member() {
        return identity.member();
    }

    @Override
    public ClusterId cluster() {
        return identity.cluster();
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long lastTerm() {
        return lastTerm;
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public Optional<ClusterId> displacedBy() {
        return Optional.ofNullable(identity.ancestry().displacedBy());
    }

    @Override
    public boolean isWitness() {
        // An interrupted recovery has changed the identity, but not yet the configuration.
        return identity.admission().isWitness()
                || servers().stream()
                        .anyMatch(server -> server.isWitness() && server.id().equals(member()));
    }

    @Override
    public List<Peer> givenUp() {
        return servers().stream()
                .filter(server -> !server.id().equals(member()))
                .map(server -> new Peer(server.id(), server.address(), server.isWitness()))
                .toList();
    }

    @Override
    public List<String> divergedMachines() {
        return divergedMachines;
    }

    @Override
    public void acceptDivergedState() {
        acceptsDivergedState = true;
    }

    @Override
    public void giveUpOldCluster() {
        checkOnlyDeclaration(isClone);
        givesUpOldCluster = true;
    }

    @Override
    public void makeClone() {
        checkOnlyDeclaration(givesUpOldCluster);
        isClone = true;
    }

    private static void checkOnlyDeclaration(boolean hasOther) {
        if (hasOther) {
            throw new IllegalStateException(
                    "A clone leaves the old cluster running. Call either giveUpOldCluster() or makeClone(), not both.");
        }
    }

    @Override
    public void skipCopy() {
        skipsCopy = true;
    }

    @Override
    public void advanceIndexBy(long indexes) {
        advance = new Advance(indexes, advance.nowMs());
    }

    /** Sets the state machines that replay the log, and the time from which the new term and index are derived. */
    public void prepareAdvance(RaftOptions options, long nowMs) {
        application = options;
        advance = new Advance(advance.minIndexes(), nowMs);
    }

    /** Returns the latest catalog of state machines. */
    public List<CatalogEntry> machines() {
        return configurations.isEmpty()
                ? List.of()
                : configurations.get(configurations.size() - 1).machines();
    }

    /**
     * If the user has asked to skip indexes, replays the log as {@link #run} will, and discards the result.
     *
     * @throws InvalidDataException if the index cannot be advanced
     */
    public void checkAdvance() throws IOException {
        if (!advance.isRequested()) {
            return;
        }
        try (DataDirectory overlay = opened.openOverlay();
                IndexAdvance indexes = newAdvance(overlay)) {
            indexes.prepare(advance, lastTerm);
        }
    }

    private IndexAdvance newAdvance(DataDirectory overlay) throws IOException {
        Path path = opened.directory().path();
        ReplayedDirectory replayed = opened.replayed();
        MachineDirectories directories = new MachineDirectories(replayed.disk(), replayed.group(), path);
        return new IndexAdvance(
                ReplaySource.Purpose.RECOVERY,
                SurvivorLog.open(overlay),
                path,
                toNodeOptions(application),
                directories);
    }

    /** Returns the least disk space that the copy before the recovery needs. */
    public long bytesToCopy() throws IOException {
        return skipsCopy ? 0 : opened.directory().leastCopyBytes();
    }

    void checkStateIsAccepted() {
        if (!divergedMachines.isEmpty() && !acceptsDivergedState) {
            throw new InvalidDataException(
                    DivergedData.describe(divergedMachines, opened.directory().path()));
        }
    }

    /** Returns whether an earlier recovery has completed, and the cluster has no other member. */
    public boolean isAlreadyRecovered() {
        return ancestry().isRecovered() && servers().size() == 1;
    }

    /** Returns the address at which the old cluster knows this member. */
    public String formerAddress() {
        return servers().stream()
                .filter(server -> server.id().equals(member()))
                .map(Server::address)
                .findFirst()
                .orElse(identity.advertised());
    }

    private List<Server> servers() {
        return configurations.isEmpty()
                ? List.of()
                : List.copyOf(configurations.get(configurations.size() - 1).servers());
    }

    @Override
    public Recovered run() {
        return run(givenUp().stream().map(Peer::address).toList());
    }

    /** Like {@link #run()}, but declares only the members at these addresses lost. */
    public Recovered run(List<String> lostAddresses) {
        if (isClosed) {
            throw new ClosedException("The recovery is closed, and nothing was changed. Open it again.");
        }
        checkStateIsAccepted();
        Interrupts.check("the recovery began");
        try {
            if (opened.replayed().isInMemory()) {
                opened.close();
                opened = onDisk.open();
            }
            if (!advance.isRequested()) {
                return rewrite(lostAddresses, /* indexes= */ null);
            }
            try (DataDirectory overlay = opened.openOverlay();
                    IndexAdvance indexes = newAdvance(overlay)) {
                indexes.prepare(advance, lastTerm);
                return rewrite(lostAddresses, indexes);
            }
        } catch (IOException e) {
            throw new StorageFailedException(
                    "The member's data could not be recovered: " + Failures.messageOf(e)
                            + " Check the disk, then try again.",
                    e);
        }
    }

    private Recovered rewrite(List<String> lostAddresses, @Nullable IndexAdvance indexes) throws IOException {
        DataDirectory directory = opened.directory();
        Path aside = skipsCopy
                ? directory.unusedCopyPath(COPY_SUFFIX)
                : directory.copyAside(COPY_SUFFIX, /* copiesUnfinished= */ false);
        directory.checkInPlace();
        if (store == null) {
            store = SurvivorLog.openUnlessVoteIsLost(directory);
        }
        ClusterId cluster = new ClusterId(random.nextLong(), random.nextLong());
        directory.save(recoveredIdentity(cluster, lostAddresses));
        if (store == null) {
            store = SurvivorLog.open(directory); // only the new cluster may have a recreated vote
        }
        if (indexes != null) {
            indexes.writeTo(store);
        }
        store.write(List.of(singleMemberWrite(store, cluster)));
        return new Recovered(cluster, aside);
    }

    private Identity recoveredIdentity(ClusterId cluster, List<String> lostAddresses) {
        return identity.withCluster(cluster)
                .withState(Identity.State.ESTABLISHED)
                .withAdmission(Admission.NONE)
                .withWrongSnapshots(Map.of())
                .withAlarms(List.of())
                .withQuarantine(Quarantine.NONE)
                .withAncestry(recoveredAncestry(lostAddresses));
    }

    private Ancestry recoveredAncestry(List<String> lostAddresses) {
        if (isClone) {
            return Ancestry.NONE;
        }
        Ancestry before = identity.ancestry();
        Ancestry after = before.afterRecoveryOf(cluster(), new Server(member(), formerAddress()), lostAddresses);
        if (!givesUpOldCluster) {
            return after;
        }
        // If a running predecessor has stopped this member, the operator gives it up although it runs.
        boolean overrulesCheck =
                displacedBy().filter(before.descent()::includes).isPresent();
        return overrulesCheck ? after.givenUp().checked() : after.givenUp();
    }

    /** Builds the write of a configuration with only this member, in a new term. */
    private Ready.Persist singleMemberWrite(LogStore store, ClusterId cluster) {
        StoredLog log = store.recoveredLog();
        HardState before = store.recoveredHardState();
        HardState after = new HardState(advance.termAfter(before.term()), identity.member());
        // A member that starts at a new address probes its former one, which a clone must not do.
        Server self = isClone ? UnknownAddress.of(member()) : new Server(member(), identity.advertised());
        Configuration alone =
                Configuration.of(self).atLevel(level()).withMachines(CommandRandom.reseed(machines(), cluster));
        LogEntry entry = LogEntry.encode(
                NodeConfig.GROUP,
                store.lastIndex() + 1,
                after.term(),
                log.lastTimeMs(),
                Proposal.configuration(alone.encode()));
        // A leader contacts the members whose removal is not committed, which a clone must not do.
        long committedIndex = isClone ? entry.index() : Math.max(log.commitIndex(), store.baseIndex());
        return new Ready.Persist(after, 0, List.of(entry), committedIndex);
    }

    /** Returns the highest protocol level that the log has reached, which its entries may need. */
    private int level() {
        return configurations.stream().mapToInt(Configuration::level).max().orElse(ProtocolLevel.LOWEST);
    }

    @Override
    public void close() {
        isClosed = true;
        Interrupts.runUninterruptibly(this::closeFiles);
    }

    private void closeFiles() {
        try {
            opened.close();
        } catch (IOException e) {
            throw new StorageFailedException(
                    "The files in " + opened.directory().path() + " could not be closed: " + Failures.messageOf(e), e);
        }
    }

    @Override
    public String toString() {
        return "recovery of member " + identity.member() + " in "
                + opened.directory().path();
    }
}
