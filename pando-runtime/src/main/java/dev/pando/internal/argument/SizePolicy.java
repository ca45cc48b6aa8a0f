package dev.pando.internal.argument;

import dev.pando.CompactionPolicy;

/** {@link CompactionPolicy#bySize}. It ignores age, so an idle replica needs no timer to ask it again. Immutable. */
public record SizePolicy(long minBytes) implements CompactionPolicy {
    @Override
    public boolean isDue(Situation situation) {
        return situation.logBytes() >= Math.max(minBytes, situation.snapshotBytes());
    }
}
