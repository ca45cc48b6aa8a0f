package dev.pando.compatibility.programs;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.PandoClient;
import java.time.Duration;
import java.util.List;

/**
 * Ends once a fleet has enrolled a number of hosts and imported their groups. Needs a build with fleets. Arguments: one
 * host's address, and that number.
 */
public final class AwaitFleet {
    private static final int MIN_VOTERS = 3;

    private static final long POLL_MS = 100;

    private AwaitFleet() {}

    public static void main(String[] args) throws InterruptedException {
        String address = args[0];
        int size = Integer.parseInt(args[1]);
        try (PandoClient client = PandoClient.connect(List.of(address), Duration.ofSeconds(60))) {
            while (!isComplete(client.groups().list(), size)) {
                Thread.sleep(POLL_MS);
            }
        }
    }

    private static boolean isComplete(GroupListing listing, int size) {
        Fleet fleet = listing.fleet().orElse(null);
        System.err.println(fleet); // explains a timeout
        if (fleet == null || !fleet.problem().isEmpty()) {
            return false;
        }
        boolean areAllHealthy =
                fleet.hosts().stream().allMatch(host -> host.condition().equals("ok"));
        long voters = fleet.hosts().stream().filter(Fleet.HostState::isVoter).count();
        boolean hasEnoughVoters = voters >= Math.min(size, MIN_VOTERS);
        boolean areGroupsImported = listing.groups().stream().noneMatch(GroupListing.Group::isOrphan);
        return fleet.hosts().size() == size && areAllHealthy && hasEnoughVoters && areGroupsImported;
    }
}
