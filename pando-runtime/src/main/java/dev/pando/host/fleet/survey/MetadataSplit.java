package dev.pando.host.fleet.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that a fleet's metadata group has <em>split</em> into parts that each have a leader and a quorum. That can
 * happen after the disks of its voters were copied or went back in time. The parts have different members, so Raft never
 * reunites them, and the fleet needs a rebuild. Runs on the event loop of the census.
 */
public final class MetadataSplit {
    private MetadataSplit() {}

    /** Fails unless the metadata group has split. Called before a rebuild, if a host has a quorum. */
    public static CompletableFuture<Boolean> require(Census census, ClusterId fleet) {
        return leaders(census, fleet).thenApply(leaders -> {
            if (leaders.isEmpty()) {
                throw new NotDoneException(MetadataGroup.HAS_QUORUM);
            }
            return true;
        });
    }

    /**
     * Returns the addresses of the parts' leaders, or none if the group has not split.
     *
     * <p>A deposed leader may not know of its successor yet. Each host that has claimed to lead must therefore still
     * lead after a linearizable read, which a deposed leader cannot do.
     */
    static CompletableFuture<List<String>> leaders(Census census, ClusterId fleet) {
        List<HostInfo> members = census.found().stream()
                .filter(host -> host.fleet().equals(fleet) && !host.details().isCopy())
                .toList();
        List<HostInfo> claimants =
                members.stream().filter(host -> host.details().isController()).toList();
        if (claimants.size() < 2 || awaitChoiceOfSide(members)) {
            return completedFuture(List.of());
        }
        return Async.forAll(claimants, host -> confirm(census, host)).thenApply(confirmed -> {
            List<String> leaders = confirmed.stream().flatMap(Optional::stream).toList();
            return leaders.size() < 2 ? List.of() : leaders;
        });
    }

    /** Moved hosts and their originals also have two leaders, but must never be brought into one fleet. */
    private static boolean awaitChoiceOfSide(List<HostInfo> members) {
        boolean hasTwins = members.stream().map(HostInfo::id).distinct().count() < members.size();
        return hasTwins || members.stream().anyMatch(host -> host.conflict().isPresent());
    }

    /** Returns the host's address if a quorum confirms that it leads. */
    private static CompletableFuture<Optional<String>> confirm(Census census, HostInfo host) {
        return census.call(host, new Request.Read(/* after= */ "", /* limit= */ 0))
                .handle((read, failure) -> {
                    if (failure != null || !read.isCurrent()) {
                        return Optional.empty();
                    }
                    return read.fleet().controller().filter(host.address()::equals);
                });
    }
}
