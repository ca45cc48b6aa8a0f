package dev.pando.storage.directory;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.ancestry.Quarantine;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member's identity and lifecycle state. Made durable before the member sends its first message.
 *
 * @param member the member's ID; generated once and never changed
 * @param cluster the cluster's ID; {@link ClusterId#UNKNOWN} for a joining member that has not learned it yet
 * @param state the lifecycle state
 * @param advertised the {@code host:port} address at which others reach the member
 * @param admission how the member joins its cluster
 * @param mayRejoin whether the member is {@link State#REMOVED} because it left by itself, and so may join again
 *     as a new member in the same directory
 * @param isLoneSeed whether the member is known to have bootstrapped or restored a cluster that never had another voter
 * @param raisedEntryLimit the highest maximum entry size of the member's starts, in bytes; 0 unless above the default
 * @param wrongSnapshots by state machine id, the index up to which the member's snapshot holds a diverged state
 * @param ancestry the record of the recovery that created the cluster, or {@link Ancestry#NONE}
 * @param electionTimeoutMs the longest election timeout that the member knew to be in use; 0 for the default
 * @param alarms the member's records of problems that wait for an operator, one line of text each
 * @param quarantine why the member must not start until an operator has decided; {@link Quarantine#NONE} if it may
 */
@SuppressWarnings({"InvalidBlockTag", "exports"}) // Error Prone does not know @hidden; only Pando uses the ancestry
public record Identity(
        MemberId member,
        ClusterId cluster,
        State state,
        String advertised,
        Admission admission,
        boolean mayRejoin,
        boolean isLoneSeed,
        int raisedEntryLimit,
        Map<Integer, Long> wrongSnapshots,
        Ancestry ancestry,
        int electionTimeoutMs,
        List<String> alarms,
        Quarantine quarantine) {

    /** A member's lifecycle state. */
    public enum State {
        /** The member is bootstrapping a new cluster. The first configuration may not be in its log yet. */
        FOUNDING,
        /** The member is asking to join a cluster, and may not have been admitted yet. */
        JOINING,
        /** The member belongs to its cluster. From now on its log, term and vote must exist. */
        ESTABLISHED,
        /** The member is being restored from a backup, and the restore may be incomplete. */
        RESTORING,
        /** The member was removed from the cluster, and does not rejoin by itself. */
        REMOVED,
        /** The member's storage has lost data that it acknowledged, so the cluster must no longer rely on it. */
        LACKING
    }

    public Identity {
        checkLine(advertised);
        ancestry.lostAddresses().forEach(Identity::checkLine);
        if (!ancestry.formerAddress().isEmpty()) {
            checkLine(ancestry.formerAddress());
        }
        wrongSnapshots = Collections.unmodifiableMap(new TreeMap<>(wrongSnapshots));
        alarms = List.copyOf(alarms);
        mayRejoin = mayRejoin && state == State.REMOVED;
    }

    /** Creates the identity of a new member, which has recorded nothing else yet. */
    public Identity(MemberId member, ClusterId cluster, State state, String advertised, Admission admission) {
        this(
                member,
                cluster,
                state,
                advertised,
                admission,
                /* mayRejoin= */ false,
                /* isLoneSeed= */ false,
                /* raisedEntryLimit= */ 0,
                Map.of(),
                Ancestry.NONE,
                /* electionTimeoutMs= */ 0,
                List.of(),
                Quarantine.NONE);
    }

    /** Returns whether the member may have cast votes or acknowledged entries that only its storage records. */
    public boolean hasHistory() {
        return state == State.ESTABLISHED || state == State.REMOVED || state == State.LACKING;
    }

    /** Returns whether the state is terminal: the member never runs again with this storage. */
    public boolean isOver() {
        return state == State.REMOVED || state == State.LACKING;
    }

    /**
     * Returns why a member with this identity must not start, and what to do; null if it may start.
     *
     * @param directory its data directory, for the message
     */
    public @Nullable String refusal(Path directory) {
        ClusterId other = ancestry.displacedBy();
        if (other != null) {
            return displacement(other, directory);
        }
        if (isQuarantined()) {
            return quarantine.explain(member, directory);
        }
        return switch (state) {
            case REMOVED ->
                "Member " + member + " was removed from its cluster, or left it; its data in " + directory
                        + " can't be used again. Move the directory away instead of deleting it."
                        + " Join as a new member with an empty data directory.";
            case RESTORING ->
                "Restoring a backup into " + directory
                        + " did not finish. Empty the directory, and restore the backup again.";
            case LACKING ->
                "The data of member " + member + " in " + directory
                        + " lacks entries that it had acknowledged: it was restored from an earlier copy, or"
                        + " its disk lost them. Move the directory to a safe place, and replace this member by joining"
                        + " as a new member with an empty one.";
            default -> null;
        };
    }

    private String displacement(ClusterId other, Path directory) {
        String why = ancestry.descent().includes(other)
                ? " was recovered from cluster " + other + ", which is still running: the recovery was made from a"
                        + " copy, or was not needed."
                : " was replaced by cluster " + other + " in a recovery.";
        return "Member " + member + " has stopped permanently, because its cluster " + cluster + why + " Its data in "
                + directory + " is kept, and may hold writes that the other cluster lacks; `pando dump` prints them.";
    }

    /**
     * Returns a copy for a member whose cluster has given way to another one. For older versions, which know no such
     * state, the member is simply removed.
     */
    public Identity asDisplacedBy(ClusterId other) {
        return asRemoved(false).withAncestry(ancestry.withDisplacedBy(other));
    }

    /** Returns whether the member's cluster has given way to another one. */
    public boolean isDisplaced() {
        return ancestry.displacedBy() != null;
    }

    /** Returns whether the member must not start until an operator has decided. */
    public boolean isQuarantined() {
        return quarantine != Quarantine.NONE;
    }

    /** Returns a copy with another {@link #quarantine()}. */
    public Identity withQuarantine(Quarantine reason) {
        return with(copy -> copy.quarantine = reason);
    }

    /** Returns a copy with another state. */
    public Identity withState(State newState) {
        return with(copy -> copy.state = newState);
    }

    /** Returns a copy for a member that has left or was removed. */
    public Identity asRemoved(boolean mayJoinAgain) {
        return with(copy -> {
            copy.state = State.REMOVED;
            copy.mayRejoin = mayJoinAgain;
        });
    }

    /** Returns a copy with the ID of the cluster that the member is joining. */
    public Identity withCluster(ClusterId newCluster) {
        return with(copy -> copy.cluster = newCluster);
    }

    /** Returns a copy with another advertised address. */
    public Identity withAdvertised(String address) {
        return with(copy -> copy.advertised = address);
    }

    /** Returns a copy with another admission. */
    public Identity withAdmission(Admission other) {
        return with(copy -> copy.admission = other);
    }

    /** Returns a copy with another {@link #isLoneSeed()}. */
    public Identity withLoneSeed(boolean isAlone) {
        return with(copy -> copy.isLoneSeed = isAlone);
    }

    /** Returns a copy with another {@link #raisedEntryLimit()}. */
    public Identity withRaisedEntryLimit(int bytes) {
        return with(copy -> copy.raisedEntryLimit = bytes);
    }

    /** Returns a copy with another {@link #electionTimeoutMs()}. */
    public Identity withElectionTimeoutMs(int timeoutMs) {
        return with(copy -> copy.electionTimeoutMs = timeoutMs);
    }

    /** Returns a copy with other {@link #alarms()}. */
    public Identity withAlarms(List<String> lines) {
        return with(copy -> copy.alarms = lines);
    }

    /** Returns a copy with a further entry in {@link #wrongSnapshots()}. */
    public Identity withWrongSnapshot(int machine, long index) {
        Map<Integer, Long> wrong = new TreeMap<>(wrongSnapshots);
        wrong.put(machine, index);
        return withWrongSnapshots(wrong);
    }

    /** Returns a copy with other {@link #wrongSnapshots()}. */
    public Identity withWrongSnapshots(Map<Integer, Long> wrong) {
        return with(copy -> copy.wrongSnapshots = wrong);
    }

    /** Returns a copy with another {@link #ancestry()}. */
    public Identity withAncestry(Ancestry other) {
        return with(copy -> copy.ancestry = other);
    }

    static void checkLine(String address) {
        if (address.isBlank() || address.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("Invalid address '" + address + "': expected host:port.");
        }
    }

    private Identity with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new Identity(
                copy.member,
                copy.cluster,
                copy.state,
                copy.advertised,
                copy.admission,
                copy.mayRejoin,
                copy.isLoneSeed,
                copy.raisedEntryLimit,
                copy.wrongSnapshots,
                copy.ancestry,
                copy.electionTimeoutMs,
                copy.alarms,
                copy.quarantine);
    }

    /** A mutable copy of the components. */
    private final class Copy {
        MemberId member = member();
        ClusterId cluster = cluster();
        State state = state();
        String advertised = advertised();
        Admission admission = admission();
        boolean mayRejoin = mayRejoin();
        boolean isLoneSeed = isLoneSeed();
        int raisedEntryLimit = raisedEntryLimit();
        Map<Integer, Long> wrongSnapshots = wrongSnapshots();
        Ancestry ancestry = ancestry();
        int electionTimeoutMs = electionTimeoutMs();
        List<String> alarms = alarms();
        Quarantine quarantine = quarantine();
    }
}
