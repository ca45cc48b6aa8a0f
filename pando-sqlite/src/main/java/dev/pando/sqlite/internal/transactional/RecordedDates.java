package dev.pando.sqlite.internal.transactional;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.store.Records;
import dev.pando.sqlite.internal.changes.DateSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a member's {@link DateSettings} with those of its cluster. SQLite sorts every number before every text, so
 * dates in two forms would make comparisons silently wrong.
 *
 * <p>The first leader at protocol level 7 records its settings. Only a leader with a higher revision replaces them. The
 * state machine thread applies the record, and any thread may read it.
 *
 * <p>A member with other settings does not adopt the record, because an import that forgot a setting would then
 * silently override the members that have it right.
 */
public final class RecordedDates {
    /** The name of the stored record. It must sort before the records that hold the expiries of request keys. */
    private static final String RECORD = "dates";

    private final DateSettings own;
    private final Records records;

    /** Null until a leader has recorded its settings. Persisted. */
    private volatile @Nullable DateSettings recorded;

    public RecordedDates(DateSettings own, Records records) {
        this.own = own;
        this.records = records;
        byte[] stored = records.read(RECORD);
        recorded = stored == null ? null : DateSettings.decode(stored);
    }

    public boolean hasRecord() {
        return recorded != null;
    }

    /** Returns the changes with which this member would record its settings as the leader; empty if none are due. */
    public List<byte[]> changesAt(int protocolLevel) {
        DateSettings current = recorded;
        boolean isDue = current == null || own.revision() > current.revision();
        return isDue && protocolLevel >= FeatureLevel.DATED_WRITES ? List.of(own.encode()) : List.of();
    }

    public void apply(byte[] changes) {
        records.write(Map.of(RECORD, changes), List.of());
        recorded = DateSettings.decode(changes);
    }

    /** Returns why this member must not run handlers; null if its settings are the cluster's, or will replace them. */
    public @Nullable String objection() {
        DateSettings current = recorded;
        return current == null || own.revision() > current.revision() ? null : objectionTo(own);
    }

    /** Throws if there is an {@link #objection}. */
    public void requireNoObjection() {
        String objection = objection();
        if (objection != null) {
            throw new IllegalStateException(objection);
        }
    }

    /** Returns why a connection with some settings must not use the database now; null if it may. */
    public @Nullable String objectionTo(DateSettings wanted) {
        DateSettings current = recorded;
        if (current == null || current.convertsLike(wanted)) {
            return null;
        }
        String finding = "The cluster stores dates with " + differences(current, wanted) + ", but this process has "
                + differences(wanted, current) + ". ";
        if (wanted.revision() > current.revision()) {
            return finding + "A higher " + DateSettings.REVISION + " takes effect once the leader has it. Stop all"
                    + " members, and start them with the new properties.";
        }
        return finding + "Use the cluster's settings. To change them instead, stop all members, start them with the"
                + " new ones and " + DateSettings.REVISION + "=" + (current.revision() + 1)
                + ", and convert the stored dates.";
    }

    private static String differences(DateSettings shown, DateSettings other) {
        boolean isZoneRelevant = shown.dateClass().equals(other.dateClass());
        return (isZoneRelevant ? shown.settings() : shown.properties())
                .entrySet().stream()
                        .filter(property -> !other.settings().entrySet().contains(property))
                        .map(property -> property.getKey() + "=" + property.getValue())
                        .collect(Collectors.joining("&"));
    }
}
