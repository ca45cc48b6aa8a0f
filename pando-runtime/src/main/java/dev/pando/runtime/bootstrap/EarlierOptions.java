package dev.pando.runtime.bootstrap;

import dev.pando.internal.argument.OptionDefaults;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.storage.directory.Identity;

/** Records in a member's identity the options that still matter after a restart has changed them. Stateless. */
final class EarlierOptions {
    private EarlierOptions() {}

    /** Returns the identity to save at this start. */
    static Identity record(Identity stored, NodeConfig config, boolean isHosted) {
        int highest = Math.max(stored.raisedEntryLimit(), config.maxEntryBytes());
        boolean isAboveDefault = highest > OptionDefaults.MAX_ENTRY_BYTES;
        Identity identity = stored.withRaisedEntryLimit(isAboveDefault ? highest : 0);
        // The first tick would record a new member's timeout too, but with a second write of the file.
        boolean isNewPlainMember = !isHosted && !stored.hasHistory() && stored.electionTimeoutMs() == 0;
        boolean hasDefaultTimeout = config.electionTimeoutMs() == OptionDefaults.ELECTION_TIMEOUT_MS;
        return isNewPlainMember && !hasDefaultTimeout
                ? identity.withElectionTimeoutMs(config.electionTimeoutMs())
                : identity;
    }
}
