package dev.pando.host.fleet.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.storage.host.TrashEntry;
import dev.pando.transport.HostPacket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests from which a {@link Survey} is made. Once a {@link Census} has found the hosts, this class reads
 * each host's replicas, page by page. It also reads the <em>directory</em>, the fleet's own record of its groups.
 *
 * <p>Clients, hosts and the controller call it, each on its own event loop.
 */
public final class Surveyor {
    private static final int MAX_REPLICAS_PER_HOST = 1_000_000;
    private static final int NAMES_PER_PAGE = 4_096;

    private final Census census;
    private final Request.@Nullable Directory directory;

    /** The groups of interest; empty for all. */
    private final Set<String> names;

    private final Map<String, List<HostPacket.Replica>> replicasByHost = new TreeMap<>();
    private final Map<String, List<TrashEntry>> trashByHost = new TreeMap<>();
    private final Notices notices = new Notices();

    private Surveyor(Census census, Request.@Nullable Directory directory, Set<String> names) {
        this.census = census;
        this.directory = directory;
        this.names = names;
    }

    /**
     * Asks each host of a census for its replicas.
     *
     * @param directory read before this call; null if there is no fleet
     * @param names the groups of interest, or none for all
     */
    public static CompletableFuture<Survey> survey(
            Census census, Request.@Nullable Directory directory, Set<String> names) {
        return new Surveyor(census, directory, names).run();
    }

    private CompletableFuture<Survey> run() {
        // With more names than fit in a page, the hosts send all their replicas, and the survey filters them.
        boolean fitsInPage = names.size() <= HostPacket.ReplicaPage.MAX_REPLICAS;
        List<String> requested = fitsInPage ? List.copyOf(new TreeSet<>(names)) : List.of();
        return Async.forAll(census.found(), host -> readHost(host, requested))
                .thenCompose(done -> readTrashes())
                .thenCompose(done -> findRivalLeaders())
                .thenApply(rivals ->
                        new Survey(census, directory, replicasByHost, trashByHost, notices, rivals, this::isWanted));
    }

    private CompletableFuture<List<String>> findRivalLeaders() {
        return Optional.ofNullable(directory)
                .flatMap(read -> read.fleet().id())
                .map(fleet -> MetadataSplit.leaders(census, fleet))
                .orElseGet(() -> completedFuture(List.of()));
    }

    private boolean isWanted(String name) {
        return names.isEmpty() || names.contains(name);
    }

    private CompletableFuture<Boolean> readHost(HostInfo host, List<String> requested) {
        return readReplicas(host, requested, new ArrayList<>())
                .thenCompose(listed -> confirmAbsences(host, listed))
                .handle((replicas, failure) -> {
                    if (failure == null) {
                        replicasByHost.put(host.address(), replicas);
                    } else {
                        onFailure(host, Failures.unchecked(failure));
                    }
                    return true;
                });
    }

    /** Counts a host as down. A denial instead fails a survey of named groups, whose caller is about to act on them. */
    private void onFailure(HostInfo host, RuntimeException failure) {
        if (failure instanceof AccessDeniedException && !names.isEmpty()) {
            throw failure;
        }
        census.fail(host.address(), failure);
    }

    /**
     * Makes sure that a host really lacks the groups that it did not list. Its access policy may hide a group from this
     * caller. That replica would count as lost, and a restore could then replace a working group. This method therefore
     * asks for the absent groups by name: a host denies such a request if it hides one of them.
     */
    private CompletableFuture<List<HostPacket.Replica>> confirmAbsences(
            HostInfo host, List<HostPacket.Replica> listed) {
        if (!host.details().isFiltered()) {
            return completedFuture(listed);
        }
        Set<String> absent = new TreeSet<>(names);
        if (directory != null && names.isEmpty()) {
            directory.groups().forEach(group -> absent.add(group.name()));
        }
        listed.forEach(replica -> absent.remove(replica.group()));
        if (absent.isEmpty()) {
            return completedFuture(listed);
        }
        return readReplicas(host, List.copyOf(absent), new ArrayList<>())
                .thenApply(more -> Stream.concat(listed.stream(), more.stream()).toList());
    }

    /** Reads each trash that is not empty. A host that fails now is left out, because no plan depends on its trash. */
    private CompletableFuture<List<Boolean>> readTrashes() {
        List<HostInfo> hosts = census.found().stream()
                .filter(host -> host.details().trashEntries() > 0)
                .toList();
        return Async.forAll(hosts, host -> Async.succeeds(readTrash(host)));
    }

    private CompletableFuture<Void> readTrash(HostInfo host) {
        return census.call(host, new Request.ListTrash())
                .thenAccept(listing -> trashByHost.put(host.address(), listing.entries()));
    }

    /** Reads the pages that follow the replicas received so far, and adds them to that list. */
    private CompletableFuture<List<HostPacket.Replica>> readReplicas(
            HostInfo host, List<String> requested, List<HostPacket.Replica> received) {
        Request.Inspect request = new Request.Inspect(requested, lastName(received));
        return census.call(host, request).thenCompose(inspection -> {
            HostPacket.ReplicaPage page = inspection.page();
            inspection.notices().ifPresent(notices::add);
            inspection.failures().ifPresent(notices::addFailures);
            if (!isValid(page, received)) {
                throw new NotDoneException(
                        "Host " + host.address() + " sent an invalid list of replicas. Check its version.");
            }
            received.addAll(page.replicas());
            if (page.isLast()) {
                return completedFuture(received);
            }
            return readReplicas(host, requested, received);
        });
    }

    /** Checks that the names are valid and ascending, and that a faulty host cannot keep the paging going forever. */
    private static boolean isValid(HostPacket.ReplicaPage page, List<HostPacket.Replica> received) {
        String previous = lastName(received);
        for (HostPacket.Replica replica : page.replicas()) {
            String name = replica.group();
            if (!GroupNames.isValid(name) || name.compareTo(previous) <= 0) {
                return false;
            }
            previous = name;
        }
        boolean mayHaveNextPage = !page.replicas().isEmpty() && received.size() < MAX_REPLICAS_PER_HOST;
        return page.isLast() || mayHaveNextPage;
    }

    private static String lastName(List<HostPacket.Replica> replicas) {
        return replicas.isEmpty() ? "" : replicas.get(replicas.size() - 1).group();
    }

    /** Reads all groups of a host's fleet. */
    public static CompletableFuture<Request.Directory> directory(Census census, HostInfo host) {
        return readDirectory(census, host, new ArrayList<>(), /* wasCurrent= */ true);
    }

    /** @param wasCurrent whether every earlier page came from a linearizable read */
    private static CompletableFuture<Request.Directory> readDirectory(
            Census census, HostInfo host, List<GroupRecord> received, boolean wasCurrent) {
        String after =
                received.isEmpty() ? "" : received.get(received.size() - 1).name();
        return census.call(host, new Request.Read(after, NAMES_PER_PAGE)).thenCompose(page -> {
            received.addAll(page.groups());
            boolean isCurrent = wasCurrent && page.isCurrent();
            boolean isLastPage = page.groups().size() < NAMES_PER_PAGE;
            if (isLastPage) {
                return completedFuture(new Request.Directory(page.fleet(), isCurrent, received, page.ledger()));
            }
            return readDirectory(census, host, received, isCurrent);
        });
    }
}
