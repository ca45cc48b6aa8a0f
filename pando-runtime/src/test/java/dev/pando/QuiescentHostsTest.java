package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.RaftCore;
import dev.pando.core.membership.MemberId;
import dev.pando.host.runtime.HostRuntime;
import dev.pando.internal.call.StartWatch;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.WakeCause;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testsupport.RealClock;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Quiescence with real threads, sockets and files. A group must be idle for election timeouts before it quiesces, so
 * these are short, and the tests check only results. The simulator's tests check elections and timing.
 */
@Tag("real-clock")
@Tag("slow")
final class QuiescentHostsTest {
    private static final String GROUP = "idle";
    private static final String LISTEN = "127.0.0.1:0";

    private final QuiescentReplicas quiescent = new QuiescentReplicas();
    private final List<HostRuntime> hosts = new ArrayList<>();

    /** Tracks which replicas are quiescent, and under which leader. */
    private static final class QuiescentReplicas implements CoreObserver {
        private final Map<MemberId, MemberId> leaders = new HashMap<>();

        @Override
        public synchronized void onQuiesced(RaftCore core) {
            leaders.put(core.self(), core.leader());
            notifyAll();
        }

        @Override
        public synchronized void beforeWake(RaftCore core, WakeCause cause) {
            leaders.remove(core.self());
        }

        /** Waits until all replicas are quiescent under one leader that is not the given member, and returns it. */
        synchronized LocalMember awaitLeaderOtherThan(LocalMember former, List<LocalMember> replicas)
                throws InterruptedException {
            while (true) {
                for (LocalMember leader : replicas) {
                    MemberId id = leader.self().id();
                    if (leader != former
                            && replicas.stream()
                                    .allMatch(replica ->
                                            id.equals(leaders.get(replica.self().id())))) {
                        return leader;
                    }
                }
                wait();
            }
        }
    }

    private HostRuntime addHost(Path folder) {
        return addHost(folder, Raft.options());
    }

    private HostRuntime addHost(Path folder, RaftOptions groupOptions) {
        RaftOptions options = TestOptions.shortElections().dataDir(folder.resolve("host" + hosts.size()));
        Environment real =
                MemberLauncher.pooledEnvironment(options, HostOptions.defaults(), LISTEN, new StartWatch("host"));
        Environment observed = (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) ->
                        method.getName().equals("observer") ? quiescent : method.invoke(real, arguments));
        HostRuntime host = HostRuntime.open(observed, options, HostOptions.defaults(), LISTEN, group -> groupOptions);
        hosts.add(host);
        return host;
    }

    @AfterEach
    void closeHosts() {
        hosts.forEach(host -> host.close().join());
    }

    private static String nextPayload(Listener listener) {
        Entry entry = listener.next();
        return entry.kind() == Entry.Kind.DATA ? new String(entry.payload(), UTF_8) : nextPayload(listener);
    }

    @Test
    void aQuiescentReplicaStopsWhenAFileIsDeleted(@TempDir Path folder) throws Exception {
        LocalMember member = addHost(folder).start(GROUP).get();
        quiescent.awaitLeaderOtherThan(null, List.of(member));

        Files.delete(folder.resolve("host0/replicas/1-" + GROUP + "/identity"));

        assertThat(member.closed())
                .failsWithin(RealClock.TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(StorageFailedException.class);
    }

    @Test
    @Tag("slow")
    void aQuiescentReplicaNoticesABlockedLocalReadAndQuiescesAfterIt(@TempDir Path folder) throws Exception {
        HookedApplication application = new HookedApplication();
        LocalMember member =
                addHost(folder, application.optionsFor("")).start(GROUP).get();
        CompletableFuture<String> reported = new CompletableFuture<>();
        member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.FAILURE) {
                reported.complete(event.detail());
            }
        });
        quiescent.awaitLeaderOtherThan(null, List.of(member));
        application.arm("StateMachine.query", reported::join);

        member.machine(application.type).read(1L, Consistency.LOCAL, RealClock.TIMEOUT);

        assertThat(reported.join()).contains("has been in a query");
        quiescent.awaitLeaderOtherThan(null, List.of(member));
        assertThat(member.readiness()).isEqualTo(Readiness.READY);
    }

    @Test
    void aGroupWithIdleClientsQuiescesAndSurvivesTheLossOfItsLeader(@TempDir Path folder) throws Exception {
        LocalMember seed = addHost(folder).start(GROUP).get();
        List<String> via = List.of(hosts.get(0).address());
        List<LocalMember> replicas = new ArrayList<>(List.of(
                seed,
                addHost(folder).join(GROUP, via).get(),
                addHost(folder).join(GROUP, via).get()));

        try (PandoClient all = PandoClient.connect(via)) {
            PandoClient client = all.group(GROUP);
            long index = client.append("first".getBytes(UTF_8)).index();
            try (Listener tail = client.tail(index + 1, true)) {
                CompletableFuture<String> next = CompletableFuture.supplyAsync(() -> nextPayload(tail));
                LocalMember leader = quiescent.awaitLeaderOtherThan(null, replicas);

                replicas.remove(leader);
                leader.closeImmediately();
                quiescent.awaitLeaderOtherThan(leader, replicas);

                client.append("second".getBytes(UTF_8));
                assertThat(next.get()).isEqualTo("second");
            }
        }
    }
}
