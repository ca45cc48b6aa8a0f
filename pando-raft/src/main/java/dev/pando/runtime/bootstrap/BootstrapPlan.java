package dev.pando.runtime.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeConfig;
import java.util.Locale;
import java.util.UUID;

/**
 * The cluster that a member without data intends to form: its peers, and the options on which they must agree. Peers
 * with different plans do not count each other as empty, so a mistake is reported before any data is written.
 *
 * @param description the plan as text; equal plans have equal texts
 */
record BootstrapPlan(String description) {
    static BootstrapPlan of(NodeConfig config, boolean restores) {
        return new BootstrapPlan("peers " + String.join(",", config.options().peers())
                + "; state machines "
                + config.options().machines().stream()
                        .map(machine -> machine.type().name())
                        .sorted()
                        .toList()
                + "; election timeout " + config.electionTimeoutMs() + " ms; maximum entry size "
                + config.maxEntryBytes() + " bytes; " + (restores ? "restores a backup" : "restores no backup"));
    }

    /**
     * Returns the member id that an empty peer with this plan presents in the handshake. A real member's id is random, so
     * this id states that the peer has no data, has the same plan, and knows itself by the address that was dialled.
     */
    MemberId emptyId(String address) {
        UUID digest = UUID.nameUUIDFromBytes((address.toLowerCase(Locale.ROOT) + " " + description).getBytes(UTF_8));
        return new MemberId(digest.getMostSignificantBits(), digest.getLeastSignificantBits());
    }
}
