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
    private static final long POLL_MS = 100;

    private AwaitFleet() {}

    public static void main(String[] args) throws InterruptedException {
        try (PandoClient client = PandoClient.connect(List.of(args[0]), Duration.ofSeconds(60))) {
            while (!isComplete(client.groups().list(), Integer.parseInt(args[1]))) {
                Thread.sleep(POLL_MS);
            }
        }
    }

    private static boolean isComplete(GroupListing listing, int size) {
        Fleet fleet = listing.fleet().orElse(null);
        System.err.println(fleet);
        return fleet != null
                && fleet.problem().isEmpty()
                && fleet.hosts().size() == size
                && fleet.hosts().stream().allMatch(host -> host.condition().equals("ok"))
                && fleet.hosts().stream().filter(Fleet.HostState::isVoter).count() >= Math.min(size, 3)
                && listing.groups().stream().noneMatch(GroupListing.Group::isOrphan);
    }
}
