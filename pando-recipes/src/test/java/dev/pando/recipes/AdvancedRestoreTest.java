package dev.pando.recipes;

import static dev.pando.recipes.DirectMap.bytes;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.StateMachine;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The recipes of a cluster that went on after its backup, and of the cluster that replaces it. */
@Tag("real-clock")
@Tag("extended")
final class AdvancedRestoreTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final Duration LONG = Duration.ofMinutes(1);

    private static final MachineType<String, String> CANARY =
            new MachineType<>("canary", Codec.strings(), Codec.strings());

    /** Diverges at each command. Its report shows that the members have compared the commands before it. */
    private record Canary(String member) implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            return member;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @TempDir
    Path dir;

    private final List<Member> members = new ArrayList<>();
    private final AtomicBoolean isSnapshotDue = new AtomicBoolean();

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    private RaftOptions options(String name) {
        RaftOptions options = Raft.options()
                .dataDir(dir.resolve(name))
                .segmentBytes(64 << 10)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .machine(CANARY, () -> new Canary(name))
                .compaction(situation -> isSnapshotDue.getAndSet(false));
        options = ReplicatedMap.register(options, "map");
        options = ReplicatedLock.register(options, "locks");
        options = LeaderElection.register(options, "elections");
        return ReplicatedQueue.register(options, "queue");
    }

    private Member keep(Member member) {
        members.add(member);
        return member;
    }

    private void snapshot(Member member) throws Exception {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        var unused = member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.SNAPSHOT_TAKEN) {
                taken.complete(null);
            }
        });
        isSnapshotDue.set(true);
        ReplicatedMap.of(member, "map").put("other", bytes("x"));
        taken.get(RealClock.TIMEOUT_MS, MILLISECONDS);
    }

    private void backUp(Member member) throws IOException {
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(dir.resolve("backup"))) {
            client.backup(out);
        }
    }

    private Member restore() {
        return restore("new");
    }

    private Member restore(String name) {
        return keep(options(name).restore(LISTEN, dir.resolve("backup")));
    }

    /** Has every recipe issue each kind of token or version once, and releases what it took. */
    private static List<Long> issueTokens(Member member) throws Exception {
        List<Long> tokens = new ArrayList<>();
        ReplicatedLock locks = ReplicatedLock.of(member, "locks");
        LockAttempt attempt = locks.tryLock("lock", "a", LONG);
        assertThat(attempt.acquired()).isTrue();
        tokens.add(attempt.holder().token());
        assertThat(locks.unlock("lock", attempt.holder().token())).isTrue();
        LockHandle handle = locks.acquire("lock", "b", LONG, LONG).orElseThrow();
        tokens.add(handle.token());
        handle.closeAsync().get(RealClock.TIMEOUT_MS, MILLISECONDS);
        tokens.add(elect(member));
        ReplicatedQueue queue = ReplicatedQueue.of(member, "queue");
        tokens.add(queue.offer(bytes("job")));
        long token = queue.take(LONG).orElseThrow().token();
        tokens.add(token);
        assertThat(queue.done(token)).isTrue();
        ReplicatedMap map = ReplicatedMap.of(member, "map");
        tokens.add(map.put("key", bytes("value")));
        tokens.add(map.list("", 1).version());
        return tokens;
    }

    private static long elect(Member member) throws Exception {
        CompletableFuture<Long> elected = new CompletableFuture<>();
        ElectionListener listener = new ElectionListener() {
            @Override
            public void elected(long token) {
                elected.complete(token);
            }

            @Override
            public void deposed() {}
        };
        Candidacy candidacy = LeaderElection.of(member, "elections").run("boss", "c", LONG, listener, Runnable::run);
        long token = elected.get(RealClock.TIMEOUT_MS, MILLISECONDS);
        candidacy.closeAsync().get(RealClock.TIMEOUT_MS, MILLISECONDS);
        return token;
    }

    @Test
    @Tag("slow")
    void tokensAndVersionsNeverFallAndANewMemberDoesNotDiverge() throws Exception {
        Member old = keep(options("old").start(LISTEN));
        issueTokens(old);
        snapshot(old);
        issueTokens(old);
        backUp(old);
        issueTokens(old);
        long highest = Collections.max(issueTokens(old));
        old.close();

        Member restored = restore();
        CompletableFuture<MemberEvent> diverged = new CompletableFuture<>();
        var unused = restored.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.DIVERGED) {
                diverged.complete(event);
            }
        });
        List<Long> first = issueTokens(restored);
        Member joined =
                keep(options("joined").join(LISTEN, List.of(restored.self().address())));
        List<Long> second = issueTokens(joined);

        assertThat(Collections.min(first)).isGreaterThan(highest);
        assertThat(Collections.min(second)).isGreaterThan(Collections.max(first));
        joined.machine(CANARY).submit("");
        assertThat(diverged.get(RealClock.TIMEOUT_MS, MILLISECONDS).toString()).contains("canary");
    }

    @Test
    void secondRestoreOfOneBackupRepeatsNoTokenOfTheFirst() throws Exception {
        Member old = keep(options("old").start(LISTEN));
        issueTokens(old);
        backUp(old);
        old.close();
        Member first = restore("first");
        long highest = Collections.max(issueTokens(first));
        first.close();

        Member second = restore("second");

        assertThat(Collections.min(issueTokens(second))).isGreaterThan(highest);
    }

    @Test
    void restoredLeaderHasAHigherTermThanTheOldClustersLaterLeaders() throws Exception {
        try (Member old = options("old").start(LISTEN)) {
            backUp(old);
        }
        long term = 0;
        for (int restart = 0; restart < 5; restart++) {
            try (Member old = options("old").resume(LISTEN)) {
                ReplicatedMap.of(old, "map").put("key", bytes("lost"));
                term = old.status().term();
            }
        }

        assertThat(restore().status().term()).isGreaterThan(term);
    }

    @Test
    void recoveryWithoutTheRecipesRepeatsNoToken() throws Exception {
        Member old = keep(options("old").start(LISTEN));
        long highest = Collections.max(issueTokens(old));
        old.close();
        long lostEntries = 1_000_000;

        try (Recovery recovery = Raft.options().dataDir(dir.resolve("old")).recovery()) {
            recovery.run();
        }

        Member recovered = keep(options("old").resume(LISTEN));
        assertThat(Collections.min(issueTokens(recovered))).isGreaterThan(highest + lostEntries);
    }

    @Test
    void recoveryAdvancesTheIndexAsARestoreDoes() throws Exception {
        Member old = keep(options("old").start(LISTEN));
        issueTokens(old);
        snapshot(old);
        long highest = Collections.max(issueTokens(old));
        old.close();

        try (Recovery recovery = options("old").recovery()) {
            recovery.run();
        }

        Member recovered = keep(options("old").resume(LISTEN));
        assertThat(ReplicatedMap.of(recovered, "map").get("key")).isPresent();
        assertThat(Collections.min(issueTokens(recovered))).isGreaterThan(highest + 1_000_000_000);
        assertThat(recovered.status().term()).isGreaterThan(1_000_000_000);
    }

    /** @param before what the map had been used for when the backup was made */
    @ParameterizedTest
    @ValueSource(strings = {"nothing", "writes", "watches"})
    void aWatchThatHasSeenLostChangesFails(String before) throws IOException {
        Member old = keep(options("old").start(LISTEN));
        ReplicatedMap oldMap = ReplicatedMap.of(old, "map");
        ReplicatedQueue.of(old, "queue").offer(bytes("job"));
        if (!before.equals("nothing")) {
            oldMap.put("key", bytes("kept"));
        }
        if (before.equals("watches")) {
            old.machine(ReplicatedMap.type("map")).submit(new MapCommand.PersistHistory());
        }
        backUp(old);
        long lost = oldMap.put("key", bytes("lost"));
        old.close();

        ReplicatedMap map = ReplicatedMap.of(restore(), "map");
        for (MapSubscription<MapValue> watch : List.of(map.watchPrefix("", lost), map.watch("key", lost))) {
            assertThatExceptionOfType(CompactedException.class).isThrownBy(() -> watch.next(RealClock.TIMEOUT));
        }

        long listed = map.list("", 1).version();
        try (MapSubscription<MapValue> all = map.watchPrefix("", listed)) {
            long version = map.put("key", bytes("new"));
            assertThat(all.next(LONG).orElseThrow().version()).isEqualTo(version);
        }
    }
}
