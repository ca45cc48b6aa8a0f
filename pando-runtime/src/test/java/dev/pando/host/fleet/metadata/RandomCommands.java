package dev.pando.host.fleet.metadata;

import dev.pando.Fleet.Operation.State;
import dev.pando.RebalanceReport;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.host.fleet.metadata.Goal.Kind;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket.Role;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Generates the commands of {@link MetadataModelTest} and {@link LedgerInvariantsTest}. They use few names, hosts and
 * ids, so that they often collide, and most of them refer to what the fleet has at that moment. {@link MetadataModel}
 * defines the terms.
 *
 * <p>The parameter {@code own} is the state of the fleet that will receive the command. The numbers in {@code oneIn}
 * and in the switches only set how often each case occurs.
 *
 * <p>When you add a command to a fleet's metadata, generate it here too.
 */
final class RandomCommands {
    /** Fleets have the ids from 1 to this number. A test need not run all of them. */
    private static final int FLEETS = 4;

    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> HOSTS = List.of("h1:1", "h2:1", "h3:1");
    private static final int MEMBERS = 4;
    private static final int CLUSTERS_PER_NAME_AND_ISSUER = 3;
    private static final int MAX_ROSTER_INDEX = 8;
    private static final int TOKENS = 60;
    private static final int REPLICAS = 3;
    private static final long NO_OPERATION = 0;

    private final RandomGenerator random;

    RandomCommands(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the first command of a fleet, which may have been declared or rebuilt from another. */
    Command.Init init(int fleet) {
        int next = fleet % FLEETS + 1;
        List<ClusterId> predecessors = oneIn(4) ? List.of(fleetId(next)) : List.of();
        List<HostRecord> expected =
                oneOrTwoOf(HOSTS).stream().map(HostRecord::expected).toList();
        boolean isDeclared = oneIn(6);
        return new Command.Init(Lineage.of(fleetId(fleet), isDeclared, predecessors), expected);
    }

    /** Returns a command for a fleet. Some come from the current controller, its predecessor or its successor. */
    Command next(Metadata own, List<Metadata> others) {
        if (oneIn(12)) {
            return mergeCommand(own, oneOf(others));
        }
        Command command = switch (random.nextInt(3)) {
            case 0 -> hostCommand(own);
            case 1 -> groupCommand(own);
            default -> operationCommand(own);
        };
        boolean isFromController = oneIn(4);
        if (!isFromController) {
            return command;
        }
        int termOffset = random.nextInt(-1, 2);
        return new Command.Fenced(Math.max(0, own.term() + termOffset), command);
    }

    /** Like {@link #next}, with the commands of protocol level 4 except for a rebuild. */
    Command nextWithLedger(Metadata own, List<Metadata> others) {
        GroupRecord target = group(own);
        Lineage other = oneOf(others).lineage();
        return switch (random.nextInt(24)) {
            case 0 -> new Command.Upgrade();
            case 1, 2, 3 -> new Command.Import(List.of(claim(own), claim(own)));
            case 4, 5 -> new Command.Assign(target.name(), target.cluster(), Set.copyOf(own.owners(target.name())));
            case 6 -> oneIn(4) ? new Command.Cede(other) : new Command.Invite(oneOf(HOSTS), other.id());
            case 7 -> new Command.MarkCopy(oneIn(4) ? other.id() : own.lineage().id(), oneIn(2));
            case 8 -> new Command.Submit(anyToken(), restoreOver(target));
            default -> next(own, others);
        };
    }

    Command.Rebuild rebuild(Metadata predecessor) {
        Origin.Relocation moved = new Origin.Relocation(predecessor.lineage().id(), member(), oneOf(HOSTS));
        Origin origin = new Origin(oneOrTwoOf(HOSTS), oneIn(2) ? List.of(moved) : List.of(), false);
        return new Command.Rebuild(
                origin, predecessor.excerpt(predecessor.groups().keySet()));
    }

    private Goal restoreOver(GroupRecord lost) {
        return Goal.restore(
                Map.of(lost.name(), new Goal.Upload(1, oneOrTwoOf(HOSTS), 0)), REPLICAS, Set.of(lost.cluster()));
    }

    /** Returns the claim of a cluster that was found on a host, or recovered from another. */
    private Command.Claim claim(Metadata own) {
        GroupRecord rival = group(own);
        ClusterId cluster = cluster(rival.name(), random.nextInt(FLEETS + 1));
        GroupRecord group = roster(rival.name(), cluster).asOrphan(oneIn(6));
        boolean mayHaveOwned = oneIn(3);
        if (oneIn(2) || cluster.equals(rival.cluster())) {
            return new Command.Claim(group, mayHaveOwned, Succession.NONE, Optional.empty());
        }
        Succession recovery = new Succession(List.of(rival.cluster()), oneOrTwoOf(HOSTS), mayHaveOwned);
        return new Command.Claim(group, mayHaveOwned, recovery, oneIn(3) ? Optional.empty() : Optional.of(rival));
    }

    /** A dissolution is rare, because the fleet then rejects every other command. */
    private Command mergeCommand(Metadata own, Metadata other) {
        if (!oneIn(5)) {
            return new Command.Absorb(other);
        }
        Lineage into = oneIn(5) ? Lineage.of(fleetId(FLEETS), false, List.of()) : other.lineage();
        Set<String> names = oneIn(2) ? other.groups().keySet() : Set.of();
        return into.id().equals(own.lineage().id()) ? new Command.TakeOver() : new Command.Dissolve(into, names);
    }

    /** Most are registrations, because a fleet that awaits a host creates no group. */
    private Command hostCommand(Metadata own) {
        return switch (random.nextInt(10)) {
            case 0 -> new Command.Expect(oneOf(HOSTS), oneIn(3) ? null : member());
            case 1 -> new Command.RemoveHost(oneOf(HOSTS));
            case 2 -> new Command.Undrain(oneOf(HOSTS));
            case 3, 4 -> new Command.Drain(token(own));
            case 5 -> new Command.Register(oneOf(HOSTS), member(), oneOf(List.of("", "east")));
            default -> enrolment(own);
        };
    }

    private Command enrolment(Metadata own) {
        List<String> awaited = own.hosts().values().stream()
                .filter(HostRecord::isAwaited)
                .map(HostRecord::address)
                .toList();
        String host = usuallyOneOf(awaited, () -> oneOf(HOSTS));
        return new Command.Register(host, member(HOSTS.indexOf(host) + 1), "");
    }

    private Command groupCommand(Metadata own) {
        GroupRecord target = group(own);
        Command.Bind bound = usuallyOneOf(own.bindings().values(), () -> binding(own));
        return switch (random.nextInt(14)) {
            case 0, 1, 2 -> binding(own);
            case 3, 4 -> new Command.Activate(roster(bound.name(), bound.cluster()));
            case 5 -> new Command.Abandon(oneIn(2) ? bound.cluster() : target.cluster());
            case 6, 7 -> new Command.Forget(target.name(), target.cluster());
            case 8, 9 -> adoption(own);
            default -> report(own);
        };
    }

    private Command adoption(Metadata own) {
        List<GroupRecord> adoptable = own.allGroups()
                .filter(group -> own.active(group.name()).isEmpty())
                .toList();
        GroupRecord group = usuallyOneOf(adoptable, () -> group(own));
        return new Command.Adopt(group.name(), group.cluster());
    }

    private Command report(Metadata own) {
        int count = random.nextInt(1, 3);
        List<Command.Sighting> sightings = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            GroupRecord group = group(own);
            GroupRecord reported = roster(group.name(), group.cluster());
            MemberId replica = oneIn(3) ? null : member();
            sightings.add(new Command.Sighting(reported, replica));
        }
        return new Command.Report(oneOf(HOSTS), sightings);
    }

    private Command.Bind binding(Metadata own) {
        List<OperationRecord> creations =
                own.running().filter(operation -> operation.goal().creates()).toList();
        long token = oneIn(4) ? token(own) : NO_OPERATION;
        String name = oneOf(NAMES);
        if (!creations.isEmpty() && oneIn(2)) {
            OperationRecord creation = oneOf(creations);
            token = creation.token();
            name = usuallyOneOf(creation.goal().names(), () -> oneOf(NAMES));
        }
        return new Command.Bind(name, cluster(name, own.lineage().id().low()), token, oneOf(HOSTS));
    }

    private Command operationCommand(Metadata own) {
        return switch (random.nextInt(10)) {
            case 0 -> new Command.TakeOver();
            case 1 -> new Command.Cancel(token(own));
            case 2 -> new Command.Cancel(random.nextInt(1, own.operations().size() + 2));
            case 3, 4, 5 -> new Command.Advance(token(own), progress());
            default -> new Command.Submit(anyToken(), goal(own));
        };
    }

    private Goal goal(Metadata own) {
        Kind kind = oneOf(List.of(Kind.values()));
        GroupRecord target = group(own);
        return switch (kind) {
            case CREATE, ENSURE -> Goal.creation(kind, oneOrTwoOf(NAMES), REPLICAS);
            case RESTORE -> Goal.restore(Map.of(oneOf(NAMES), new Goal.Upload(1, oneOrTwoOf(HOSTS), 0)), REPLICAS);
            case DELETE -> Goal.deletion(oneOrTwoOf(NAMES));
            case DELETE_CLUSTER -> Goal.deletion(target.name(), target.cluster());
            case DRAIN, REPLACE -> Goal.moves(kind, oneOrTwoOf(HOSTS), 1);
            case REBALANCE -> Goal.moves(kind, List.of(), 1);
        };
    }

    private Progress progress() {
        State state = oneOf(List.of(State.RUNNING, State.DONE, State.FAILED));
        RebalanceReport.Step step =
                new RebalanceReport.Step(RebalanceReport.Action.MOVE, oneOf(NAMES), oneOf(HOSTS), oneOf(HOSTS));
        return new Progress(
                state,
                oneOrTwoOf(NAMES),
                List.of(step),
                random.nextInt(3),
                state == State.FAILED ? "Failure" : "",
                oneOf(List.of("", "waiting")),
                oneOrTwoOf(List.of("first warning", "second warning")));
    }

    /** Returns one of the fleet's groups, or a cluster that this fleet, another or none has issued. */
    private GroupRecord group(Metadata own) {
        return usuallyOneOf(own.allGroups().toList(), () -> {
            String name = oneOf(NAMES);
            long issuer = oneIn(2) ? 0 : random.nextInt(1, FLEETS + 1);
            return GroupRecord.withoutMembers(name, cluster(name, issuer));
        });
    }

    /** Returns a roster of any age. Its members may have moved to another host, or have no known address. */
    private GroupRecord roster(String name, ClusterId cluster) {
        List<RosterEntry> members = new ArrayList<>();
        for (MemberId id : oneOrTwoOf(List.of(member(1), member(2), member(3)))) {
            Server server = oneIn(8) ? UnknownAddress.of(id) : new Server(id, oneOf(HOSTS));
            members.add(new RosterEntry(server, Role.VOTER));
        }
        return new GroupRecord(name, cluster, false, random.nextInt(MAX_ROSTER_INDEX), members, oneOf(HOSTS));
    }

    /** @param issuer the low half of the id of the fleet that issued the cluster's id; 0 for none */
    private ClusterId cluster(String name, long issuer) {
        long number = 100L * (NAMES.indexOf(name) + 1) + random.nextInt(CLUSTERS_PER_NAME_AND_ISSUER);
        return new ClusterId(number, number ^ issuer);
    }

    private long token(Metadata own) {
        return usuallyOneOf(own.running().map(OperationRecord::token).toList(), this::anyToken);
    }

    private long anyToken() {
        return -random.nextInt(1, TOKENS + 1);
    }

    private MemberId member() {
        return member(random.nextInt(1, MEMBERS + 1));
    }

    private static MemberId member(int number) {
        return new MemberId(number, number);
    }

    private static ClusterId fleetId(int number) {
        return new ClusterId(number, number);
    }

    /** Returns one of the usual values two times in three, if there are any, and otherwise the other value. */
    private <T> T usuallyOneOf(Collection<T> usual, Supplier<T> other) {
        return usual.isEmpty() || oneIn(3) ? other.get() : oneOf(List.copyOf(usual));
    }

    /** Returns one or two of the choices. */
    private <T> List<T> oneOrTwoOf(List<T> choices) {
        return Stream.generate(() -> oneOf(choices))
                .limit(random.nextInt(1, 3))
                .distinct()
                .toList();
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }
}
