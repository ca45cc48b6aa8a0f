package dev.pando.sqlite.internal.onstore;

import dev.pando.CommandContext;
import dev.pando.core.feature.FeatureLevel;

/**
 * The behaviour of an {@code onStore} handler's connection. A log entry always replays with the edition of its protocol
 * level.
 */
enum Edition {
    /**
     * Up to level 4. A commit or rollback only throws, and an error in a plain statement's batch counts as a bug in the
     * handler.
     */
    ORIGINAL,

    /** From level 5 on. A handler has a {@link NestedTransaction}, and a batch fails like a single statement. */
    CURRENT;

    static Edition of(CommandContext context) {
        return context.protocolLevel() >= FeatureLevel.SERVICE_OUTCOMES ? CURRENT : ORIGINAL;
    }
}
