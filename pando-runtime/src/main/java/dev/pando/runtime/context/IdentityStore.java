package dev.pando.runtime.context;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.argument.OptionDefaults;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.status.Dispute;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.ancestry.Quarantine;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.event.Level;

/**
 * Keeps the member's identity (member id, cluster id, address and membership state) on disk, saving it on the writer
 * loop whenever it changes. Called on the node's loop, except for the accessors, which any thread may call.
 */
public final class IdentityStore {
    private final MemberLoops loops;
    private final DataDirectory directory;
    private final MemberLogger log;

    private volatile Identity identity;

    public IdentityStore(MemberLoops loops, DataDirectory directory, Identity identity, MemberLogger log) {
        this.loops = loops;
        this.directory = directory;
        this.identity = identity;
        this.log = log;
    }

    public MemberId member() {
        return identity.member();
    }

    /** Returns whether the member has belonged to its cluster, as opposed to creating or joining it. */
    public boolean hasHistory() {
        return identity.hasHistory();
    }

    /** The address at which other members reach this one. */
    public String advertised() {
        return identity.advertised();
    }

    /** The highest maximum entry size that the member has been started with; 0 unless that is above the default. */
    public int highestEntryLimit() {
        return identity.raisedEntryLimit();
    }

    /** The longest election timeout that the member knew to be in use, in milliseconds; 0 if the member is new. */
    public int electionTimeoutMs() {
        Identity current = identity;
        boolean isDefault = current.electionTimeoutMs() == 0 && current.hasHistory();
        return isDefault ? OptionDefaults.ELECTION_TIMEOUT_MS : current.electionTimeoutMs();
    }

    /** Saves the longest election timeout in use, if it has changed. If the disk is full, it retries. */
    public void setElectionTimeoutMs(int timeoutMs) {
        int stored = timeoutMs == OptionDefaults.ELECTION_TIMEOUT_MS ? 0 : timeoutMs;
        if (stored != identity.electionTimeoutMs()) {
            save(identity.withElectionTimeoutMs(stored), () -> {}, full -> saveLater());
        }
    }

    public ClusterId cluster() {
        return identity.cluster();
    }

    /**
     * Records the cluster id that a joining member received. Runs {@code then} on the node's loop once the id is
     * durable, or {@code onDiskFull} if the disk is full.
     */
    public void setCluster(ClusterId cluster, Runnable then, Consumer<IOException> onDiskFull) {
        if (identity.cluster().equals(cluster)) {
            then.run();
        } else if (identity.cluster().equals(ClusterId.UNKNOWN)) {
            Identity before = identity;
            save(identity.withCluster(cluster), then, full -> {
                identity = before;
                onDiskFull.accept(full);
            });
        }
    }

    public Ancestry ancestry() {
        return identity.ancestry();
    }

    /** Saves the record of recoveries, and then runs a task on the node's loop. On a full disk, it does, and retries. */
    public void setAncestry(Ancestry ancestry, Runnable then) {
        saveOrRetry(identity.withAncestry(ancestry), then);
    }

    /** Records that the member's cluster has given way to another one, and returns the new identity. */
    public Identity displacedBy(ClusterId other) {
        Identity displaced = identity.asDisplacedBy(other);
        save(displaced, () -> {}, full -> warnOfResuming("its cluster has given way to cluster " + other, full));
        return displaced;
    }

    /** Records that the member must not start until an operator has decided, and returns the new identity. */
    Identity quarantine(Quarantine reason) {
        Identity marked = identity.withQuarantine(reason);
        save(marked, () -> {}, full -> warnOfResuming("it is in quarantine", full));
        return marked;
    }

    boolean isLoneSeed() {
        return identity.isLoneSeed();
    }

    /** Records that the seed's cluster has had another voter. If the disk is full, the next call tries again. */
    void formed() {
        if (identity.isLoneSeed()) {
            save(identity.withLoneSeed(false), () -> {}, full -> identity = identity.withLoneSeed(true));
        }
    }

    /** Returns whether a snapshot of this member, up to an index, is known to hold a wrong state of a state machine. */
    public boolean isSnapshotWrong(int machine, long index) {
        return index <= identity.wrongSnapshots().getOrDefault(machine, -1L);
    }

    /** Returns, by state machine id, the index up to which this member's snapshots may hold a diverged state. */
    public Map<Integer, Long> wrongSnapshots() {
        return identity.wrongSnapshots();
    }

    /**
     * Records a divergence, so that a restart does not end the halt. Runs {@code then} on the node's loop once the
     * record is durable. If the disk is too full for any record, it logs an error, runs {@code then} anyway, and retries.
     */
    public void snapshotIsWrong(int machine, long index, Runnable then) {
        long highest = Math.max(index, wrongSnapshots().getOrDefault(machine, 0L));
        save(identity.withWrongSnapshot(machine, highest), then, full -> {
            log.log(
                    Level.ERROR,
                    null,
                    "The disk is too full to record a divergence in {}. Free some space before you restart this"
                            + " member, or replace it.",
                    directory.path());
            saveLater();
            then.run();
        });
    }

    /** Returns the lines in which this member has stored its alarms. */
    public List<String> alarms() {
        return identity.alarms();
    }

    /** Returns whether the voters have outvoted a state machine of this member, and no operator has settled that. */
    public boolean isOutvoted(int machine) {
        return alarms().stream()
                .map(Dispute::parse)
                .anyMatch(each -> each != null && each.machine() == machine && each.outvotes(member()));
    }

    /** Replaces some lines of the alarms, and saves them like {@link #setAncestry}. */
    public void replaceAlarms(Predicate<String> isReplaced, List<String> lines, Runnable then) {
        List<String> all = new ArrayList<>(alarms());
        all.removeIf(isReplaced);
        all.addAll(lines);
        saveOrRetry(identity.withAlarms(all), then);
    }

    private void saveOrRetry(Identity changed, Runnable then) {
        save(changed, then, full -> {
            saveLater();
            then.run();
        });
    }

    private void saveLater() {
        loops.node.schedule(1_000_000_000L, () -> save(identity, () -> {}, full -> saveLater()));
    }

    /** Records that the log has a durable entry, provided that the member belongs to the configuration. */
    public void established(boolean belongs) {
        if (belongs && !identity.hasHistory()) {
            Identity before = identity;
            // If the disk is full, the next durable entry triggers another attempt.
            save(identity.withState(Identity.State.ESTABLISHED), () -> {}, full -> identity = before);
        }
    }

    /**
     * Records that the member left or was removed, so that it never resumes with this data. If the disk is full, the
     * other members report the removal again.
     *
     * @param mayRejoin whether a later join may replace this member by a new one
     */
    public void removed(boolean mayRejoin) {
        save(identity.asRemoved(mayRejoin), () -> {}, full -> {});
    }

    /**
     * Records that the member has lost entries that it acknowledged, so that it never resumes with this data. A later
     * leader might not notice the loss.
     */
    public void lostEntries() {
        save(
                identity.withState(Identity.State.LACKING),
                () -> {},
                full -> warnOfResuming("it has lost entries that it acknowledged", full));
    }

    private void warnOfResuming(String why, IOException full) {
        log.log(
                Level.ERROR,
                null,
                "Never resume the member in {}: {}, and the disk was too full to record that. {}",
                directory.path(),
                why,
                full.getMessage());
    }

    private void save(Identity changed, Runnable then, Consumer<IOException> onDiskFull) {
        identity = changed;
        loops.writer.execute(() -> {
            try {
                directory.save(changed);
                loops.node.execute(then);
            } catch (StorageFullException e) {
                loops.node.execute(() -> onDiskFull.accept(e));
            } catch (IOException e) {
                loops.node.execute(() -> loops.diskFailed(e));
            }
        });
    }
}
