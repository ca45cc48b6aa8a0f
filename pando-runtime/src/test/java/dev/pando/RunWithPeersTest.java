package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.testing.MemoryDisk;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@link RaftOptions#run} with real sockets, files and threads. */
@Tag("real-clock")
@Tag("slow")
final class RunWithPeersTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Member> members = new CopyOnWriteArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void close() throws InterruptedException {
        threads.shutdownNow();
        assertThat(threads.awaitTermination(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                .isTrue();
        members.forEach(Member::close);
    }

    /** Peers must know each other's ports before any of them listens. */
    private List<String> freeAddresses(int count) {
        return Stream.generate(ports::address).limit(count).collect(Collectors.toCollection(ArrayList::new));
    }

    private CompletableFuture<Member> inBackground(Supplier<Member> start) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Member member = start.get();
                    members.add(member);
                    return member;
                },
                threads);
    }

    private static List<Member> all(List<CompletableFuture<Member>> starting) throws Exception {
        List<Member> started = new ArrayList<>();
        for (CompletableFuture<Member> one : starting) {
            started.add(one.get());
        }
        return started;
    }

    private RaftOptions at(List<String> peers, int number, String directory) {
        return TestOptions.shortElections()
                .peers(peers)
                .advertise(peers.get(number))
                .segmentBytes(256 << 10)
                .dataDir(folder.resolve(directory));
    }

    private static String payloadAt(Member member, long index) {
        try (Listener listener = member.log().listen(index)) {
            return new String(listener.next().payload(), UTF_8);
        }
    }

    @Test
    void theSameCallBootstrapsJoinsResumesAndReplaces() throws Exception {
        List<String> peers = freeAddresses(3);
        List<Member> three = all(IntStream.range(0, 3)
                .mapToObj(i -> inBackground(at(peers, i, "disk" + i)::run))
                .toList());
        long index = three.get(0).log().append("kept".getBytes(UTF_8)).index();

        three.get(1).close();
        Member resumed = inBackground(at(peers, 1, "disk1")::run).get();
        three.get(2).close();
        Member healed = inBackground(at(peers, 2, "new-disk")::run).get();

        assertThat(resumed.self()).isEqualTo(three.get(1).self());
        assertThat(healed.self()).isNotEqualTo(three.get(2).self());
        assertThat(healed.roster().voters())
                .containsExactlyInAnyOrder(three.get(0).self(), resumed.self(), healed.self());
        assertThat(payloadAt(healed, index)).isEqualTo("kept");
    }

    @Test
    void peersOnOneHostEachTakeAFreePort() throws Exception {
        List<String> peers = freeAddresses(3);
        RaftOptions same =
                TestOptions.shortElections().peers(String.join(",", peers)).ephemeral();

        List<Member> three = all(List.of(inBackground(same::run), inBackground(same::run), inBackground(same::run)));

        assertThat(three).extracting(member -> member.self().address()).containsExactlyInAnyOrderElementsOf(peers);
        assertThat(three)
                .extracting(member -> member.status().cluster())
                .containsOnly(three.get(0).status().cluster());
        assertThatThrownBy(same::run).isInstanceOf(StartException.class).hasMessageContaining("are in use");
    }

    /** Writes a backup, and returns the index of its only payload. */
    private static long writeBackup(Path backup) throws IOException {
        try (Member original = TestOptions.shortElections().ephemeral().start(":0");
                PandoClient client = PandoClient.connect(original.self().address());
                OutputStream file = Files.newOutputStream(backup)) {
            long index = original.log().append("saved".getBytes(UTF_8)).index();
            client.backup(file);
            return index;
        }
    }

    @Test
    void aRestoredSeedAcceptsNoWriteUntilASecondPeerHasJoined() throws Exception {
        Path backup = folder.resolve("backup");
        writeBackup(backup);
        List<String> peers = freeAddresses(2);
        Member seed = at(peers, 0, "disk0").restore(peers.get(0), backup);
        members.add(seed);
        seed.sync().barrier();
        CompletableFuture<Appended> early = seed.log().appendAsync("early".getBytes(UTF_8));

        assertThat(seed.clusterStatus().get().obstacle()).contains("once a second of its peers has joined");
        assertThat(early).isNotDone();

        Member second = inBackground(at(peers, 1, "disk1")::run).get();
        assertThat(payloadAt(second, early.get().index())).isEqualTo("early");
    }

    @Test
    void aJoiningPeerThatTheLeaderCannotReachLogsThat() throws Exception {
        RaftOptions options = TestOptions.shortElections().ephemeral().electionTimeout(Duration.ofMillis(100));
        try (CapturedLog log = new CapturedLog();
                ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Member leader = options.start("127.0.0.1:0")) {
            String advertised = "127.0.0.1:" + unresponsive.getLocalPort();
            RaftOptions joining = options.peers(leader.self().address()).advertise(advertised);
            CompletableFuture<Member> unused = inBackground(() -> joining.run("127.0.0.1:0"));

            log.awaitAll("its leader has not reached it at " + advertised);
        }
    }

    @Test
    void peersOnOneHostReturnToTheirDataFromSeparateWorkingDirectories() throws Exception {
        List<String> peers = freeAddresses(2).stream().sorted().toList();
        List<RaftOptions> separate = List.of(
                TestOptions.shortElections().peers(peers).disk(new MemoryDisk()),
                TestOptions.shortElections().peers(peers).disk(new MemoryDisk()));
        List<Member> two = all(IntStream.range(0, 2)
                .mapToObj(i -> inBackground(separate.get(i).advertise(peers.get(i))::run))
                .toList());
        two.forEach(Member::close);

        Member second = inBackground(separate.get(1)::run).get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);

        assertThat(second.self()).isEqualTo(two.get(1).self());
    }

    @Test
    void peersBootstrapFromABackupAndIgnoreItOnceTheyHaveData() throws Exception {
        Path backup = folder.resolve("backup");
        long index = writeBackup(backup);
        List<String> peers = freeAddresses(2);

        List<Member> two = all(IntStream.range(0, 2)
                .mapToObj(i -> inBackground(() -> at(peers, i, "disk" + i).runOrRestore(backup, 0)))
                .toList());
        assertThat(two).extracting(member -> payloadAt(member, index)).containsExactly("saved", "saved");

        two.get(0).close();
        Files.delete(backup);
        Member again = inBackground(() -> at(peers, 0, "disk0").runOrRestore(backup, 0))
                .get();
        assertThat(again.self()).isEqualTo(two.get(0).self());
    }

    @Test
    void aBackupIsNotRestoredTwiceAndDoesNotYieldToOtherData() throws Exception {
        Path backup = folder.resolve("backup");
        writeBackup(backup);
        List<String> peers = freeAddresses(1);
        at(peers, 0, "trial").start("127.0.0.1:0").close();

        assertThatThrownBy(() -> members.add(at(peers, 0, "trial").runOrRestore(backup, 0)))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("started empty");
        at(peers, 0, "disk").runOrRestore(backup, 0).close();
        assertThatThrownBy(() -> members.add(at(peers, 0, "unmounted").runOrRestore(backup, 0)))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("backup.pando-used");
    }

    @Test
    void anInterruptEndsTheWaitAndFreesThePortAndDirectory() throws Exception {
        List<String> peers = freeAddresses(2);
        CompletableFuture<Member> waiting;
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            peers.set(1, "127.0.0.1:" + other.getLocalPort());
            waiting = inBackground(at(peers, 0, "disk")::run);
            other.accept().close(); // the member is polling its peer
        }

        threads.shutdownNow();

        assertThatThrownBy(waiting::get).hasCauseInstanceOf(InterruptedOperationException.class);
        assertThat(folder.resolve("disk/identity")).doesNotExist();
        TestOptions.shortElections()
                .segmentBytes(256 << 10)
                .dataDir(folder.resolve("disk"))
                .start(peers.get(0))
                .close();
    }

    @Test
    void aWaitingMemberReportsThatItsOwnAddressIsNotListed() throws Exception {
        String unlisted = ports.address();
        try (CapturedLog log = new CapturedLog()) {
            CompletableFuture<Member> waiting =
                    inBackground(at(freeAddresses(2), 0, "disk").advertise(unlisted)::run);

            log.awaitAll("Its address, " + unlisted + ", is not among the peers");

            assertThat(waiting).isNotDone();
        }
    }

    @Test
    void aListIsAcceptedAsPeopleTypeIt() {
        assertThat(Raft.options()
                        .peers(" Host-B, host-a:7000 ,", "[::1]", "fe80::2")
                        .peers())
                .containsExactly("[::1]:10240", "[fe80::2]:10240", "host-a:7000", "host-b:10240");
    }

    @Test
    void anInvalidListIsRejected() {
        assertThatThrownBy(() -> Raft.options().peers(" , ")).hasMessageContaining("1 to 100 peers");
        assertThatThrownBy(() -> Raft.options().peers("a,A:10240")).hasMessageContaining("a:10240 is listed twice");
        assertThatThrownBy(() -> Raft.options().peers("a:0")).hasMessageContaining("not connected to");
        assertThatThrownBy(() -> Raft.options().peers("0.0.0.0")).hasMessageContaining("not connected to");
        assertThatThrownBy(() -> Raft.options().peers("10240")).hasMessageContaining("has no host");
        assertThatThrownBy(() -> Raft.options().peers("https://a:1")).hasMessageContaining("is a URL");
        assertThatThrownBy(Raft.options()::run)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("peers()");
    }

    @Test
    void aListedReadReplicaIsRejected() {
        RaftOptions replica = at(freeAddresses(1), 0, "disk").readReplica();

        assertThatThrownBy(replica::run).isInstanceOf(StartException.class).hasMessageContaining("is listed");
        assertThat(folder).isEmptyDirectory();
    }
}
