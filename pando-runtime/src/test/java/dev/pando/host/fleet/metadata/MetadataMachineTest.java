package dev.pando.host.fleet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.transport.HostPacket.Role;
import dev.pando.transport.HostPacket.RosterEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How a fleet's metadata handles competing creations, deletions and merges, mostly of one group "g".
 *
 * <p>A creation first <i>binds</i> a new cluster id to the name, and then <i>activates</i> the cluster, which takes the
 * name. An operation has two numbers: the negative <i>token</i> that its caller chose, and the id that the fleet
 * assigns, counting from 1. So {@code submit(-2, ...)} and {@code Cancel(2)} refer to the same, second operation.
 */
@Tag("extended")
final class MetadataMachineTest {
    /** The token of a cluster that a host creates by itself. */
    private static final long NO_OPERATION = 0;

    private final Replica fleet = new Replica(2);
    private final ClusterId first = fleet.state().lineage().issue(100);
    private final ClusterId second = fleet.state().lineage().issue(200);

    private record Context(long index, long timeMs, RandomGenerator random) implements CommandContext {}

    /**
     * The metadata of a fleet with one host. Each command passes through the codec, and each state through a snapshot.
     */
    static final class Replica {
        final MetadataMachine machine = new MetadataMachine(() -> {});

        Replica(long id) {
            accept(
                    new Command.Init(Lineage.of(new ClusterId(id, id), false, List.of()), List.of()),
                    new Command.Register("a:1", new MemberId(1, 1), ""));
        }

        Metadata state() {
            return machine.read("");
        }

        /** Returns the rejection's message, or empty. */
        String apply(Command command) {
            Codec<Command> codec = MetadataMachine.TYPE.commands();
            Command decoded = codec.decode(codec.encode(command));
            String message = machine.apply(new Context(1, 0, null), decoded).message();
            try {
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                machine.snapshot(snapshot);
                machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return message;
        }

        /** Applies the commands, and checks that none is rejected. */
        void accept(Command... commands) {
            for (Command command : commands) {
                assertThat(apply(command)).as("%s", command).isEmpty();
            }
        }
    }

    /** Returns a cluster of the group "g" with a single voter. */
    static GroupRecord group(ClusterId cluster, long member, String host) {
        return new GroupRecord(
                "g",
                cluster,
                false,
                1,
                List.of(new RosterEntry(new Server(new MemberId(member, member), host), Role.VOTER)),
                "");
    }

    /** Returns a host's report that it has a replica of the cluster. */
    private static Command report(ClusterId cluster, long member, String host) {
        return new Command.Report(
                host, List.of(new Command.Sighting(group(cluster, member, host), new MemberId(member, member))));
    }

    private static Command bind(ClusterId cluster, long token) {
        return new Command.Bind("g", cluster, token, "a:1");
    }

    private static Command activate(ClusterId cluster) {
        return new Command.Activate(group(cluster, 1, "a:1"));
    }

    private static Command submit(long token, Goal.Kind kind) {
        return new Command.Submit(token, Goal.creation(kind, List.of("g"), 1));
    }

    @Test
    void firstOfTwoBoundClustersToActivateGetsTheName() {
        fleet.accept(bind(first, NO_OPERATION), bind(second, NO_OPERATION));
        assertThat(fleet.state().isDeleted("g", first)).isFalse();

        fleet.accept(activate(second), new Command.Abandon(second));

        assertThat(fleet.apply(activate(first))).contains("already exists on a:1");
        assertThat(fleet.state().isDeleted("g", first)).isTrue();
        assertThat(fleet.state().isDeleted("g", second)).isFalse();
    }

    @Test
    void creationReservesItsNamesAndARetryIsRecordedOnce() {
        fleet.accept(submit(-1, Goal.Kind.CREATE), submit(-1, Goal.Kind.CREATE), submit(-2, Goal.Kind.ENSURE));

        String rejection = "Operation 1 is creating group 'g'.";
        assertThat(fleet.apply(submit(-3, Goal.Kind.CREATE))).startsWith(rejection);
        assertThat(fleet.apply(bind(first, NO_OPERATION))).startsWith(rejection);
        assertThat(fleet.state().operations()).containsOnlyKeys(-1L, -2L);
    }

    @Test
    void deletionKeepsEarlierOperationsFromCreatingTheName() {
        fleet.accept(submit(-1, Goal.Kind.ENSURE), bind(first, -1), submit(-2, Goal.Kind.DELETE));

        assertThat(fleet.apply(activate(first))).isNotEmpty();
        assertThat(fleet.apply(bind(second, -1))).isNotEmpty();
        assertThat(fleet.apply(new Command.Cancel(2))).isNotEmpty();
        assertThat(fleet.state().groups()).isEmpty();
    }

    @Test
    void deletedClusterIsNotImportedAgainAndAnUnknownOneIsNeverDeleted() {
        ClusterId foreign = new ClusterId(7, 9);
        assertThat(fleet.state().isDeleted("g", foreign)).isFalse();
        fleet.accept(
                report(foreign, 1, "a:1"),
                submit(-1, Goal.Kind.DELETE),
                bind(first, NO_OPERATION),
                activate(first),
                submit(-2, Goal.Kind.DELETE));

        fleet.accept(report(foreign, 1, "a:1"), report(first, 1, "a:1"));

        assertThat(fleet.state().groups()).isEmpty();
        assertThat(fleet.state().imported()).containsExactly(foreign);
        assertThat(List.of(foreign, first)).allMatch(cluster -> fleet.state().isDeleted("g", cluster));
    }

    @Test
    void recoveredClusterMakesItsPredecessorAnOrphanThatADeletionByNameSpares() {
        ClusterId recovered = new ClusterId(7, 9);
        fleet.accept(
                bind(first, NO_OPERATION), activate(first), report(recovered, 1, "a:1"), new Command.Adopt("g", first));
        assertThat(fleet.state().active("g")).extracting(GroupRecord::cluster).containsExactly(recovered);

        fleet.accept(submit(-1, Goal.Kind.DELETE), new Command.Adopt("g", first));

        assertThat(fleet.state().active("g")).extracting(GroupRecord::cluster).containsExactly(first);
    }

    @Test
    void newNamesAreRejectedUntilAHostThatAGroupNamesIsEnrolledOrRemoved() {
        fleet.accept(report(new ClusterId(7, 9), 1, "b:1"));
        Command creation = new Command.Submit(-1, Goal.creation(Goal.Kind.CREATE, List.of("new"), 1));

        assertThat(fleet.apply(creation)).contains("has not imported the groups of b:1");
        fleet.accept(new Command.RemoveHost("b:1"), creation);
    }

    @Test
    void newControllerAbandonsTheOldOnesClustersAndFencesItsCommands() {
        fleet.accept(
                submit(-1, Goal.Kind.CREATE),
                new Command.Fenced(/* term= */ 1, bind(first, -1)),
                new Command.Fenced(/* term= */ 2, new Command.TakeOver()));

        assertThat(fleet.apply(new Command.Fenced(/* term= */ 1, bind(second, -1))))
                .contains("deposed");
        assertThat(fleet.state().bindings()).isEmpty();
    }

    @Test
    void hostStaysDrainedThroughANewDiskOrAddressUntilItIsUndrained() {
        fleet.accept(
                new Command.Submit(-1, Goal.moves(Goal.Kind.DRAIN, List.of("a:1"), 1)),
                new Command.Drain(-1),
                new Command.Register("a:1", new MemberId(2, 2), ""),
                new Command.Register("b:1", new MemberId(2, 2), "z"));
        assertThat(fleet.state().hosts().values())
                .containsExactly(
                        new HostRecord("b:1", new MemberId(2, 2), "z", /* isEnrolled= */ true, /* isDrained= */ true));

        fleet.accept(new Command.Undrain("b:1"));

        assertThat(fleet.state().isDrained("b:1")).isFalse();
    }

    @Test
    void ofTwoFleetsThatAwaitEachOtherOnlyOneDissolvesAndItsDeletionsHold() {
        Replica lower = new Replica(1);
        fleet.accept(
                bind(first, NO_OPERATION),
                activate(first),
                submit(-1, Goal.Kind.DELETE),
                bind(second, NO_OPERATION),
                activate(second),
                new Command.Expect("b:1", null));
        lower.accept(new Command.Expect("c:1", null));

        assertThat(lower.apply(new Command.Dissolve(fleet.state().lineage(), Set.of())))
                .isNotEmpty();
        assertThat(fleet.apply(new Command.Dissolve(lower.state().lineage(), Set.of("g"))))
                .contains("both have a group 'g'");
        fleet.accept(new Command.Dissolve(lower.state().lineage(), Set.of()));
        lower.accept(new Command.Absorb(fleet.state()));

        assertThat(fleet.apply(submit(-2, Goal.Kind.DELETE))).contains("merging");
        assertThat(lower.state().groups()).isEqualTo(fleet.state().groups());
        assertThat(lower.state().isDeleted("g", first)).isTrue();
        assertThat(lower.state().isRunning(-1)).isTrue();
    }

    @Test
    void runningAndEndedOperationsAreBounded() {
        Context context = new Context(1, 0, null);
        // Ends five operations more than the fleet keeps, and then leaves the maximum number running.
        int count = OperationChanges.MAX_ENDED + 5;
        for (int i = 1; i <= count + OperationChanges.MAX_RUNNING; i++) {
            fleet.machine.apply(context, submit(-i, Goal.Kind.ENSURE));
            if (i <= count) {
                fleet.machine.apply(context, new Command.Cancel(i));
            }
        }

        assertThat(fleet.apply(submit(Long.MIN_VALUE, Goal.Kind.ENSURE))).contains("too many operations");
        assertThat(fleet.state().operations())
                .hasSize(OperationChanges.MAX_ENDED + OperationChanges.MAX_RUNNING)
                .doesNotContainKey(-5L);
    }
}
