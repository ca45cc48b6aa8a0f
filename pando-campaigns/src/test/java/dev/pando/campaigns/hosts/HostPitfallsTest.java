package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.HostScenario.addresses;
import static dev.pando.campaigns.hosts.HostScenario.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupExistsException;
import dev.pando.HostedGroup;
import dev.pando.InvalidDataException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bugs that other systems with many Raft groups have had in the lifecycle of replicas, and in their shared threads. */
@Tag("extended")
final class HostPitfallsTest {
    private static final long SECOND = 1_000_000_000;

    private final HostScenario s = HostScenario.of(3, 1);
    private final SimulatedHost a = s.host(0);
    private final SimulatedHost b = s.host(1);
    private final SimulatedHost c = s.host(2);

    @Test
    void resumingManyReplicasDoesNotDelayOtherOperations() {
        for (int group = 100; group < 200; group++) {
            s.start(a, "g" + group);
        }
        a.kill();
        assertThat(a.start()).isNull();

        assertThat(s.failureOf(a.runtime().start("g199"))).hasMessageContaining("which is starting");
        s.start(a, "new");
        assertThat(a.state("g198").state()).isEqualTo(HostedGroup.State.STARTING);
        s.await(a.runtime().resumed());
        assertThat(a.runtime().groups()).hasSize(101).allMatch(group -> group.state() == HostedGroup.State.RUNNING);
    }

    @Test
    void aRemovedReplicaDoesNotReturn() throws IOException {
        s.grow("g");
        s.append(c, "g", "before");
        MemberId removed = member(c, "g").self().id();
        Path directory = c.replicaDir("g");
        c.crash();
        s.await(member(a, "g").removeAsync(removed));
        s.append(a, "g", "after");
        s.awaitSilence();
        long term = s.core(a, "g").term();

        s.restart(c);
        s.runUntil(() -> c.state("g") == null, 10_000, "the replica to learn of its removal");
        s.runFor(100);
        c.crash();
        s.restart(c);

        assertThat(c.runtime().groups()).isEmpty();
        assertThat(c.disk().exists(directory)).isFalse();
        assertThat(s.core(a, "g").term()).isEqualTo(term);
        assertThat(s.failureOf(c.runtime().start("g"))).isInstanceOf(GroupExistsException.class);
        assertThat(s.join(c, "g", a).self().id()).isNotEqualTo(removed);
        s.append(c, "g", "again");
        assertThat(s.read(c, "g")).containsExactly("before", "after", "again");
    }

    @Test
    void aReplicaOfADeletedGroupDoesNotReturnIntoItsSuccessor() {
        s.grow("g");
        s.append(c, "g", "old");
        MemberId absent = member(c, "g").self().id();
        c.kill();
        s.await(member(a, "g").removeAsync(absent));
        s.leave(b, "g");
        s.runUntil(() -> s.core(a, "g").acquaintances().size() == 1, 60_000, "the last member to be alone");
        s.delete(a, "g");
        s.grow("g", a, b);
        s.append(a, "g", "new");
        long term = s.core(a, "g").term();

        s.restart(c);
        s.runFor(20_000);

        assertThat(s.core(a, "g").term()).isEqualTo(term);
        assertThat(voters("g")).containsExactlyInAnyOrder(a.address(), b.address());
        assertThat(s.read(b, "g")).containsExactly("new");
        assertThat(s.read(c, "g")).doesNotContain("new");
    }

    @Test
    void aReplicaIsNotDeletedWhileStillAVoter() {
        s.addHost();
        s.addHost();
        s.grow("g");
        s.append(b, "g", "kept");
        MemberId leaving = member(b, "g").self().id();
        s.cutOff(a, s.othersThan(a, b));
        s.cutOff(b, s.othersThan(a, b));

        CompletableFuture<Void> removal = member(a, "g").removeAsync(leaving);
        s.runUntil(
                () -> !s.core(a, "g").configuration().configuration().contains(leaving),
                1_000,
                "the leader to append the removal");
        s.append(c, "g", "overwrites the removal");
        assertThat(s.failureOf(b.runtime().delete("g"))).isInstanceOf(NotDoneException.class);
        assertThat(s.failureOf(b.runtime().discard("g"))).isInstanceOf(NotDoneException.class);
        assertThat(removal.isDone() && !removal.isCompletedExceptionally()).isFalse();
        a.kill(); // or it would repeat the request
        b.crash();
        s.restart(b);
        s.heal();
        c.kill();

        s.append(b, "g", "needs its vote");
        assertThat(member(b, "g").self().id()).isEqualTo(leaving);
        assertThat(s.read(b, "g")).containsExactly("kept", "overwrites the removal", "needs its vote");
    }

    @ParameterizedTest
    @CsvSource({"'', true", "'', false", "identity, true", "groups, true", "groups, false"})
    void missingFilesAreNeverRecreatedEmpty(String missing, boolean isCheckpointed) throws IOException {
        s.grow("g");
        s.grow("other");
        s.append(c, "g", "acknowledged");
        MemberId lost = member(c, "g").self().id();
        Path path = c.replicaDir("g").resolve(missing);
        s.runFor(isCheckpointed ? 15_000 : 0);
        c.crash();
        s.history("g").damaged(c.machine());
        if (missing.equals("identity")) {
            c.disk().delete(path);
        } else {
            DataDirectory.delete(c.disk(), path);
        }

        s.restart(c);
        s.runUntil(() -> c.state("g").state() != HostedGroup.State.STARTING, 120_000, "the start to end");

        assertThat(c.state("g").state()).isEqualTo(HostedGroup.State.FAILED);
        assertThat(c.lastMember("g")).isEqualTo(lost);
        assertThat(s.failureOf(c.runtime().resume("g"))).isInstanceOf(InvalidDataException.class);
        assertThat(s.failureOf(c.runtime().start("g"))).isInstanceOf(GroupExistsException.class);
        assertThat(s.failureOf(c.runtime().join("g", List.of(a.address())))).isInstanceOf(GroupExistsException.class);
        s.append(c, "other", "unaffected");

        assertThat(s.await(c.runtime().replace("g", List.of(a.address())))
                        .self()
                        .id())
                .isNotEqualTo(lost);
        s.append(c, "g", "replaced");
        assertThat(s.read(c, "g")).containsExactly("acknowledged", "replaced");
        assertThat(voters("g")).containsExactlyInAnyOrderElementsOf(addresses(s.hosts()));
    }

    @Test
    void aWipedHostCannotStartAGroupThatStillListsIt() {
        s.grow("g");
        a.crash();
        s.hosts.histories().forEach(group -> group.history().damaged(a.machine()));
        a.disk().wipe();
        s.runFor(30_000);
        s.restart(a);

        assertThat(s.failureOf(a.runtime().start("g")))
                .isInstanceOf(GroupExistsException.class)
                .hasMessageContaining("expects a member at");
        s.start(a, "other");
        a.crash();
        s.restart(a);
        assertThat(s.failureOf(a.runtime().start("g"))).isInstanceOf(GroupExistsException.class);
    }

    @Test
    void oneNameStartedTwiceIsNotMixed() {
        s.start(a, "g");
        s.start(b, "g");
        s.append(a, "g", "first");
        s.append(b, "g", "second");

        s.join(c, "g", a, b);
        s.append(c, "g", "joined");
        s.hosts().forEach(SimulatedHost::crash);
        s.hosts().forEach(s::restart);
        s.runFor(10_000);

        assertThat(member(a, "g").cluster()).isNotEqualTo(member(b, "g").cluster());
        SimulatedHost joined = member(c, "g").cluster().equals(member(a, "g").cluster()) ? a : b;
        SimulatedHost alone = joined == a ? b : a;
        assertThat(s.read(c, "g"))
                .containsExactly(joined == a ? "first" : "second", "joined")
                .isEqualTo(s.read(joined, "g"));
        assertThat(s.read(alone, "g")).containsExactly(joined == a ? "second" : "first");
        assertThat(member(alone, "g").roster().voters()).hasSize(1);
    }

    @Test
    void aReturningHostDoesNotLeadBeforeItHasReplayed() {
        List<String> groups = names("g", 4);
        groups.forEach(s::grow);
        s.cutOff(c);
        List<String> written = names("entry ", 10);
        for (String text : written) {
            groups.stream().map(group -> s.appendAsync(a, group, text)).toList().forEach(s::await);
        }
        a.crash();
        b.crash();
        s.heal();

        assertThat(b.start()).isNull();
        b.machine().stallDiskFor(5 * SECOND);
        s.runFor(4_900);
        assertThat(groups).allSatisfy(group -> assertThat(s.leader(group)).isNull());

        for (String group : groups) {
            assertThat(s.awaitLeader(group)).isSameAs(b);
            s.append(c, group, "last");
            assertThat(s.read(c, group))
                    .startsWith(written.toArray(String[]::new))
                    .hasSize(written.size() + 1);
        }
    }

    @Test
    void busyGroupsDoNotStarveLiveness() {
        List<String> busy = names("busy", 12);
        busy.forEach(s::grow);
        s.grow("idle");
        s.awaitSilence();
        List<Long> terms = terms(busy);
        long idleSteps = s.steps("idle");

        s.hosts().forEach(host -> host.machine().slowBy(200));
        List<String> acknowledged = new ArrayList<>();
        busy.forEach(group -> IntStream.range(0, 3).forEach(caller -> keepAppending(group, acknowledged)));
        s.runFor(4_000);

        assertThat(acknowledged).containsAll(busy).hasSizeGreaterThan(200);
        assertThat(terms(busy)).isEqualTo(terms);
        assertThat(s.steps("idle")).as("a late host heartbeat would wake it").isEqualTo(idleSteps);
        assertThat(s.millisUntil(s.appendAsync(b, "idle", "gets its turn"))).isLessThan(1_000);
    }

    private void keepAppending(String group, List<String> acknowledged) {
        s.appendAsync(s.random().oneOf(s.hosts()), group, "load").thenRun(() -> {
            acknowledged.add(group);
            keepAppending(group, acknowledged);
        });
    }

    private List<Long> terms(List<String> groups) {
        return groups.stream().map(group -> s.core(a, group).term()).toList();
    }

    private List<String> voters(String group) {
        return s.group(group).configuration().voters().stream()
                .map(Server::address)
                .toList();
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }
}
