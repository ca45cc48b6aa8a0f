package dev.pando.host.fleet.metadata;

import dev.pando.Fleet.Operation.State;
import dev.pando.GroupExistsException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Server;
import dev.pando.host.fleet.metadata.Goal.Kind;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A second, simple implementation of {@link MetadataMachine}, with which {@link MetadataModelTest} compares the real
 * one. It states over flat lists what each {@link Command} should do. It uses the state machine's records as plain
 * data, and calls none of their logic. It omits the messages and the bounds on the number of operations.
 *
 * <p>A <i>binding</i> is a cluster that is being created for a name, and gets the name when it is activated. An
 * <i>orphan</i> is a cluster that keeps its data without holding its name. A <i>token</i> is the negative number by
 * which a caller identifies its operation. A host is <i>awaited</i> while the fleet knows of it but has not imported
 * its groups, so no name is known to be free. In a merge, one fleet <i>dissolves</i>, and its successor <i>absorbs</i>
 * it.
 */
final class MetadataModel {
    private static final Set<Kind> CREATIONS = Set.of(Kind.CREATE, Kind.ENSURE, Kind.RESTORE);
    private static final Set<Kind> DELETIONS = Set.of(Kind.DELETE, Kind.DELETE_CLUSTER);
    private static final Progress CANCELLED = new Progress(State.CANCELLED, List.of(), List.of(), 0, "", "", List.of());

    /** The token of a binding that belongs to no operation. */
    private static final long NO_OPERATION = 0;

    private final Map<String, HostRecord> hosts = new TreeMap<>();
    private final List<Command.Bind> bindings = new ArrayList<>();
    private final Set<ClusterId> imported = new HashSet<>();

    /** In the order of their last change. */
    private final List<GroupRecord> groups = new ArrayList<>();

    /** In the order of their last progress. */
    private final List<OperationRecord> operations = new ArrayList<>();

    private Lineage lineage = new Lineage(ClusterId.UNKNOWN, false, ClusterId.UNKNOWN, List.of(), List.of());
    private long term;

    /** A {@link MetadataMachine.Result} without its message. */
    record Outcome(boolean wasFound, String exception) {
        static final Outcome DONE = new Outcome(true, "");
        static final Outcome NOT_FOUND = new Outcome(false, "");
        static final Outcome NOT_DONE = rejected(NotDoneException.class);
        static final Outcome EXISTS = rejected(GroupExistsException.class);
        static final Outcome RETRY = rejected(NoLeaderException.class);

        private static Outcome rejected(Class<? extends RaftException> type) {
            return new Outcome(false, type.getName());
        }
    }

    /** Returns the expected state, given the two counters that the model does not keep. */
    Metadata state(long index, long removals) {
        return new Metadata(
                index,
                term,
                removals,
                lineage,
                new TreeMap<>(hosts),
                groups.stream().collect(Collectors.groupingBy(GroupRecord::name)),
                bindings.stream().collect(Collectors.toMap(Command.Bind::cluster, Function.identity())),
                Set.copyOf(imported),
                operations.stream().collect(Collectors.toMap(OperationRecord::token, Function.identity())),
                Optional.empty());
    }

    List<Long> tokensInOrder() {
        return operations.stream().map(OperationRecord::token).toList();
    }

    Outcome apply(Command command) {
        boolean isDissolved = !lineage.successor().equals(ClusterId.UNKNOWN);
        if (isDissolved) {
            return command instanceof Command.Dissolve ? Outcome.DONE : Outcome.RETRY;
        } else if (command instanceof Command.Fenced fenced) {
            return fenced(fenced);
        } else if (command instanceof Command.Submit submit) {
            return submit(submit.token(), submit.goal());
        } else if (command instanceof Command.Cancel cancel) {
            return cancel(cancel.operation());
        } else if (command instanceof Command.Bind bind) {
            return bind(bind);
        } else if (command instanceof Command.Activate activate) {
            return activate(activate.group());
        } else if (command instanceof Command.Undrain undrain) {
            return undrain(undrain.host());
        } else if (command instanceof Command.RemoveHost remove) {
            return removeHost(remove.host());
        } else if (command instanceof Command.Dissolve dissolve) {
            return dissolve(dissolve.into(), dissolve.names());
        }
        applyUnconditional(command);
        return Outcome.DONE;
    }

    /** Applies a command that is never rejected, although it may have no effect. */
    private void applyUnconditional(Command command) {
        if (command instanceof Command.TakeOver) {
            bindings.removeIf(binding -> binding.token() != NO_OPERATION);
        } else if (command instanceof Command.Abandon abandon) {
            bindings.removeIf(binding -> binding.cluster().equals(abandon.cluster()));
        } else if (command instanceof Command.Advance advance) {
            advance(advance.token(), advance.progress());
        } else if (command instanceof Command.Forget forget) {
            group(forget.name(), forget.cluster()).ifPresent(this::delete);
        } else if (command instanceof Command.Adopt adopt) {
            adopt(adopt.name(), adopt.cluster());
        } else if (command instanceof Command.Report report) {
            report.replicas().forEach(sighting -> report(report.host(), sighting));
        } else if (command instanceof Command.Register register) {
            register(register);
        } else if (command instanceof Command.Expect expect) {
            expect(expect);
        } else if (command instanceof Command.Drain drain) {
            running(drain.token())
                    .ifPresent(operation -> setDrained(operation.goal().hosts(), true));
        } else if (command instanceof Command.Init init) {
            lineage = init.lineage();
            init.expected().forEach(host -> hosts.putIfAbsent(host.address(), host));
        } else {
            absorb(((Command.Absorb) command).dissolved());
        }
    }

    /** A controller's term counts even if its command is rejected. */
    private Outcome fenced(Command.Fenced fenced) {
        if (fenced.term() < term) {
            return Outcome.RETRY;
        }
        term = fenced.term();
        return apply(fenced.command());
    }

    // Operations

    private Outcome submit(long token, Goal goal) {
        if (tokensInOrder().contains(token)) {
            return Outcome.DONE;
        }
        if (DELETIONS.contains(goal.kind())) {
            return submitDeletion(token, goal);
        }
        if (goal.kind() == Kind.CREATE || goal.kind() == Kind.RESTORE) {
            Outcome availability = availability(goal.names(), rival -> true);
            if (!availability.equals(Outcome.DONE)) {
                return availability;
            }
            bindings.removeIf(binding -> goal.names().contains(binding.name()));
        }
        addOperation(token, goal, inProgress(List.of(), goal.names().size()));
        return Outcome.DONE;
    }

    private Outcome submitDeletion(long token, Goal goal) {
        boolean isByName = goal.kind() == Kind.DELETE;
        List<GroupRecord> doomed = new ArrayList<>();
        for (String name : goal.names()) {
            List<GroupRecord> matches = groups.stream()
                    .filter(group -> group.name().equals(name))
                    .filter(group ->
                            isByName ? !group.isOrphan() : goal.clusters().contains(group.cluster()))
                    .toList();
            if (matches.size() > 1) {
                return Outcome.NOT_DONE;
            }
            if (matches.isEmpty() && awaitsAnyHost()) {
                return Outcome.RETRY;
            }
            doomed.addAll(matches);
        }
        doomed.forEach(this::delete);
        if (isByName) {
            goal.names().forEach(this::stopCreating);
        }
        Set<ClusterId> clusters = doomed.stream().map(GroupRecord::cluster).collect(Collectors.toSet());
        List<String> names = doomed.stream().map(GroupRecord::name).toList();
        addOperation(token, changed(goal, goal.names(), clusters), inProgress(names, 0));
        return Outcome.DONE;
    }

    private void addOperation(long token, Goal goal, Progress progress) {
        long highestId =
                operations.stream().mapToLong(OperationRecord::id).max().orElse(0);
        OperationRecord added = new OperationRecord(token, highestId + 1, goal, progress);
        int position = tokensInOrder().indexOf(token);
        if (position < 0) {
            operations.add(added);
        } else {
            operations.set(position, added); // the caller submitted it to both fleets of a merge
        }
    }

    /** Cancels an operation, given its token (negative) or its id (positive). */
    private Outcome cancel(long reference) {
        Optional<OperationRecord> found = operations.stream()
                .filter(operation -> reference == (reference < 0 ? operation.token() : operation.id()))
                .findFirst();
        if (found.isEmpty()) {
            return Outcome.NOT_DONE;
        }
        if (!isRunning(found.get())) {
            return Outcome.NOT_FOUND;
        }
        if (DELETIONS.contains(found.get().goal().kind())) {
            return Outcome.NOT_DONE;
        }
        advance(found.get().token(), CANCELLED);
        return Outcome.DONE;
    }

    /** An operation that has ended never changes again. */
    private void advance(long token, Progress report) {
        OperationRecord operation = running(token).orElse(null);
        if (operation == null) {
            return;
        }
        Progress sum = new Progress(
                report.state(),
                joined(operation.progress().groups(), report.groups()),
                joined(operation.progress().steps(), report.steps()),
                report.remaining(),
                report.exception(),
                report.message(),
                report.warnings());
        operations.remove(operation);
        operations.add(new OperationRecord(token, operation.id(), operation.goal(), sum));
        if (report.state() != State.RUNNING) {
            bindings.removeIf(binding -> binding.token() == token);
        }
    }

    private Optional<OperationRecord> running(long token) {
        return operations.stream()
                .filter(operation -> operation.token() == token && isRunning(operation))
                .findFirst();
    }

    private static boolean isRunning(OperationRecord operation) {
        return operation.progress().state() == State.RUNNING;
    }

    private static boolean isCreating(OperationRecord operation, String name) {
        return isRunning(operation)
                && CREATIONS.contains(operation.goal().kind())
                && operation.goal().names().contains(name);
    }

    // Groups

    /** Returns DONE if all names are free: no group holds one, and no rival operation is creating one. */
    private Outcome availability(Set<String> names, Predicate<OperationRecord> isRival) {
        for (String name : names) {
            boolean isReserved = operations.stream().filter(isRival).anyMatch(rival -> isCreating(rival, name));
            if (isInUse(name) || isReserved) {
                return Outcome.EXISTS;
            }
        }
        return awaitsAnyHost() ? Outcome.RETRY : Outcome.DONE;
    }

    /** A host's own creation yields to every operation. An operation yields only to another's restore. */
    private Outcome bind(Command.Bind bind) {
        Predicate<OperationRecord> isRival = other -> true;
        if (bind.token() != NO_OPERATION) {
            boolean isWanted = running(bind.token())
                    .filter(operation -> operation.goal().names().contains(bind.name()))
                    .isPresent();
            if (!isWanted) {
                return Outcome.NOT_DONE;
            }
            isRival = other -> other.token() != bind.token() && other.goal().kind() == Kind.RESTORE;
        }
        Outcome availability = availability(Set.of(bind.name()), isRival);
        if (availability.equals(Outcome.DONE)) {
            bindings.removeIf(earlier -> earlier.cluster().equals(bind.cluster()));
            bindings.add(bind);
        }
        return availability;
    }

    private Outcome activate(GroupRecord group) {
        if (isInUse(group.name())) {
            return Outcome.EXISTS;
        }
        Optional<Command.Bind> winner = bindings.stream()
                .filter(binding -> binding.cluster().equals(group.cluster()))
                .findFirst();
        if (winner.isEmpty()) {
            return Outcome.NOT_DONE;
        }
        store(group, group.isOrphan());
        bindings.removeIf(binding -> binding.name().equals(group.name()));
        running(winner.get().token()).ifPresent(creation -> {
            int remaining = Math.max(0, creation.progress().remaining() - 1);
            advance(creation.token(), inProgress(List.of(group.name()), remaining));
        });
        return Outcome.DONE;
    }

    private void adopt(String name, ClusterId cluster) {
        if (!isInUse(name)) {
            group(name, cluster).ifPresent(orphan -> store(orphan, /* isOrphan= */ false));
        }
    }

    private void delete(GroupRecord group) {
        groups.remove(group);
        if (!group.isOrphan()) {
            stopCreating(group.name());
        }
    }

    /** Keeps whatever began before a deletion from bringing the name back. */
    private void stopCreating(String name) {
        bindings.removeIf(binding -> binding.name().equals(name));
        operations.replaceAll(operation -> isCreating(operation, name) ? without(operation, name) : operation);
    }

    /** Only a newer roster replaces a known one, and a cluster is imported at most once. */
    private void report(String host, Command.Sighting sighting) {
        GroupRecord seen = sighting.group();
        GroupRecord recorded = group(seen.name(), seen.cluster()).orElse(null);
        if (recorded == null && !wasEverRegistered(seen.cluster())) {
            importCluster(host, sighting);
        } else if (recorded != null && seen.rosterIndex() > recorded.rosterIndex()) {
            storeRoster(seen, recorded.isOrphan(), recorded.members());
        }
    }

    private void importCluster(String host, Command.Sighting sighting) {
        GroupRecord seen = sighting.group();
        imported.add(seen.cluster());
        for (GroupRecord old : List.copyOf(groups)) {
            boolean wasRecoveredFrom = old.name().equals(seen.name())
                    && old.members().stream()
                            .anyMatch(member -> member.server().id().equals(sighting.replica()));
            if (wasRecoveredFrom && !old.isOrphan()) {
                store(old, /* isOrphan= */ true);
            }
        }
        boolean cameWithItsHost = !hosts.containsKey(host) || isAwaited(hosts.get(host));
        storeRoster(seen, isInUse(seen.name()) && !cameWithItsHost, List.of());
    }

    private void storeRoster(GroupRecord group, boolean isOrphan, List<RosterEntry> formerMembers) {
        store(group, isOrphan);
        if (!isOrphan) {
            group.members().forEach(member -> expectHostOf(member.server(), formerMembers));
        }
    }

    private void store(GroupRecord group, boolean isOrphan) {
        group(group.name(), group.cluster()).ifPresent(groups::remove);
        groups.add(new GroupRecord(
                group.name(), group.cluster(), isOrphan, group.rosterIndex(), group.members(), group.leader()));
    }

    private Optional<GroupRecord> group(String name, ClusterId cluster) {
        return groups.stream()
                .filter(group -> group.name().equals(name) && group.cluster().equals(cluster))
                .findFirst();
    }

    private boolean isInUse(String name) {
        return groups.stream().anyMatch(group -> group.name().equals(name) && !group.isOrphan());
    }

    private boolean wasEverRegistered(ClusterId cluster) {
        // The halves of a cluster id that a fleet has issued combine to the low half of that fleet's id.
        long issuer = cluster.high() ^ cluster.low();
        List<ClusterId> fleets = joined(List.of(lineage.id()), lineage.merged());
        return imported.contains(cluster) || fleets.stream().anyMatch(fleet -> fleet.low() == issuer);
    }

    // Hosts

    /** A new member's host is expected. A host that is known only from a roster moves with its member. */
    private void expectHostOf(Server member, List<RosterEntry> formerMembers) {
        if (UnknownAddress.is(member.address())) {
            return;
        }
        for (RosterEntry former : formerMembers) {
            if (former.server().id().equals(member.id())) {
                String formerAddress = former.server().address();
                boolean isKnownOnlyFromRoster = unknownHost(formerAddress).equals(hosts.get(formerAddress));
                if (!isKnownOnlyFromRoster) {
                    return;
                }
                hosts.remove(formerAddress);
            }
        }
        hosts.putIfAbsent(member.address(), unknownHost(member.address()));
    }

    private void expect(Command.Expect expect) {
        HostRecord host = hosts.getOrDefault(expect.host(), unknownHost(expect.host()));
        boolean isSameHost = expect.id() == null || expect.id().equals(host.id());
        put(new HostRecord(host.address(), host.id(), host.zone(), host.isEnrolled() && isSameHost, host.isDrained()));
    }

    /** Being drained follows a host's id to a new address, and stays with an address that gets a new id. */
    private void register(Command.Register register) {
        HostRecord occupant = hosts.get(register.host());
        HostRecord self = hosts.values().stream()
                .filter(host -> register.id().equals(host.id()))
                .findFirst()
                .orElse(occupant);
        if (self != null && !self.address().equals(register.host())) {
            hosts.remove(self.address());
            // A drained host whose address is taken keeps its record, at the address that has become free.
            if (occupant != null && occupant.isDrained() && occupant.id() != null) {
                put(new HostRecord(self.address(), occupant.id(), occupant.zone(), occupant.isEnrolled(), true));
            }
        }
        boolean isDrained = self != null && self.isDrained();
        put(new HostRecord(register.host(), register.id(), register.zone(), /* isEnrolled= */ true, isDrained));
    }

    private Outcome undrain(String address) {
        if (!hosts.containsKey(address)) {
            return Outcome.NOT_DONE;
        }
        setDrained(List.of(address), false);
        for (OperationRecord operation : List.copyOf(operations)) {
            if (operation.goal().hosts().contains(address)) {
                advance(operation.token(), CANCELLED);
            }
        }
        return Outcome.DONE;
    }

    private void setDrained(List<String> addresses, boolean isDrained) {
        hosts.replaceAll((address, host) -> addresses.contains(address)
                ? new HostRecord(address, host.id(), host.zone(), host.isEnrolled(), isDrained)
                : host);
    }

    private Outcome removeHost(String address) {
        bindings.removeIf(binding -> binding.founder().equals(address));
        HostRecord removed = hosts.remove(address);
        return removed == null ? Outcome.NOT_FOUND : Outcome.DONE;
    }

    private void put(HostRecord host) {
        hosts.put(host.address(), host);
    }

    private boolean awaitsAnyHost() {
        return hosts.values().stream().anyMatch(MetadataModel::isAwaited);
    }

    private static boolean isAwaited(HostRecord host) {
        return !host.isEnrolled() && !host.isDrained();
    }

    private static HostRecord unknownHost(String address) {
        return new HostRecord(address, null, "", /* isEnrolled= */ false, /* isDrained= */ false);
    }

    // Merges

    private Outcome dissolve(Lineage into, Set<String> itsNames) {
        boolean sharesAName = groups.stream().anyMatch(group -> itsNames.contains(group.name()));
        boolean bringsGroupsToDeclaredFleet = into.isDeclared() && !groups.isEmpty();
        if (lineage.isDeclared() || sharesAName || bringsGroupsToDeclaredFleet) {
            return Outcome.NOT_DONE;
        }
        // Of two fleets that await each other's hosts, only the one with the higher id dissolves.
        boolean hasHigherId = lineage.id().high() > into.id().high();
        if (awaitsAnyHost() && !hasHigherId) {
            return Outcome.RETRY;
        }
        lineage = new Lineage(lineage.id(), false, into.id(), lineage.merged(), lineage.predecessors());
        return Outcome.DONE;
    }

    /** A fleet is absorbed once, by its successor. What either fleet has deleted or imported stays so. */
    private void absorb(Metadata other) {
        Lineage absorbed = other.lineage();
        boolean isSuccessor =
                joined(List.of(lineage.id()), lineage.predecessors()).contains(absorbed.successor());
        if (!isSuccessor || lineage.predecessors().contains(absorbed.id())) {
            return;
        }
        for (HostRecord host : other.hosts().values()) {
            if (!hosts.containsKey(host.address()) || isAwaited(hosts.get(host.address()))) {
                put(host);
            }
        }
        other.groups().values().stream()
                .flatMap(List::stream)
                .filter(group -> !wasEverRegistered(group.cluster()))
                .forEach(group -> store(group, group.isOrphan()));
        imported.addAll(other.imported());
        for (OperationRecord operation : other.operations().values()) {
            addOperation(operation.token(), operation.goal(), operation.progress());
        }
        lineage = new Lineage(
                lineage.id(),
                lineage.isDeclared(),
                ClusterId.UNKNOWN,
                joined(lineage.merged(), joined(absorbed.merged(), List.of(absorbed.id()))),
                joined(lineage.predecessors(), joined(absorbed.predecessors(), List.of(absorbed.id()))));
    }

    // Values

    private static OperationRecord without(OperationRecord operation, String name) {
        Set<String> names = new LinkedHashSet<>(operation.goal().names());
        names.remove(name);
        Goal goal = changed(operation.goal(), names, operation.goal().clusters());
        return new OperationRecord(operation.token(), operation.id(), goal, operation.progress());
    }

    private static Goal changed(Goal goal, Set<String> names, Set<ClusterId> clusters) {
        return new Goal(
                goal.kind(), names, goal.replicas(), goal.backups(), clusters, goal.hosts(), goal.parallelism());
    }

    private static Progress inProgress(List<String> groups, int remaining) {
        return new Progress(State.RUNNING, groups, List.of(), remaining, "", "", List.of());
    }

    private static <T> List<T> joined(Collection<T> first, Collection<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
