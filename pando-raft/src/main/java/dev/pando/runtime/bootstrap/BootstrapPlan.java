package dev.pando.runtime.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/**
 * The cluster that a member without data intends to form: its peers, and the options on which they must agree. Peers
 * with different plans do not count each other as empty, so a mistake is reported before any data is written.
 *
 * @param settings each setting as text; equal plans have equal texts
 */
record BootstrapPlan(List<String> settings) {
    private static final String SEPARATOR = "; ";
    private static final String ADDRESS = "the address ";

    static BootstrapPlan of(NodeConfig config, boolean restores) {
        List<String> machines = config.options().machines().stream()
                .map(machine -> machine.type().name())
                .sorted()
                .toList();
        return new BootstrapPlan(List.of(
                "the peers " + String.join(",", config.options().peers()),
                machines.isEmpty() ? "no state machine or map" : "the state machines " + machines,
                "an election timeout of " + config.electionTimeoutMs() + " ms",
                "a maximum entry size of " + config.maxEntryBytes() + " bytes",
                restores ? "a backup to restore" : "no backup to restore"));
    }

    /** Describes the peer at this address that has this plan. */
    String describe(String address) {
        return ADDRESS + address.toLowerCase(Locale.ROOT) + SEPARATOR + String.join(SEPARATOR, settings);
    }

    /**
     * Returns the member id that an empty peer with this plan presents in the handshake. A real member's id is random, so
     * this id states that the peer has no data, has the same plan, and knows itself by the address that was dialled.
     */
    MemberId emptyId(String address) {
        UUID digest = UUID.nameUUIDFromBytes(describe(address).getBytes(UTF_8));
        return new MemberId(digest.getMostSignificantBits(), digest.getLeastSignificantBits());
    }

    /** Names the settings in which a peer's response differs from this plan. Any other response is returned as it is. */
    String explainDifference(String peer, String response) {
        if (!response.startsWith(ADDRESS)) {
            return response;
        }
        List<String> ours = List.of(describe(peer).split(SEPARATOR, -1));
        List<String> theirs = List.of(response.split(SEPARATOR, -1));
        return "It has " + onlyIn(theirs, ours) + ", where this member expects " + onlyIn(ours, theirs)
                + ". Give all peers the same settings.";
    }

    private static String onlyIn(List<String> these, List<String> others) {
        List<String> different = new ArrayList<>(these);
        different.removeAll(others);
        return String.join(" and ", different);
    }
}
