package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import dev.pando.transport.testing.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of real hosts on loopback. */
@Tag("real-clock")
@Tag("slow")
final class GroupClientTest {
    @TempDir
    Path dir;

    private final List<Host> hosts = new ArrayList<>();

    @AfterEach
    void closeHosts() {
        hosts.forEach(Host::close);
    }

    private Host host() {
        return host(TestOptions.realClock());
    }

    /** The host's state machines answer every query with the number of the host. */
    private Host host(RaftOptions options) {
        long number = hosts.size();
        RaftOptions words = Raft.options().machine(WordCount.TYPE, () -> new WordCount() {
            @Override
            public Long query(String word) {
                return number;
            }
        });
        Host host = options.dataDir(dir.resolve("host-" + number))
                .host("127.0.0.1:0", group -> group.equals("raw") ? Raft.options() : words);
        hosts.add(host);
        return host;
    }

    private static long count(PandoClient group) {
        return group.machine(WordCount.TYPE).submit("tree");
    }

    private static Set<Thread> threadsSince(Set<Thread> before) {
        Set<Thread> started = new HashSet<>(Thread.getAllStackTraces().keySet());
        started.removeAll(before);
        return started;
    }

    /** Returns the threads of clients, and not those with which hosts serve them. */
    private static List<Thread> clientThreadsSince(Set<Thread> before) {
        return threadsSince(before).stream()
                .filter(thread -> thread.getName().matches("pando-client-\\d+.*"))
                .toList();
    }

    @Test
    void aGroupsClientAppendsTailsAndBacksUp() throws IOException {
        Host host = host();
        Member member = host.start("raw");
        try (PandoClient raw = PandoClient.connect(host.address()).group("raw")) {
            long index = raw.append("hello".getBytes(UTF_8)).index();

            try (Listener tail = raw.tail(index, false)) {
                assertThat(tail.next().payload()).asString(UTF_8).isEqualTo("hello");
            }
            assertThat(raw.status().cluster()).isEqualTo(member.status().cluster());
            assertThat(raw.maxEntryBytes()).isEqualTo(Raft.options().maxEntryBytes());
            assertThat(raw.backup(new ByteArrayOutputStream()).lastIndex()).isEqualTo(index);
        }
    }

    @Test
    void groupClientWorksOverTls() {
        TestAuthority authority = new TestAuthority("authority");
        Host host = host(TestOptions.realClock().tls(authority.member().in(dir, "host", authority)));
        host.start("g");
        TlsOptions tls = authority.client().in(dir, "client", authority);

        try (PandoClient group = PandoClient.connect(List.of(host.address()), RealClock.TIMEOUT, tls)
                .group("g")) {
            assertThat(count(group)).isEqualTo(1);
        }
    }

    @Test
    void manyGroupsShareOneConnectionAndAFewThreadsOverOneCustomTransport() {
        Host host = host();
        host.start("g");
        host.start("h");
        List<Transport> transports = new ArrayList<>();
        Set<Thread> before = threadsSince(Set.of());
        PandoClient client = PandoClient.connect(
                () -> {
                    transports.add(new TcpTransport(TcpOptions.defaults()));
                    return transports.get(0);
                },
                List.of(host.address()),
                RealClock.TIMEOUT);
        List<PandoClient> groups;
        try (client) {
            groups = IntStream.range(0, 200)
                    .mapToObj(i -> client.lazyGroup(i % 2 == 0 ? "g" : "h"))
                    .toList();
            groups.stream()
                    .map(group -> group.machine(WordCount.TYPE).submitAsync("tree"))
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(count(groups.get(0))).isEqualTo(101);
            assertThat(transports.get(0).traffic().connections()).isEqualTo(1);
            assertThat(clientThreadsSince(before)).hasSizeLessThan(20);
            groups.forEach(PandoClient::close);
            groups = List.of(client.group("h"));
            assertThat(count(groups.get(0))).isEqualTo(101);
        }

        PandoClient closedByItsParent = groups.get(0);
        assertThat(transports).hasSize(1);
        assertThatThrownBy(() -> count(closedByItsParent)).isInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> client.group("g")).isInstanceOf(ClosedException.class);
    }

    @Test
    void closingTheOnlyGroupsClientEndsAllThreadsAndTheParentStaysUsable() throws InterruptedException {
        Host host = host();
        host.start("g");
        Set<Thread> before = threadsSince(Set.of());
        try (PandoClient client = PandoClient.connect(host.address())) {
            List<Thread> threads;
            try (PandoClient group = client.group("g")) {
                group.machine(WordCount.TYPE).submitAsync("tree").join();
                threads = threadsSince(before).stream()
                        .filter(thread -> thread.getName().matches("pando-(client-\\d|read|write).*"))
                        .toList();
            }
            assertThat(threads).isNotEmpty();
            for (Thread thread : threads) {
                thread.join();
            }

            assertThat(count(client.group("g"))).isEqualTo(2);
        }
    }

    @Test
    void wrongKindOfClientFailsWithTheRemedy() {
        Host host = host();
        host.start("g");
        try (Member member = TestOptions.realClock().ephemeral().start("127.0.0.1:0");
                PandoClient ofHosts =
                        PandoClient.connect(host.address(), member.self().address());
                PandoClient ofMember = PandoClient.connect(member.self().address(), host.address())) {
            assertThatThrownBy(ofHosts::status)
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("Select a group with group(name), or with --group");
            assertThat(ofHosts.appendAsync(new byte[1])).isCompletedExceptionally();
            assertThatIllegalArgumentException().isThrownBy(() -> ofHosts.group("a b"));
            assertThatThrownBy(() -> ofMember.group("g"))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("connected to a single cluster or group, not to hosts");

            assertThat(ofMember.status().self()).isEqualTo(member.self().id());
            assertThat(count(ofHosts.group("g"))).isEqualTo(1);
            assertThatThrownBy(() -> ofHosts.group("absent")).isInstanceOf(UnknownGroupException.class);
        }
    }

    @Test
    void aGroupThatMayBeOnAStoppedHostIsNotUnknown() {
        Host up = host();
        Host down = host();
        down.start("g");
        down.close();

        try (PandoClient client =
                PandoClient.connect(List.of(up.address(), down.address()), TestOptions.BEYOND_A_STALL)) {
            assertThatThrownBy(() -> client.group("g"))
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("Host " + down.address() + " did not respond");
        }
    }

    @Test
    void aHostWithoutTheGroupLeadsToIt() {
        Host given = host();
        Host other = host();
        other.start("g");
        other.start("shared");
        given.join("shared", other.address());

        try (PandoClient group = PandoClient.connect(given.address()).group("g")) {
            assertThat(count(group)).isEqualTo(1);
        }
    }

    @Test
    void onlyAReplicaOnAGivenHostIsAskedToLeave() {
        Host given = host();
        Host first = host();
        Host second = host();
        first.start("g");
        Member staying = second.join("g", first.address());
        first.start("shared");
        given.join("shared", first.address());

        try (PandoClient group = PandoClient.connect(given.address()).group("g")) {
            assertThatThrownBy(group::leave)
                    .isExactlyInstanceOf(NotDoneException.class)
                    .hasMessageStartingWith("No replica was asked to leave");
        }
        try (PandoClient group = PandoClient.connect(first.address()).group("g")) {
            group.leave();
        }

        staying.sync().barrier();
        assertThat(staying.roster().voters()).containsExactly(staying.self());
    }

    @Test
    void aClientAndItsSessionSurviveAMoveToOtherHosts() {
        Host from = host();
        Host to = host();
        Member first = from.start("raw");
        try (PandoClient client = PandoClient.connect(from.address());
                PandoClient raw = client.group("raw")) {
            raw.append("before".getBytes(UTF_8));

            Member second = to.join("raw", from.address());
            first.leave();
            from.close();

            raw.append("after".getBytes(UTF_8));
            assertThat(client.group("raw").status().self())
                    .isEqualTo(second.self().id());
            try (Listener entries = raw.tail(1, false)) {
                assertThat(entries)
                        .filteredOn(entry -> entry.kind() == Entry.Kind.SESSION)
                        .hasSize(1);
            }
        }
    }

    @Test
    void aSteadyWriterMovesToTheLeadersHostAndSurvivesItsEnd() {
        Host leading = host();
        Host given = host();
        leading.start("g");
        given.join("g", leading.address());
        host().join("g", leading.address());
        try (PandoClient group = PandoClient.connect(given.address()).group("g")) {
            long commands = 0;
            while (group.machine(WordCount.TYPE).read("host", Consistency.LOCAL) != 0) {
                assertThat(count(group)).isEqualTo(++commands);
            }
            assertThat(commands).isPositive();

            leading.close();

            assertThat(count(group)).isEqualTo(++commands);
        }
    }

    @Test
    void nameBootstrappedTwiceIsReportedWithBothClusters() {
        Host a = host();
        Host b = host();
        ClusterId onA = a.start("g").status().cluster();
        ClusterId onB = b.start("g").status().cluster();

        try (PandoClient client = PandoClient.connect(a.address(), b.address())) {
            assertThatThrownBy(() -> client.group("g"))
                    .isInstanceOf(GroupExistsException.class)
                    .hasMessageContaining(
                            "cluster " + onA + " on " + a.address() + " and cluster " + onB + " on " + b.address());
        }
    }

    @Test
    void theClientsOfADeletedGroupFailAndDoNotUseItsSuccessor() {
        Host host = host();
        host.start("g");
        try (PandoClient client = PandoClient.connect(host.address());
                PandoClient group = client.group("g");
                Listener tail = group.tail(1_000, true)) {
            assertThat(count(group)).isEqualTo(1);

            host.delete("g");
            assertThatThrownBy(tail::next).isInstanceOf(ClosedException.class).hasMessageContaining("It was deleted");
            assertThatThrownBy(() -> count(group))
                    .isInstanceOf(UnknownGroupException.class)
                    .hasMessageContaining("It was deleted");

            ClusterId successor = host.start("g").status().cluster();
            assertThatThrownBy(() -> count(group))
                    .isInstanceOf(UnknownGroupException.class)
                    .hasMessageContaining("The name now belongs to cluster " + successor);
            assertThat(count(client.group("g"))).isEqualTo(1);
        }
    }

    @Test
    void aContinuationMayBlockOnAnotherGroupButNotWaitForItsFutures() {
        Host host = host();
        host.start("g");
        try (PandoClient client = PandoClient.connect(host.address())) {
            PandoClient lazy = client.lazyGroup("later");
            Member stopped = host.start("later");
            stopped.close();
            CompletableFuture<Long> pending = lazy.machine(WordCount.TYPE).submitAsync("tree");
            CompletableFuture<Long> never = client.group("g")
                    .machine(WordCount.TYPE)
                    .submitAsync("tree")
                    .newIncompleteFuture();
            CompletableFuture<Long> blocking = pending.thenApply(one -> count(client.group("g")));
            CompletableFuture<Long> joining = pending.thenApply(one -> never.join());

            host.resume("later");

            CompletableFuture.allOf(blocking, joining)
                    .handle((done, failure) -> true)
                    .join();
            assertThat(blocking.join()).isPositive();
            assertThatThrownBy(joining::join).hasCauseInstanceOf(IllegalStateException.class);
        }
    }
}
