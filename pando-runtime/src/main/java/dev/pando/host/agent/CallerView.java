package dev.pando.host.agent;

import static dev.pando.access.HostCaller.FLEET_ADMIN;
import static dev.pando.access.HostCaller.FLEET_MONITOR;

import dev.pando.Fleet;
import dev.pando.access.HostCaller;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.metadata.Succession;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.storage.host.TrashEntry;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The part of a fleet that one caller may see. With an access policy, teams share a fleet but must not learn of each
 * other's groups, so {@link FleetServer} passes its responses through this class. Runs on the fleet's loop.
 *
 * <p>A policy in {@code mode audit} logs a request that lacks a grant, but lets it proceed. {@link HostCaller#may} and
 * {@link HostCaller#sees} are then true without a grant, so listings hide nothing. The checks of a single operation use
 * {@link HostCaller#isGranted}, which stays false, so that the missing grant is logged.
 *
 * <p>A {@code reference} to an operation is either its public id, or the negative token that its submitter chose.
 *
 * @param caller the sender of the request, with its roles
 */
record CallerView(HostCaller caller) {
    CallerScope scope() {
        if (caller.may(FLEET_ADMIN)) {
            return CallerScope.ADMINISTERS_FLEET;
        }
        return caller.may(FLEET_MONITOR) ? CallerScope.SEES_ALL_GROUPS : CallerScope.SEES_SOME_GROUPS;
    }

    Request.TrashListing trash(List<TrashEntry> entries) {
        return new Request.TrashListing(
                entries.stream().filter(entry -> caller.sees(entry.group())).toList());
    }

    /**
     * Returns a page of the groups. It filters before it applies the limit, because a client takes a short page as the
     * last one.
     */
    Request.Directory directory(Request.Read request, Fleet fleet, Metadata state, boolean isCurrent) {
        List<GroupRecord> groups = state.groups().entrySet().stream()
                .dropWhile(name -> name.getKey().compareTo(request.after()) <= 0)
                .filter(name -> caller.sees(name.getKey()))
                .limit(request.limit())
                .flatMap(name -> name.getValue().stream())
                .toList();
        Optional<Ledger> ledger = state.ledger().map(Ledger::withoutTombstones);
        if (caller.may(FLEET_MONITOR)) {
            return new Request.Directory(fleet, isCurrent, groups, ledger);
        }
        return new Request.Directory(filter(fleet, state), isCurrent, groups, ledger.map(all -> filter(all, state)));
    }

    private Fleet filter(Fleet fleet, Metadata state) {
        Set<Long> visible = state.operations().values().stream()
                .filter(operation -> isLimitedTo(operation, caller::sees))
                .map(OperationRecord::id)
                .collect(Collectors.toSet());
        List<Fleet.Operation> operations = fleet.operations().stream()
                .filter(operation -> visible.contains(operation.id()))
                .toList();
        return new Fleet(fleet.id(), fleet.controller(), fleet.problem(), fleet.hosts(), operations);
    }

    /**
     * Keeps only the successions of visible groups: the records of which clusters a recovery or adoption replaced.
     *
     * <p>The {@link Ledger} also has tombstones, the ids of deleted clusters. They are left out, and
     * {@code hasEarlierDeletions} marks them as incomplete.
     */
    private Ledger filter(Ledger ledger, Metadata state) {
        Map<ClusterId, Succession> successions = new LinkedHashMap<>();
        state.allGroups()
                .filter(group -> ledger.successions().containsKey(group.cluster()) && caller.sees(group.name()))
                .forEach(group -> successions.put(group.cluster(), state.successionOf(group.cluster())));
        return new Ledger(
                /* tombstones= */ Set.of(),
                /* hasEarlierDeletions= */ true,
                successions,
                ledger.lostHosts(),
                ledger.invitations(),
                ledger.origin());
    }

    /** Returns an operation that the caller may see. A denial does not name the operation's groups. */
    OperationRecord followed(Metadata state, long reference) {
        OperationRecord operation = state.operation(reference);
        // Deleting a group removes its name from a pending creation, which may leave no name to check a role against.
        // The submitter may still follow that creation, and proves who it is by knowing the token.
        boolean isOwnAndEmptied = reference < 0
                && operation.goal().creates()
                && groupsOf(operation).isEmpty();
        boolean isVisible =
                isOwnAndEmptied || caller.isGranted(FLEET_MONITOR) || isLimitedTo(operation, this::hasRoleOn);
        if (!isVisible) {
            caller.require("follow operation " + operation.id(), FLEET_MONITOR); // throws, except in mode audit
        }
        return operation;
    }

    /**
     * Checks that the caller may cancel an operation, and returns the command. A merge of fleets can give the id to
     * another operation after this check, so the command uses the token unless the caller may cancel all operations.
     */
    Command.Cancel cancellation(Metadata state, long reference) {
        OperationRecord operation = state.operation(reference);
        // A denial must not name a group that is hidden from the caller. For such an operation, pass no groups:
        // requireAdminOf then requires the admin role on the whole fleet.
        Set<String> groups = isLimitedTo(operation, this::hasRoleOn) ? groupsOf(operation) : Set.of();
        caller.requireAdminOf("cancel operation " + operation.id(), groups);
        return new Command.Cancel(caller.may(FLEET_ADMIN) ? reference : operation.token());
    }

    private boolean hasRoleOn(String group) {
        return caller.isGranted(HostCaller.toSee(group));
    }

    /** Returns whether an operation affects only named groups, all of which pass the test. */
    private static boolean isLimitedTo(OperationRecord operation, Predicate<String> groups) {
        Set<String> names = groupsOf(operation);
        return !operation.goal().movesReplicas()
                && !names.isEmpty()
                && names.stream().allMatch(groups);
    }

    private static Set<String> groupsOf(OperationRecord operation) {
        Set<String> names = new LinkedHashSet<>(operation.goal().names());
        names.addAll(operation.progress().groups());
        return names;
    }
}
