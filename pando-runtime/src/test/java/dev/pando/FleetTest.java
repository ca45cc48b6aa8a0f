package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fleets of real hosts: racing callers, operations that outlive their caller or controller, and lost hosts. */
@Tag("real-clock")
@Tag("slow")
final class FleetTest {
    private static final List<String> NAMES =
            IntStream.range(0, 12).mapToObj(i -> "data-" + i + "-of-12").toList();

    @TempDir
    private Path folder;

    private LoopbackHosts hosts;

    @BeforeEach
    void open() {
        hosts = new LoopbackHosts(folder);
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    private static void assertHealthy(Groups groups, List<String> names) {
        assertThat(groups.list().groups())
                .allSatisfy(group -> {
                    assertThat(group.trouble()).isEmpty();
                    assertThat(group.replicas()).hasSize(3);
                })
                .extracting(GroupListing.Group::name)
                .isEqualTo(names);
    }

    private static Fleet fleetOf(Groups groups) {
        return groups.list().fleet().orElseThrow();
    }

    private static CompletableFuture<Void> ensureInNewThread(Groups groups, List<String> names) {
        return CompletableFuture.runAsync(() -> groups.ensure(names, 3), task -> new Thread(task).start());
    }

    @Test
    void racingFirstCallersGetOneClusterPerNameAndOneAddressShowsEverything() {
        List<Host> six = hosts.add(6);
        CompletableFuture<Void> allNames = ensureInNewThread(hosts.groups(six), NAMES);
        CompletableFuture<Void> halfOfTheNames = ensureInNewThread(hosts.groups(six), NAMES.subList(6, 12));
        allNames.join();
        halfOfTheNames.join();

        PandoClient client = hosts.connect(six.subList(5, 6));

        assertHealthy(client.groups(), NAMES);
        assertThat(client.groups().ensure(NAMES, 3)).isEmpty();
        assertThat(fleetOf(client.groups()).hosts())
                .hasSize(6)
                .filteredOn(Fleet.HostState::isVoter)
                .hasSize(5);
        for (String name : NAMES) {
            assertThat(client.group(name).append(new byte[1]).index()).isPositive();
        }

        // All six hosts start a group of the same name at once, and only one succeeds.
        List<CompletableFuture<Throwable>> failures = new ArrayList<>();
        for (Host host : six) {
            CompletableFuture<Member> started = host.startAsync("direct");
            failures.add(started.handle((member, failure) -> failure));
        }
        assertThat(failures)
                .map(CompletableFuture::join)
                .filteredOn(Objects::nonNull)
                .hasSize(5)
                .hasOnlyElementsOfType(GroupExistsException.class);
    }

    @Test
    void creationFinishesAfterItsCallerAndTheControllerAreGone() {
        // No replica gets its options, and so none starts, until the caller has closed.
        CompletableFuture<RaftOptions> afterTheCaller = new CompletableFuture<>();
        List<Host> four = Stream.generate(() -> hosts.add("127.0.0.1:0", group -> afterTheCaller.join()))
                .limit(4)
                .toList();
        Groups groups = hosts.groups(four);
        groups.rebalance(); // operation 1, which forms the fleet
        String controller = fleetOf(groups).controller().orElseThrow();
        PandoClient caller = hosts.connect(four);

        Groups closingAtFirstProgress = caller.groups().withProgress(operation -> {
            caller.close();
            afterTheCaller.complete(Raft.options());
        });
        assertThatThrownBy(() -> closingAtFirstProgress.create(NAMES, 3))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("Operation 2 continues");
        four.stream().filter(host -> host.address().equals(controller)).forEach(Host::close);

        assertThat(groups.follow(2))
                .isEqualTo(new Fleet.Operation(
                        2, "create", "data-0-of-12 and 11 more", Fleet.Operation.State.DONE, 12, 0, ""));
        groups.drain(controller);
        assertHealthy(groups, NAMES);
    }

    @Test
    void cancelledCreationLeavesNoGroupAndFreesItsName() {
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        Host host = hosts.add("127.0.0.1:0", group -> {
            cancelled.join();
            return Raft.options();
        });
        Groups groups = hosts.groups(List.of(host));

        Groups cancelling = groups.withProgress(operation -> {
            boolean wasCancelled = groups.cancel(operation.id());
            cancelled.complete(wasCancelled);
        });
        assertThatThrownBy(() -> cancelling.create("g", 1)).hasMessageStartingWith("Operation 1 was cancelled.");

        assertThat(groups.cancel(1)).isFalse();
        assertThat(host.member("g")).isEmpty();
        groups.create("g", 1);
        assertThat(groups.operations())
                .extracting(Fleet.Operation::state)
                .containsExactly(Fleet.Operation.State.CANCELLED, Fleet.Operation.State.DONE);
    }

    @Test
    void drainedHostGetsNothingUntilItIsUndrainedAndKeepsNoTombstones() throws IOException {
        List<Host> four = hosts.add(4);
        Groups groups = hosts.groups(four);
        Host drained = four.get(0);
        groups.create(NAMES.subList(0, 4), 3);

        groups.drain(drained.address());
        groups.create(NAMES.subList(4, 8), 3);
        groups.rebalance();

        assertThat(drained.groups()).isEmpty();
        assertThat(fleetOf(groups).hosts())
                .contains(
                        new Fleet.HostState(drained.address(), "", /* isDrained= */ true, /* isVoter= */ false, "ok"));
        assertThatThrownBy(() -> groups.removeHost(drained.address())).hasMessageContaining("is running");
        groups.undrain(drained.address());
        groups.rebalance();
        // 8 groups of 3 replicas are spread over 4 hosts.
        assertThat(drained.groups()).hasSize(6);
        groups.delete(NAMES);
        drained.close();
        assertThat(new FileDisk().list(folder.resolve("host0/catalog")))
                .filteredOn(name -> name.endsWith(".replica"))
                .containsExactly("1-_fleet.replica");
    }

    @Test
    void groupServesWithoutTheMetadataQuorumAndARebuildKeepsIt() {
        // The survivor needs election timeouts to notice that the quorum is lost.
        hosts.use(TestOptions.shortElections());
        List<Host> three = hosts.add(3);
        Host survivor = three.get(0);
        ClusterId cluster = survivor.start("g").status().cluster();
        hosts.groups(three).rebalance();

        three.subList(1, 3).forEach(Host::close);

        PandoClient client = hosts.connect(List.of(survivor));
        assertThat(client.group("g").append(new byte[1]).index()).isPositive();
        assertThat(client.groups().ensure(List.of("g"), 1)).isEmpty();
        Groups groups = hosts.groups(List.of(survivor));
        groups.rebuildFleet();
        assertThat(fleetOf(groups).problem()).contains(three.get(1).address(), "remove-host");
        three.subList(1, 3).forEach(lost -> groups.removeHost(lost.address()));

        assertThat(groups.ensure(List.of("g", "new"), 1)).containsExactly("new");
        assertThat(survivor.member("g").orElseThrow().status().cluster()).isEqualTo(cluster);
    }

    @Test
    void fleetsWithGroupsMergeOnlyOnRequest() {
        hosts.use(TestOptions.shortElections()); // merging waits for election timeouts to pass
        List<Host> three = hosts.add(3);
        // Each host forms its own fleet. The last two fleets use the same group name.
        for (int i = 0; i < 3; i++) {
            hosts.groups(List.of(three.get(i))).create(i == 0 ? "a" : "b", 1);
        }

        assertThat(hosts.groups(three.subList(0, 2)).ensure(List.of("a"), 1)).isEmpty();
        assertThatThrownBy(() -> hosts.groups(three.subList(0, 2)).create("c", 2))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("pando groups merge");
        hosts.groups(three.subList(0, 1)).merge(three.get(1).address());
        hosts.groups(three.subList(0, 2)).create("c", 2);

        assertThat(hosts.groups(three.subList(0, 1)).list().groups())
                .extracting(GroupListing.Group::name)
                .containsExactly("a", "b", "c");
        assertThatThrownBy(() -> hosts.groups(three).create("d", 1))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("both have a group 'b'");
    }

    @Test
    void deletingOrDiscardingTheLastReplicaOnAHostFreesTheName() {
        List<Host> two = hosts.add(2);
        hosts.groups(two).rebalance();

        two.get(0).start("g");
        two.get(0).delete("g");
        two.get(1).start("g").close();
        assertThatThrownBy(() -> two.get(0).start("g")).isInstanceOf(GroupExistsException.class);
        two.get(1).discard("g");

        assertThat(two.get(0).start("g").isLeader()).isTrue();
    }

    @Test
    void rebalanceNamesAHostThatRejectsItsReplicas() {
        List<Host> all = new ArrayList<>(hosts.add(2));
        hosts.groups(all).create(NAMES.subList(0, 4), 1);
        all.add(hosts.add("127.0.0.1:0", group -> null));

        assertThat(hosts.groups(all).rebalance().warnings())
                .singleElement()
                .asString()
                .contains(all.get(2).address(), "has no options for group");
    }
}
