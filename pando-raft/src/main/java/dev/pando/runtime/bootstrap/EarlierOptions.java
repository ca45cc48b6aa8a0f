package dev.pando.runtime.bootstrap;

import dev.pando.Raft;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.storage.directory.Identity;

/** Records in a member's identity the options that still matter after a restart has changed them. Stateless. */
final class EarlierOptions {
    private EarlierOptions() {}

    /** Returns the identity to save at this start. */
    static Identity record(Identity stored, NodeConfig config, boolean isHosted) {
        int highest = Math.max(stored.raisedEntryLimit(), config.maxEntryBytes());
        boolean isAboveDefault = highest > Raft.options().maxEntryBytes();
        Identity identity = stored.withRaisedEntryLimit(isAboveDefault ? highest : 0);
        // The first tick would record a new member's timeout too, but with a second write of the file.
        boolean isNewPlainMember = !isHosted && !stored.hasHistory() && stored.electionTimeoutMs() == 0;
        boolean hasDefaultTimeout = config.electionTimeoutMs() == Raft.options().electionTimeoutMs();
        return isNewPlainMember && !hasDefaultTimeout
                ? identity.withElectionTimeoutMs(config.electionTimeoutMs())
                : identity;
    }
}
