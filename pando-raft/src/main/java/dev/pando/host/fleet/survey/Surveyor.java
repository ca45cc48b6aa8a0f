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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the replicas of hosts and the groups of a fleet, page by page. Runs on the caller's loop. */
public final class Surveyor {
    private static final int MAX_REPLICAS_PER_HOST = 1_000_000;
    private static final int NAMES_PER_PAGE = 4_096;

    private Surveyor() {}

    /**
     * Asks each host of a census for its replicas.
     *
     * @param directory read before this call; null if there is no fleet
     * @param names the groups of interest, or none for all
     */
    public static CompletableFuture<Survey> survey(
            Census census, Request.@Nullable Directory directory, Set<String> names) {
        List<String> few =
                names.size() <= HostPacket.ReplicaPage.MAX_REPLICAS ? List.copyOf(new TreeSet<>(names)) : List.of();
        Map<String, List<HostPacket.Replica>> replicas = new TreeMap<>();
        return Async.forAll(census.found(), host -> replicas(census, host, few, new ArrayList<>())
                        .thenCompose(all -> confirmAbsences(census, host, directory, names, all))
                        .handle((all, failure) -> {
                            if (failure == null) {
                                replicas.put(host.address(), all);
                            } else {
                                onFailure(census, host, names, Failures.unchecked(failure));
                            }
                            return true;
                        }))
                .thenCompose(done -> trash(census))
                .thenApply(trash -> new Survey(
                        census, directory, replicas, trash, name -> names.isEmpty() || names.contains(name)));
    }

    /** A denial fails a survey of named groups, because its caller is about to act on them. */
    private static void onFailure(Census census, HostInfo host, Set<String> names, RuntimeException failure) {
        if (failure instanceof AccessDeniedException && !names.isEmpty()) {
            throw failure;
        }
        census.fail(host.address(), failure);
    }

    /**
     * While hosts have different policies, one may hide a group that the directory shows. The replica would count as
     * lost, and a restore could replace the group. A host denies a request that names a hidden group, so this asks by name.
     */
    private static CompletableFuture<List<HostPacket.Replica>> confirmAbsences(
            Census census,
            HostInfo host,
            Request.@Nullable Directory directory,
            Set<String> names,
            List<HostPacket.Replica> listed) {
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
        return replicas(census, host, List.copyOf(absent), new ArrayList<>())
                .thenApply(more -> Stream.concat(listed.stream(), more.stream()).toList());
    }

    /** Reads each trash that is not empty. A host that fails now is left out, because no plan depends on its trash. */
    private static CompletableFuture<Map<String, List<TrashEntry>>> trash(Census census) {
        List<HostInfo> hosts = census.found().stream()
                .filter(host -> host.details().trashEntries() > 0)
                .toList();
        Map<String, List<TrashEntry>> trash = new TreeMap<>();
        return Async.forAll(
                        hosts,
                        host -> Async.succeeds(census.call(host, new Request.ListTrash())
                                .thenAccept(listing -> trash.put(host.address(), listing.entries()))))
                .thenApply(done -> trash);
    }

    private static CompletableFuture<List<HostPacket.Replica>> replicas(
            Census census, HostInfo host, List<String> names, List<HostPacket.Replica> all) {
        return census.call(host, new Request.Inspect(names, lastName(all))).thenCompose(page -> {
            boolean isValid = page.isLast() || (!page.replicas().isEmpty() && all.size() < MAX_REPLICAS_PER_HOST);
            for (HostPacket.Replica replica : page.replicas()) {
                isValid &=
                        GroupNames.isValid(replica.group()) && replica.group().compareTo(lastName(all)) > 0;
                all.add(replica);
            }
            if (!isValid) {
                throw new NotDoneException(
                        "Host " + host.address() + " sent an invalid list of replicas. Check its version.");
            }
            return page.isLast() ? completedFuture(all) : replicas(census, host, names, all);
        });
    }

    private static String lastName(List<HostPacket.Replica> replicas) {
        return replicas.isEmpty() ? "" : replicas.get(replicas.size() - 1).group();
    }

    /** Reads all groups of a host's fleet. */
    public static CompletableFuture<Request.Directory> directory(Census census, HostInfo host) {
        return directory(census, host, new ArrayList<>(), true);
    }

    private static CompletableFuture<Request.Directory> directory(
            Census census, HostInfo host, List<GroupRecord> all, boolean wasCurrent) {
        return census.call(
                        host,
                        new Request.Read(
                                all.isEmpty() ? "" : all.get(all.size() - 1).name(), NAMES_PER_PAGE))
                .thenCompose(page -> {
                    all.addAll(page.groups());
                    boolean isCurrent = wasCurrent && page.isCurrent();
                    return page.groups().size() < NAMES_PER_PAGE
                            ? completedFuture(new Request.Directory(page.fleet(), isCurrent, all, page.ledger()))
                            : directory(census, host, all, isCurrent);
                });
    }
}
