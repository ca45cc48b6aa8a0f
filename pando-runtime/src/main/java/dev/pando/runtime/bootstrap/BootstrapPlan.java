package dev.pando.runtime.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a member without data intends to form: its peers, and the options on which they must agree. Peers
 * with different plans do not count each other as empty, so a mistake is reported before any data is written.
 *
 * @param settings each setting as text; equal plans have equal texts
 */
record BootstrapPlan(List<String> settings) {
    private static final String SEPARATOR = "; ";
    private static final String ADDRESS = "the address ";
    private static final String WITNESS = "the role of a witness";
    private static final String WITNESS_FLAGS =
            " A witness needs the same --peers, --election-timeout and --max-entry.";
    private static final String NO_MACHINES = "no state machine or map";
    private static final String WITNESS_HINT =
            " If the peer without state machines is meant to be a witness, start it with witness() (--witness).";

    // The positions of the settings that a witness does not have.
    private static final int MACHINES = 1;
    private static final int BACKUP = 4;

    /** @param restores whether the member has a file from which to bootstrap */
    static BootstrapPlan of(NodeConfig config, boolean restores) {
        String point = config.options().restoreTo();
        String backup = restores ? "a backup to restore" : "no backup to restore";
        List<String> machines = config.options().machines().stream()
                .map(machine -> machine.type().name())
                .sorted()
                .toList();
        BootstrapPlan plan = new BootstrapPlan(List.of(
                "the peers " + String.join(",", config.options().peers()),
                machines.isEmpty() ? NO_MACHINES : "the state machines " + machines,
                "an election timeout of " + config.electionTimeoutMs() + " ms",
                "a maximum entry size of " + config.maxEntryBytes() + " bytes",
                point == null ? backup : "the option restore-to=" + point));
        return config.isWitness() ? plan.ofWitness() : plan;
    }

    /** Returns the plan of a witness in the same cluster. */
    BootstrapPlan ofWitness() {
        List<String> shared = new ArrayList<>(settings);
        shared.set(MACHINES, WITNESS);
        shared.set(BACKUP, WITNESS);
        return new BootstrapPlan(List.copyOf(shared));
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

    /**
     * Names the settings in which a peer's response differs from this plan. Any other response is returned as it is.
     *
     * @return null if this is a witness's plan, and the peer is a full member that agrees with it
     */
    @Nullable String explainDifference(String peer, String response) {
        if (!response.startsWith(ADDRESS)) {
            return response;
        }
        List<String> ours = List.of(describe(peer).split(SEPARATOR, -1));
        List<String> theirs = new ArrayList<>(List.of(response.split(SEPARATOR, -1)));
        boolean hasWitness = ours.contains(WITNESS) || theirs.contains(WITNESS);
        for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
            if (ours.get(i).equals(WITNESS) || theirs.get(i).equals(WITNESS)) {
                theirs.set(i, ours.get(i));
            }
        }
        if (ours.equals(theirs)) {
            return null;
        }
        boolean mayBeWitness = ours.contains(NO_MACHINES) != theirs.contains(NO_MACHINES);
        return "It has " + onlyIn(theirs, ours) + ", where this member expects " + onlyIn(ours, theirs)
                + ". Give all peers the same settings." + (hasWitness ? WITNESS_FLAGS : "")
                + (mayBeWitness ? WITNESS_HINT : "");
    }

    private static String onlyIn(List<String> these, List<String> others) {
        List<String> different = new ArrayList<>(these);
        different.removeAll(others);
        return String.join(" and ", different);
    }
}
