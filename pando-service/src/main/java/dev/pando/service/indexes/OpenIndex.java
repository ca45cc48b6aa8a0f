package dev.pando.service.indexes;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.indexes.IndexFindings.Extent;
import dev.pando.service.indexes.IndexState.Pass;
import dev.pando.service.indexes.IndexState.Step;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.KeyShape;
import org.jspecify.annotations.Nullable;

/**
 * A declared index, with how far it is built and how its stored entries differ from the right ones. Thread-safe.
 *
 * @param state what a leader of this release records
 * @param findings describe the applied rows. They also hold for a batch, which maintains the corrected entries
 */
public record OpenIndex<K, V>(IndexEntries<K, V> entries, IndexState state, IndexFindings findings) {
    static <K, V> OpenIndex<K, V> of(IndexEntries<K, V> entries, @Nullable IndexState stored, IndexFindings findings) {
        KeyShape shape = entries.shape();
        KeyShape recorded = stored == null ? null : stored.key();
        boolean hasSameKeys = recorded != null && IndexEntries.continues(shape, recorded);
        IndexState state = stored != null && hasSameKeys && !findings.hasUncorrectableRow()
                ? stored.takenOverBy(shape, entries.index().isUnique())
                : IndexState.unbuilt(shape);
        return new OpenIndex<>(entries, state, findings);
    }

    OpenIndex<K, V> in(@Nullable IndexState stored) {
        return of(entries, stored, findings);
    }

    public IndexDefinition<K, V> index() {
        return entries.index();
    }

    public KeyCodec<Object> keys() {
        return entries.keys();
    }

    public byte[] stateKey() {
        return IndexState.TABLE.encode(index().storedName());
    }

    public boolean isComplete() {
        return state.phase() == IndexState.Phase.COMPLETE;
    }

    public boolean hasCorrections() {
        return !findings.corrections().isEmpty();
    }

    public boolean hasWork() {
        return hasCorrections() || nextPass() != null;
    }

    /** Returns the pass that a leader begins or continues once it has stored the corrections; null if none is due. */
    public @Nullable Pass nextPass() {
        Pass begun = state.pass();
        Step step = begun == null ? null : begun.step();
        return switch (findings.extent()) {
            case UNCHECKED -> null;
            case TOO_MANY -> step == Step.PRUNE || step == Step.FILL ? begun : Pass.startOf(Step.PRUNE);
            case LISTED -> {
                if (step == null && isComplete() && !becomesUnique()) {
                    yield null;
                }
                yield step == verification() ? begun : Pass.startOf(verification());
            }
        };
    }

    public Step verification() {
        return index().isUnique() ? Step.VERIFY_UNIQUE : Step.VERIFY;
    }

    private boolean becomesUnique() {
        return index().isUnique() && !state.isUnique();
    }

    /** Returns the protocol level that the next work needs. */
    public int requiredLevel() {
        boolean isTightened =
                findings.extent() == Extent.LISTED && !hasCorrections() && isComplete() && becomesUnique();
        return isTightened ? FeatureLevel.TIGHTENED_INDEXES : FeatureLevel.CHECKED_EFFECTS;
    }

    public IndexState completed() {
        return new IndexState(IndexState.Phase.COMPLETE, "", index().isUnique(), entries.shape(), null);
    }
}
