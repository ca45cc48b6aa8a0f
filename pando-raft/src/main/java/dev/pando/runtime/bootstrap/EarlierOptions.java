package dev.pando.runtime.bootstrap;

import dev.pando.Raft;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.storage.directory.Identity;

/** Records in a member's identity the options that still matter after a restart has changed them. Stateless. */
final class EarlierOptions {
    private EarlierOptions() {}

    /** Returns the identity to save at this start. */
    static Identity record(Identity stored, NodeConfig config) {
        int highest = Math.max(stored.raisedEntryLimit(), config.maxEntryBytes());
        boolean isAboveDefault = highest > Raft.options().maxEntryBytes();
        return stored.withRaisedEntryLimit(isAboveDefault ? highest : 0);
    }
}
