package dev.pando;

import static dev.pando.HostedGroup.State.FAILED;
import static dev.pando.HostedGroup.State.RUNNING;
import static dev.pando.HostedGroup.State.STOPPED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import dev.pando.core.membership.MemberId;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Hosts with real threads, sockets and files. */
@Tag("real-clock")
final class HostTest {
    private static final String LOOPBACK = "127.0.0.1:0";
    private static final RaftOptions WORDS = Raft.options().machine(WordCount.TYPE, WordCount::new);

    @TempDir
    private Path root;

    private final List<Host> hosts = new ArrayList<>();

    @AfterEach
    void closeHosts() {
        hosts.forEach(Host::close);
    }

    private RaftOptions base = TestOptions.realClock();

    private RaftOptions options(String name) {
        return base.dataDir(root.resolve(name));
    }

    private Host host(String name) {
        return host(name, group -> WORDS);
    }

    private Host host(String name, Function<String, RaftOptions> groups) {
        return closedLater(options(name).host(LOOPBACK, groups));
    }

    private Host closedLater(Host host) {
        hosts.add(host);
        return host;
    }

    private static long count(Host host, String group, String word) {
        return host.member(group).orElseThrow().machine(WordCount.TYPE).submit(word);
    }

    private static HostedGroup running(String name) {
        return new HostedGroup(name, RUNNING, "");
    }

    private List<Path> replicaDirectories(String host) throws IOException {
        try (Stream<Path> paths = Files.list(root.resolve(host).resolve("replicas"))) {
            return paths.sorted().toList();
        }
    }

    @Test
    void groupsShareAnAddressAndNothingElse() {
        Host a = host("a");
        Host b = host("b");
        Host c = host("c");
        for (String group : List.of("orders", "Orders")) {
            a.start(group);
            b.join(group, a.address());
            c.join(group, b.address());
        }

        assertThat(List.of(count(a, "orders", "x"), count(b, "orders", "x"), count(c, "Orders", "x")))
                .containsExactly(1L, 2L, 1L);
        assertThat(c.groups()).containsExactly(running("Orders"), running("orders"));
        assertThat(c.member("orders").orElseThrow().roster().voters())
                .extracting(Peer::address)
                .containsExactlyInAnyOrder(a.address(), b.address(), c.address());
        assertThat(a.member("orders").orElseThrow().status().cluster())
                .isNotEqualTo(a.member("Orders").orElseThrow().status().cluster());
    }

    @Test
    @Tag("extended")
    void aRestartedHostResumesItsGroupsAtItsNewAddress() {
        Host a = host("a");
        Host b = host("b");
        a.start("shared");
        b.join("shared", a.address());
        b.start("own");
        count(b, "shared", "x");
        count(b, "own", "x");
        b.close();

        Host restarted = host("b");

        assertThat(restarted.groups()).containsExactly(running("own"), running("shared"));
        assertThat(List.of(count(restarted, "own", "x"), count(restarted, "shared", "x")))
                .containsExactly(2L, 2L);
        CompletableFuture<Roster> moved = new CompletableFuture<>();
        a.member("shared").orElseThrow().onRoster(roster -> {
            if (roster.voters().stream().anyMatch(voter -> voter.address().equals(restarted.address()))) {
                moved.complete(roster);
            }
        });
        assertThat(moved).succeedsWithin(RealClock.TIMEOUT);
    }

    @Test
    @Tag("extended")
    void aMistakeFailsOnlyItsCall() throws IOException {
        Host other = host("other");
        Host host = closedLater(options("a")
                .host(
                        LOOPBACK,
                        group -> group.equals("unplanned") ? null : WORDS,
                        HostOptions.defaults().maxGroups(2)));
        host.start("one");

        assertThatThrownBy(() -> host.start("one"))
                .isInstanceOf(GroupExistsException.class)
                .hasMessageContaining("already has a replica of group 'one'");
        assertThatThrownBy(() -> host.join("one", other.address())).isInstanceOf(GroupExistsException.class);
        assertThatThrownBy(() -> host.start("../one")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> host.start("unplanned")).isInstanceOf(UnknownGroupException.class);
        assertThatThrownBy(() -> host.resume("two")).isInstanceOf(UnknownGroupException.class);
        assertThatThrownBy(() -> host.delete("two")).isInstanceOf(UnknownGroupException.class);
        assertThatThrownBy(() -> host.discard("one")).hasMessageContaining("while it is running");
        assertThatThrownBy(() -> host.replace("one", List.of(other.address())))
                .hasMessageContaining("while it is running");
        assertThatThrownBy(() -> host.join("two", other.address()))
                .isInstanceOf(JoinException.class)
                .hasMessageContaining("has no replica of group 'two'");
        assertThat(replicaDirectories("a")).hasSize(1);
        host.start("two");
        assertThatThrownBy(() -> host.start("three"))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("its limit is 2");

        assertThat(host.groups()).containsExactly(running("one"), running("two"));
        assertThat(count(host, "one", "x")).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void aHostAndAMemberRejectEachOthersDirectory() {
        options("member").start(LOOPBACK).close();
        host("host").close();

        assertThatThrownBy(() -> host("member"))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("is the data directory of a single member, not of a host");
        assertThatThrownBy(() -> options("host").start(LOOPBACK))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("is the data directory of a host, not of a single member");
    }

    @Test
    @Tag("extended")
    void aReplicaThatLeftLosesItsFilesAndMayOnlyJoinAgain() throws IOException {
        Host a = host("a");
        Host b = host("b");
        a.start("g");
        Member first = b.join("g", a.address());
        count(b, "g", "x");

        first.leave();
        assertThat(b.groups()).isEmpty();
        b.close();
        assertThat(replicaDirectories("b")).isEmpty();

        Host restarted = host("b");
        assertThat(restarted.groups()).isEmpty();
        assertThatThrownBy(() -> restarted.start("g"))
                .isInstanceOf(GroupExistsException.class)
                .hasMessageContaining("second cluster");
        assertThat(restarted.join("g", a.address()).self().id())
                .isNotEqualTo(first.self().id());
        assertThat(count(restarted, "g", "x")).isEqualTo(2);
    }

    @Test
    @Tag("extended")
    void onlyTheLastMemberDeletesAGroupWhoseNameIsThenFree() throws IOException {
        Host a = host("a");
        Host b = host("b");
        a.start("g");
        Member second = b.join("g", a.address());
        count(a, "g", "x");

        assertThatThrownBy(() -> a.delete("g")).hasMessageContaining("Let the other members leave first");
        second.leave();
        assertThat(count(a, "g", "x")).isEqualTo(2);
        a.delete("g");

        assertThat(a.groups()).isEmpty();
        assertThat(replicaDirectories("a")).isEmpty();
        b.discard("g");
        b.start("g");
        assertThat(count(b, "g", "x")).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void aClosedMemberStaysStoppedUntilItIsResumed() {
        Host host = host("a");
        Member member = host.start("g");
        count(host, "g", "x");

        member.close();

        assertThat(host.member("g")).isEmpty();
        assertThat(host.groups()).containsExactly(new HostedGroup("g", STOPPED, ""));
        assertThat(host.resume("g").self()).isEqualTo(member.self());
        assertThat(count(host, "g", "x")).isEqualTo(2);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot move a directory with open files")
    @Tag("extended")
    void aReplicaWhoseFilesAreMissingIsReplacedAndNeverRecreated() throws IOException {
        base =
                TestOptions
                        .shortElections(); // a member is replaced once it has been unresponsive for an election timeout
        Host a = host("a");
        Host b = host("b");
        Host c = host("c");
        a.start("g");
        b.join("g", a.address());
        Member lost = c.join("g", a.address());
        c.start("other");
        count(c, "g", "x");

        Files.move(replicaDirectories("c").get(0), root.resolve("moved"));
        assertThatThrownBy(() -> lost.closed().get(RealClock.TIMEOUT_MS, MILLISECONDS))
                .cause()
                .isInstanceOf(RaftException.class);
        assertThat(count(c, "other", "x")).isEqualTo(1);
        c.close();
        Host restarted = host("c");

        assertThat(restarted.groups())
                .extracting(HostedGroup::name, HostedGroup::state)
                .containsExactly(tuple("g", FAILED), tuple("other", RUNNING));
        assertThat(restarted.groups().get(0).problem()).contains("are missing from", "replace it");
        assertThatThrownBy(() -> restarted.start("g")).isInstanceOf(GroupExistsException.class);
        assertThatThrownBy(() -> restarted.resume("g")).isInstanceOf(InvalidDataException.class);

        Member successor = restarted.replace("g", List.of(a.address()));
        assertThat(count(restarted, "g", "x")).isEqualTo(2);
        List<MemberId> voters =
                successor.roster().voters().stream().map(Peer::id).toList();
        assertThat(voters)
                .contains(successor.self().id())
                .doesNotContain(lost.self().id());
    }

    @Test
    @Tag("extended")
    void aCorruptLogIsRepairedFromTheOtherReplicas() throws IOException {
        Host a = host("a");
        Host b = host("b");
        Host c = host("c");
        a.start("g");
        b.join("g", a.address());
        Member member = c.join("g", a.address());
        count(c, "g", "needle");
        for (int i = 0; i < 20; i++) {
            count(c, "g", "hay".repeat(200));
        }
        member.close();
        Path segment = replicaDirectories("c").get(0).resolve("groups/0000000000000000/log/0000000000000001.log");
        String bytes = Files.readString(segment, ISO_8859_1);
        assertThat(bytes).contains("needle");
        Files.writeString(segment, bytes.replace("needle", "noodle"), ISO_8859_1);

        c.resume("g");

        assertThat(count(c, "g", "needle")).isEqualTo(2);
    }

    @Test
    @Tag("extended")
    void aHaltedStateMachineStopsNoOtherGroup() {
        Host host = host("a");
        Member halting = host.start("halting");
        host.start("healthy");

        MachineHaltedException halt =
                catchThrowableOfType(MachineHaltedException.class, () -> count(host, "halting", "?"));

        assertThat(count(host, "healthy", "x")).isEqualTo(1);
        halting.skip(halt.index());
        assertThat(count(host, "halting", "x")).isEqualTo(1);
        assertThat(host.groups()).containsExactly(running("halting"), running("healthy"));
    }

    @Test
    @Tag("extended")
    void aGroupWhoseOptionsFailDoesNotKeepTheHostFromStarting() {
        Host first = host("a");
        first.start("good");
        first.start("bad");
        first.close();

        Host host = host("a", group -> {
            if (group.equals("bad")) {
                throw new IllegalStateException("No such tenant.");
            }
            return WORDS;
        });

        assertThat(host.groups()).containsExactly(new HostedGroup("bad", FAILED, "No such tenant."), running("good"));
    }

    @Test
    @Tag("extended")
    void anErrorInOneGroupsCodeStopsNeitherTheHostNorItsStart() {
        base = base.joinTimeout(Duration.ofHours(1)); // a start that misses the error hangs
        Host first = host("a");
        first.start("good");
        first.start("bad");
        first.close();

        Host host = host("a", group -> switch (group) {
            case "bad" -> throw new NoClassDefFoundError("Tenant");
            case "store" ->
                WORDS.joinTimeout(Duration.ofHours(1)).logStore(folder -> {
                    throw new UnsatisfiedLinkError("driver");
                });
            default -> WORDS;
        });

        assertThatThrownBy(() -> host.start("store"))
                .isInstanceOf(RaftException.class)
                .hasMessageContaining("driver");
        assertThat(host.groups())
                .extracting(HostedGroup::name, HostedGroup::state)
                .containsExactly(tuple("bad", FAILED), tuple("good", RUNNING));
        assertThat(count(host, "good", "x")).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void aResumedGroupDoesNotTimeOutWhileOthersHoldTheDiskThreads() {
        Host first = host("a");
        first.start("early");
        first.start("slow");
        first.close();
        CompletableFuture<Void> earlyRuns = new CompletableFuture<>();
        RaftOptions early = Raft.options()
                .joinTimeout(TestOptions.BEYOND_A_STALL)
                .machine(WordCount.TYPE, () -> {
                    earlyRuns.complete(null);
                    return new WordCount();
                });
        Function<String, RaftOptions> groups = group -> group.equals("early")
                ? early
                : earlyRuns // simulates the many replicas that take longer than the timeout to open
                        .thenApplyAsync(
                                done -> WORDS,
                                CompletableFuture.delayedExecutor(
                                        TestOptions.BEYOND_A_STALL.toMillis() + 500, MILLISECONDS))
                        .join();

        Host host = closedLater(
                options("a").host(LOOPBACK, groups, HostOptions.defaults().diskThreads(1)));

        assertThat(host.groups()).containsExactly(running("early"), running("slow"));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot move a directory with open files")
    @Tag("extended")
    void aHostStopsWhenItsDirectoryIsMoved() throws IOException {
        Host host = host("a");
        Member member = host.start("g");

        Files.move(root.resolve("a"), root.resolve("moved"));

        assertThatThrownBy(() -> host.closed().get(RealClock.TIMEOUT_MS, MILLISECONDS))
                .cause()
                .isInstanceOf(StorageFailedException.class);
        assertThat(member.closed()).isCompletedExceptionally();
        assertThatThrownBy(() -> host.start("h")).isInstanceOf(ClosedException.class);
    }

    @Test
    @Tag("extended")
    void blockingOnASharedThreadIsRejected() {
        Host host = host("a");
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Host calling = host("b", group -> {
            try {
                if (group.equals("g")) {
                    hosts.get(1).start("nested");
                }
            } catch (IllegalStateException e) {
                thrown.complete(e);
            }
            return WORDS;
        });
        host.start("g");

        calling.joinAsync("g", List.of(host.address())).join();

        assertThat(thrown.getNow(null)).hasMessageContaining("could deadlock");
        assertThat(calling.groups()).containsExactly(running("g"));
    }

    @Test
    @Tag("extended")
    void closingEndsAJoinThatIsInFlight() {
        Host stopped = host("a");
        stopped.start("g").close();
        Host host = host("b");
        CompletableFuture<Member> joining = host.joinAsync("g", List.of(stopped.address()));

        host.close();

        assertThatThrownBy(joining::join).cause().isInstanceOf(ClosedException.class);
        assertThat(host("b").groups()).isEmpty();
    }

    @Test
    @Tag("extended")
    void anEphemeralHostLeavesItsGroupsWhenItCloses() {
        Host durable = host("a");
        Member member = durable.start("g");
        Host ephemeral = closedLater(options("b").ephemeral().host(LOOPBACK, group -> WORDS));
        ephemeral.join("g", durable.address());

        ephemeral.close();

        assertThat(count(durable, "g", "x")).isEqualTo(1);
        assertThat(member.roster().voters()).containsExactly(member.self());
    }
}
