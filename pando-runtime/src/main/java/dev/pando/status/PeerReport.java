package dev.pando.status;

import static dev.pando.status.ReportField.bits;
import static dev.pando.status.ReportField.byMachine;
import static dev.pando.status.ReportField.explicitFlag;
import static dev.pando.status.ReportField.explicitNumber;
import static dev.pando.status.ReportField.flag;
import static dev.pando.status.ReportField.list;
import static dev.pando.status.ReportField.number;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.snapshot.Runs;
import dev.pando.transport.Packet;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A member's status, with the facts on which other members and clients decide. The status packet has no fields for
 * these facts, so they travel among its metrics, where a reader ignores the names that it does not know. Immutable.
 *
 * <p>To add a field, declare it below. Its comment says what its absence means. The previous release leaves the field
 * out, so that meaning must be safe. A released name never changes.
 *
 * <p>In a name, a state machine's id is decimal, a member's id has 32 hexadecimal digits, and a run is hexadecimal
 * without leading zeros. A flag is 1 or absent.
 */
public final class PeerReport {
    /** By name. Filled by the declarations below. */
    private static final Map<String, ReportField<?>> FIELDS = new LinkedHashMap<>();

    // Health

    /**
     * The index up to which the state machines have processed the log. Absent: the sender has no
     * state machines.
     */
    public static final ReportField<Long> CHECKED_INDEX = declare(explicitNumber("health.checkedIndex"));

    /** The lowest index at which a state machine was halted by the checked index. Absent: none was. */
    public static final ReportField<Long> HALTED_INDEX = declare(number("health.haltedIndex", 0));

    /** The sender rejects commands, because a halt has let the log reach its limit. Absent: it does not. */
    public static final ReportField<Boolean> LOG_AT_LIMIT = declare(flag("health.logAtLimit"));

    /** The sender is not connected to a quorum. Absent: it could win an election. */
    public static final ReportField<Boolean> NO_QUORUM = declare(flag("health.noQuorum"));

    /** The sender's disk is full, but has preallocated space. Absent: a full disk stores no entries. */
    public static final ReportField<Boolean> STORING = declare(flag("health.storing"));

    /** The state machines were recently slow. Absent: they count as fast enough to lead. */
    public static final ReportField<Boolean> SLOW = declare(flag("health.slow"));

    // Skips. Only a halted member sends these fields.

    /**
     * The index up to which each halted state machine's entries have taken effect. A state machine that is
     * left out has applied the checked index. Absent: none is halted.
     */
    public static final ReportField<Map<Integer, Long>> APPLIED = declare(byMachine("health.applied.", 256));

    /** The index up to which those entries may have taken effect before a restart. Absent: no doubt. */
    public static final ReportField<Map<Integer, Long>> IN_DOUBT = declare(byMachine("health.inDoubt.", 256));

    /** The sender's own {@link Runs} that it accounts for. Absent: its runs are not checked. */
    public static final ReportField<List<Runs.Accounted>> ACCOUNTED_RUNS = declare(list(
            "health.run.",
            64,
            run -> Map.entry(Long.toHexString(run.run()) + "." + run.machine(), run.index()),
            (key, index) -> new Runs.Accounted(Long.parseUnsignedLong(key[0], 16), Integer.parseInt(key[1]), index)));

    /** The runs of other members that the sender has seen. Absent: it casts doubt on none. */
    public static final ReportField<List<Runs.Seen>> SEEN_RUNS = declare(list(
            "health.seen.",
            64,
            run -> Map.entry(run.member() + "." + Long.toHexString(run.run()), run.endIndex()),
            (key, endIndex) -> new Runs.Seen(key[0], Long.parseUnsignedLong(key[1], 16), endIndex)));

    // Repair of a wrong state

    /** The sender asks its leader for a snapshot up to at least this index. Absent: it needs none. */
    public static final ReportField<Long> NEEDED_SNAPSHOT = declare(number("health.neededSnapshot", 0));

    /** The sender knows that its state is wrong. Absent: its state may be right. */
    public static final ReportField<Boolean> WRONG_STATE = declare(flag("health.wrongState"));

    /** The sender is a leader that a voter contradicts. Absent: its snapshots may be copied. */
    public static final ReportField<Boolean> DISPUTED = declare(flag("health.disputed"));

    /** The end of the log at the sender's last dispute. Absent: it distrusts no snapshot of a witness. */
    public static final ReportField<Long> SUSPECT_INDEX = declare(number("health.suspectIndex", 0));

    // The alarm about a divergence

    /** The sender's disputes; from a leader, also those of its followers. Absent: it knows of none. */
    public static final ReportField<List<Dispute>> DISPUTES = declare(list(
            "alarm.dispute.",
            64,
            each -> Map.entry(each.machine() + "." + each.holder() + "." + each.peer(), each.index()),
            (key, index) ->
                    new Dispute(Integer.parseInt(key[0]), MemberId.parse(key[1]), MemberId.parse(key[2]), index)));

    /**
     * The index up to which an operator has had the sender's state replaced; 0 if none has. Always present.
     */
    public static final ReportField<Long> REPLACED_INDEX = declare(explicitNumber("alarm.replacedIndex"));

    /** No voter has confirmed the results that the sender has replayed. Absent: nothing waits for that. */
    public static final ReportField<Boolean> REPLAYING = declare(flag("health.replaying"));

    // Recovery

    /** The sender's raised and dismissed conflicts over a recovery. Absent: it knows of none. */
    public static final ReportField<List<RecoveryConflict>> CONFLICTS = declare(list(
            "alarm.conflict.",
            32,
            each -> Map.entry(String.join(".", each.key()), each.changes()),
            RecoveryConflict::of));

    /** The sender's cluster has given up all its predecessors. Absent: the handshake's descent counts. */
    public static final ReportField<Boolean> OLD_GIVEN_UP = declare(flag("recovery.oldGivenUp"));

    // A leader's offer of a snapshot to its witnesses

    /** The index of the leader's snapshot; 0 if it has none. Absent: there is no offer. */
    public static final ReportField<Long> OFFERED_SNAPSHOT = declare(explicitNumber("health.offeredSnapshot"));

    /** The index up to which a divergence would have been detected by now. Absent: no copy is approved. */
    public static final ReportField<Long> COMPARED_INDEX = declare(explicitNumber("health.comparedIndex"));

    /** The value of {@link #MAX_BASE_INDEX} if the leader takes snapshots on request. */
    public static final long ANY_BASE = Long.MAX_VALUE;

    /** The index up to which a witness may delete entries. Absent: {@link #ANY_BASE}. */
    public static final ReportField<Long> MAX_BASE_INDEX = declare(number("health.baseIndex", ANY_BASE));

    // Turns at snapshots that block commands

    /** The index at which the snapshot that awaits its turn became due, or 0. Absent: it grants no turns. */
    public static final ReportField<Long> SNAPSHOT_DUE_INDEX = declare(explicitNumber("snapshot.dueIndex"));

    /** For how long the sender's turn has lasted. Clients read it too. Absent: it is not taking a turn. */
    public static final ReportField<Long> SNAPSHOT_TURN_MS = declare(explicitNumber("snapshot.turnMs"));

    /** The one request for a turn that this leader grants. Absent: the members that wait keep waiting. */
    public static final ReportField<List<SnapshotGrant>> SNAPSHOT_GRANT = declare(list(
            "snapshot.grant.",
            1,
            grant -> Map.entry(grant.member().toString(), grant.dueIndex()),
            (key, dueIndex) -> new SnapshotGrant(MemberId.parse(key[0]), dueIndex)));

    // The archive

    /** The last index that the sender knows to be archived, or 0. Absent: the sender does not archive. */
    public static final ReportField<Long> ARCHIVED_INDEX = declare(explicitNumber("archived.index"));

    /** That entry's replicated time. Absent: 0. */
    public static final ReportField<Long> ARCHIVED_TIME_MS = declare(number("archived.timeMs", 0));

    // Initial files

    /** The most origins that one report holds. */
    public static final int MAX_ORIGINS = 64;

    /**
     * The id of the files from which each state machine has started. If there are too many, each report holds another
     * selection. Absent: nothing to compare.
     */
    public static final ReportField<Map<Integer, Long>> ORIGINS = declare(byMachine("health.origin.", MAX_ORIGINS));

    /** False while the sender has origins that it will report later. Absent: it reports none at all. */
    public static final ReportField<Boolean> ORIGINS_COMPLETE = declare(explicitFlag("health.origin.complete"));

    // Fields that clients read

    /**
     * The code of each halted state machine's remedy. Only a full status has it, and only until that has
     * half of the metrics that it may have. Absent: the remedy is a skip.
     */
    static final ReportField<Map<Integer, Long>> REMEDIES =
            declare(byMachine("remedy.", Packet.Vitals.MAX_FIGURES / 2));

    /** The positions of the witnesses among the packet's at most 3,000 members. Absent: there are none. */
    static final ReportField<BitSet> WITNESSES = declare(bits("witnesses.", 3_000));

    /** How many voters may fail. Always present. */
    static final ReportField<Long> SPARE_VOTERS = declare(explicitNumber("spareVoters"));

    /** The sender's requests to its leader are queued on a slow link. Absent: they can time out. */
    public static final ReportField<Boolean> FORWARDING = declare(flag("forwarding"));

    /** In a client's ping. A query of that client has run for 10 ms or more. Absent: the client may fail over. */
    public static final ReportField<Boolean> QUERY_RUNNING = declare(flag("query.running"));

    /** In a client's ping. A slow query holds the state machine thread. Absent: none is known to. */
    public static final ReportField<Boolean> QUERY_HOLDS_THREAD = declare(flag("query.holdsThread"));

    private final Packet.StatusReply status;

    /** The values of the fields that the sender has sent, by name. */
    private final Map<String, Object> values;

    private PeerReport(Packet.StatusReply status, Map<String, Object> values) {
        this.status = status;
        this.values = Map.copyOf(values);
    }

    private static <T> ReportField<T> declare(ReportField<T> field) {
        FIELDS.put(field.name(), field);
        return field;
    }

    static Collection<ReportField<?>> fields() {
        return List.copyOf(FIELDS.values());
    }

    /** Decodes the report in a status. */
    public static PeerReport of(Packet.StatusReply status) {
        Map<ReportField<?>, Map<String, Long>> numbers = new HashMap<>();
        status.vitals().figures().forEach((name, number) -> {
            ReportField<?> field = fieldOf(name);
            if (field != null) {
                String key = name.substring(field.name().length());
                numbers.computeIfAbsent(field, unused -> new LinkedHashMap<>()).put(key, number);
            }
        });
        Map<String, Object> values = new HashMap<>();
        numbers.forEach(
                (field, byKey) -> values.put(field.name(), field.decoder().apply(byKey)));
        return new PeerReport(status, values);
    }

    /** Returns the field with a name, or else the collection whose name is a prefix of it; null if there is neither. */
    private static @Nullable ReportField<?> fieldOf(String name) {
        ReportField<?> field = FIELDS.get(name);
        for (int dot = name.indexOf('.'); field == null && dot >= 0; dot = name.indexOf('.', dot + 1)) {
            field = FIELDS.get(name.substring(0, dot + 1));
        }
        return field;
    }

    public Packet.StatusReply status() {
        return status;
    }

    /** Returns whether the sender has sent a field. */
    public boolean has(ReportField<?> field) {
        return values.containsKey(field.name());
    }

    /** Returns a field's value. An absent field is false, empty, or has its default, which is usually 0. */
    @SuppressWarnings("unchecked") // the field's own decoder has produced the value
    public <T> T get(ReportField<T> field) {
        Object value = values.get(field.name());
        return value == null ? field.decoder().apply(Map.of()) : (T) value;
    }

    /** Like {@link #get}, but treats a missing report as one without fields. */
    public static <T> T valueIn(@Nullable PeerReport report, ReportField<T> field) {
        return report == null ? field.decoder().apply(Map.of()) : report.get(field);
    }

    /** Returns the witnesses among the packet's members. */
    public Set<MemberId> witnesses() {
        Set<MemberId> witnesses = new TreeSet<>();
        get(WITNESSES).stream()
                .filter(position -> position < status.members().size())
                .forEach(
                        position -> witnesses.add(status.members().get(position).id()));
        return witnesses;
    }

    /** Encodes the fields of this member's own report. Not thread-safe. */
    public static final class Builder {
        final Map<String, Long> metrics = new LinkedHashMap<>();

        /** Sets a field that has not been set yet. */
        public <T> Builder set(ReportField<T> field, T value) {
            field.write(value, metrics);
            return this;
        }

        /** Returns a status that also has these fields. */
        public Packet.StatusReply addTo(Packet.StatusReply status) {
            if (metrics.isEmpty()) {
                return status;
            }
            Map<String, Long> all = new LinkedHashMap<>(status.vitals().figures());
            all.putAll(metrics);
            Packet.Vitals vitals = new Packet.Vitals(all, status.vitals().events());
            return status.withVitals(vitals);
        }
    }
}
