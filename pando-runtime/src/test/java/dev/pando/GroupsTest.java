package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists, creates, deletes and replaces groups on real hosts. */
@Tag("real-clock")
@Tag("slow")
final class GroupsTest {
    private LoopbackHosts hosts;

    @BeforeEach
    void open(@TempDir Path folder) {
        hosts = new LoopbackHosts(folder);
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    @Test
    void groupsAreCreatedOnTheLeastLoadedHostsAndFoundThroughAnyOne() {
        List<Host> three = hosts.add(3);
        hosts.groups(three).create(List.of("a", "b", "c"), 2);

        GroupListing listing = hosts.groups(three.subList(0, 1)).list();

        assertThat(listing.hosts())
                .containsExactlyInAnyOrderElementsOf(three.stream()
                        .map(host -> new GroupListing.HostLoad(host.address(), 2, 1, "", Optional.of(AccessStatus.OFF)))
                        .toList());
        assertThat(listing.groups()).extracting(GroupListing.Group::name).containsExactly("a", "b", "c");
        assertThat(listing.groups()).allSatisfy(group -> {
            assertThat(group.trouble()).isEmpty();
            assertThat(group.replicas())
                    .extracting(GroupListing.Replica::role, GroupListing.Replica::state)
                    .containsExactlyInAnyOrder(tuple("leader", "running"), tuple("voter", "running"));
        });
    }

    @Test
    void aNameThatExistsOnAnyHostIsRejectedAndEnsureCompletesAnInterruptedCreate() {
        List<Host> two = hosts.add(2);
        Groups groups = hosts.groups(two);
        two.get(1).start("half");

        assertThatThrownBy(() -> groups.create(List.of("new", "half"), 2))
                .isInstanceOf(GroupExistsException.class)
                .hasMessageStartingWith(
                        "Group 'half' already exists on " + two.get(1).address() + ". Nothing");
        assertThat(two.get(0).groups()).isEmpty();

        assertThat(groups.ensure(List.of("new", "half"), 2)).containsExactly("new", "half");
        assertThat(groups.ensure(List.of("new", "half"), 2)).isEmpty();
        assertThat(groups.list().hosts())
                .extracting(GroupListing.HostLoad::replicas)
                .containsExactly(2, 2);
    }

    @Test
    void deletingAlsoRemovesStoppedReplicasAndFreesTheName() {
        List<Host> three = hosts.add(3);
        Groups groups = hosts.groups(three);
        groups.create(List.of("healthy", "degraded", "lost"), 3);
        three.get(0).member("degraded").orElseThrow().close();
        three.get(0).member("lost").orElseThrow().close();
        three.get(1).member("lost").orElseThrow().close();

        assertThat(groups.delete(List.of("healthy", "degraded", "lost", "absent")))
                .containsExactly("degraded", "healthy", "lost");

        assertThat(three).allSatisfy(host -> assertThat(host.groups()).isEmpty());
        assertThat(groups.delete(List.of("healthy"))).isEmpty();
        for (Host host : three) { // two of them have left a group of this name
            Groups alone = hosts.groups(List.of(host));
            alone.create("healthy", 1);
            assertThat(alone.delete(List.of("healthy"))).containsExactly("healthy");
        }
    }

    @Test
    void aNameStartedTwiceIsTwoClustersThatAreNeverMixed() {
        hosts.use(TestOptions.shortElections()); // a blocked drain fails after five election timeouts
        List<Host> three = hosts.add(3);
        Groups groups = hosts.groups(three);
        ClusterId kept = three.get(0).start("twin").status().cluster();
        ClusterId other = three.get(1).start("twin").status().cluster();
        String trouble = "The name was started more than once, and belongs to 2 clusters.";

        assertThat(groups.list().groups())
                .extracting(GroupListing.Group::cluster, GroupListing.Group::trouble)
                .containsExactlyInAnyOrder(tuple(Optional.of(kept), trouble), tuple(Optional.of(other), trouble));
        assertThatThrownBy(() -> groups.delete(List.of("twin")))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll(kept.toString(), other.toString());
        assertThatThrownBy(() -> groups.ensure(List.of("twin"), 2)).isInstanceOf(NotDoneException.class);
        assertThatThrownBy(() -> groups.drain(three.get(0).address()))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("still has a replica of 1 group(s), such as group 'twin': " + trouble);

        assertThat(groups.delete("twin", other)).isTrue();
        // The conflict has stopped the kept replica. An append waits until it has restarted.
        try (PandoClient client = PandoClient.connect(List.of(three.get(0).address()), RealClock.TIMEOUT)) {
            client.group("twin").append(new byte[1]);
        }
        assertThat(groups.list().groups())
                .extracting(GroupListing.Group::cluster, GroupListing.Group::trouble)
                .containsExactly(tuple(Optional.of(kept), ""));
    }

    @Test
    void deletingOneClusterSparesAReplicaWhoseClusterIsUnknown(@TempDir Path data) throws IOException {
        RaftOptions options = TestOptions.realClock().dataDir(data);
        try (Host before = options.host("127.0.0.1:0", group -> Raft.options())) {
            before.start("twin");
        }
        Path identity = data.resolve("replicas/1-twin/identity");
        Path aside = Files.move(identity, identity.resolveSibling("aside"));
        Host healthy = hosts.add();
        ClusterId cluster = healthy.start("twin").status().cluster();

        try (Host failed = options.host("127.0.0.1:0", group -> Raft.options())) {
            Groups groups = hosts.groups(List.of(healthy, failed));
            assertThat(groups.delete("twin", cluster)).isTrue();
            assertThatIllegalArgumentException().isThrownBy(() -> groups.delete("twin", ClusterId.UNKNOWN));

            assertThat(healthy.groups()).isEmpty();
            Files.move(aside, identity);
            assertThat(failed.resume("twin").status().cluster()).isNotEqualTo(cluster);
        }
    }

    @Test
    void aStoppedReplicaIsResumedOrReplacedButARunningOneIsNot() {
        List<Host> three = hosts.add(3);
        Groups groups = hosts.groups(three);
        groups.create("g", 3);
        Host follower = three.stream()
                .filter(host -> !host.member("g").orElseThrow().isLeader())
                .findFirst()
                .orElseThrow();
        MemberId old = follower.member("g").orElseThrow().self().id();

        assertThatThrownBy(() -> groups.replace("g", follower.address())).hasMessageContaining("is running. Only");
        follower.member("g").orElseThrow().close();
        assertThat(groups.list().groups().get(0).trouble())
                .isEqualTo("The replica on " + follower.address() + " is stopped.");
        groups.resume("g", follower.address());
        follower.member("g").orElseThrow().close();
        groups.replace("g", follower.address());

        assertThat(follower.member("g").orElseThrow().roster().voters())
                .extracting(Peer::id)
                .hasSize(3)
                .doesNotContain(old);
    }

    @Test
    void hostThatIsDownIsReportedAndKeepsAFleetFromForming() {
        List<Host> two = hosts.add(2);
        Groups groups = hosts.groups(two);
        two.get(1).close();

        assertThat(groups.list().hosts())
                .extracting(GroupListing.HostLoad::address, GroupListing.HostLoad::isReachable)
                .containsExactlyInAnyOrder(
                        tuple(two.get(0).address(), true), tuple(two.get(1).address(), false));
        assertThatThrownBy(() -> groups.create("g", 1))
                .isInstanceOf(NoLeaderException.class)
                .hasMessageStartingWith("Host " + two.get(1).address() + " did not respond");
    }

    @Test
    void aListingContinuesBeyondOnePage() {
        List<String> names =
                IntStream.range(1_000, 1_260).mapToObj(i -> "g" + i).toList();
        try (Host host = TestOptions.realClock().ephemeral().host("127.0.0.1:0", group -> Raft.options());
                PandoClient client = PandoClient.connect(host.address())) {
            names.stream().map(host::startAsync).toList().forEach(CompletableFuture::join);

            assertThat(client.groups().list().groups())
                    .extracting(GroupListing.Group::name)
                    .isEqualTo(names);
        }
    }

    @Test
    void mistakesAreRejectedAndAHostsErrorKeepsItsType() {
        Host host = hosts.add("127.0.0.1:0", group -> group.equals("unwanted") ? null : Raft.options());
        PandoClient client = hosts.connect(List.of(host));
        Groups groups = client.groups();

        assertThatIllegalArgumentException().isThrownBy(() -> groups.create("a/b", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> groups.create("g", 0));
        assertThatIllegalArgumentException().isThrownBy(() -> groups.drain("no port"));
        assertThatThrownBy(() -> groups.create("g", 2)).hasMessageStartingWith("Group 'g' needs 2 host(s)");
        assertThatThrownBy(() -> groups.replace("g", host.address())).isInstanceOf(UnknownGroupException.class);
        assertThatThrownBy(() -> groups.create(List.of("unwanted", "g"), 1))
                .isInstanceOf(UnknownGroupException.class)
                .hasMessageStartingWith("Could not create group 'unwanted': The host at " + host.address());
        assertThat(host.groups()).extracting(HostedGroup::name).containsExactly("g");
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> groups.create((String) null, 1),
                () -> groups.addressOf(null),
                () -> groups.ensure(null, 1),
                () -> groups.restore(null, 1, 0),
                () -> groups.delete("g", null),
                () -> groups.resume("g", null),
                () -> groups.replace(null, host.address()),
                () -> groups.rebalance(null),
                () -> groups.drain(null),
                () -> RebalanceOptions.defaults().onProgress(null))) {
            assertThatNullPointerException().isThrownBy(call);
        }
        assertThatThrownBy(() -> client.group("g").groups()).isInstanceOf(NotDoneException.class);
        client.close();
        assertThatThrownBy(groups::list).isInstanceOf(ClosedException.class);
    }
}
