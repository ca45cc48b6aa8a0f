package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.AccessStatus;
import dev.pando.Entry;
import dev.pando.MachinesStatus;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.cli.support.PandoFacade;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An in-memory log that commits immediately, behind the library's interfaces. Any thread may use it. */
public final class FakeCluster implements PandoFacade {
    static final ClusterId CLUSTER = new ClusterId(0xc1, 0xc2);
    static final MemberId MEMBER = new MemberId(0x1a2b3c4d_00000000L, 1);
    static final MemberId OTHER = new MemberId(0x5e6f7a8b_00000000L, 2);
    private static final long TERM = 1;

    private final List<Entry> log = new ArrayList<>();
    private long sessions;
    int largestPayload = 1 << 20;
    int announcedMaxEntryBytes = 64 << 20;
    int left;

    /** The members that clients have removed. */
    final List<MemberId> removed = new ArrayList<>();

    final List<MemberId> transferred = new ArrayList<>();
    final List<Reconfiguration> reconfigurations = new ArrayList<>();

    /** If set, connecting and recovering throw this exception. */
    public @Nullable RuntimeException connectFailure;

    public boolean recoversWitness;

    /** If set, a backup throws this exception after writing its bytes. */
    @Nullable IOException backupFailure;

    /** How many zero bytes follow the text of a backup, in KiB. */
    int backupPaddingKib;

    /** How many more backups lose their member. */
    int lostBackups;

    /** If set, membership changes and leadership transfers throw this exception. */
    @Nullable RuntimeException failure;

    /** An optional third member. */
    @Nullable MemberId third;

    @Nullable MachinesStatus machines;

    /** The append count in the status. */
    long appends;

    /** Runs on each status request. */
    Runnable onStatus = () -> {};

    String thirdRole = "learner";
    String otherState = "unreachable";

    long otherMatchIndex = -1;

    /** Rewrites each status. */
    UnaryOperator<Status> statusEditor = status -> status;

    /** The members whose state a client has asked to replace, including the requests that failed. */
    final List<MemberId> replaced = new ArrayList<>();

    int dismissals;

    /** The highest protocol level that the leader knows. */
    int highestLevel = 1;

    Function<RaftOptions, Member> opener = options -> FakeMember.running();
    final List<String> calls = new ArrayList<>();

    public FakeCluster() {
        add(new Proposal(EntryKind.CONFIG, 0, 0, 0, "config".getBytes(UTF_8)));
        add(Proposal.noop());
    }

    /** Appends an entry to the log. */
    public synchronized Entry add(Proposal proposal) {
        Entry entry = new Entry(LogEntry.encode(0, log.size() + 1L, TERM, log.size(), proposal));
        log.add(entry);
        notifyAll();
        return entry;
    }

    /** Appends a session entry and returns the session id. */
    public synchronized long openSession() {
        sessions++;
        add(new Proposal(EntryKind.SESSION, sessions, 0, 0, new byte[0]));
        return sessions;
    }

    public synchronized List<Entry> log() {
        return List.copyOf(log);
    }

    /** The payloads that were appended, as text. */
    synchronized List<String> payloads() {
        return log.stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }

    synchronized void remove(MemberId member) {
        fail();
        removed.add(member);
    }

    synchronized void reconfigure(Reconfiguration wanted) {
        fail();
        reconfigurations.add(wanted);
    }

    synchronized void transfer(MemberId target) {
        fail();
        transferred.add(target);
    }

    synchronized void replaceState(MemberId member) {
        replaced.add(member);
        fail();
    }

    synchronized void dismissAlarm() {
        fail();
        dismissals++;
    }

    private void fail() {
        if (failure != null) {
            throw failure;
        }
    }

    synchronized Status status() {
        onStatus.run();
        MemberId leader = transferred.isEmpty() ? MEMBER : transferred.get(transferred.size() - 1);
        List<Status.MemberStatus> members = new ArrayList<>();
        members.add(new Status.MemberStatus(
                MEMBER,
                "127.0.0.1:10240",
                role(MEMBER, leader),
                "ok",
                log.size(),
                0,
                0,
                0,
                highestLevel,
                /* isWitness= */ false));
        members.add(new Status.MemberStatus(
                OTHER,
                "127.0.0.1:10241",
                role(OTHER, leader),
                otherState,
                otherMatchIndex,
                -1,
                -1,
                -1,
                -1,
                /* isWitness= */ false));
        if (third != null) {
            members.add(new Status.MemberStatus(
                    third, "host:10242", thirdRole, "catching-up", 1, 1, 2, 700, 1, /* isWitness= */ false));
        }
        return statusEditor.apply(new Status(
                CLUSTER,
                MEMBER,
                TERM + transferred.size(),
                Optional.of(leader),
                log.size(),
                log.size(),
                log.size(),
                true,
                1,
                1,
                members,
                Optional.ofNullable(machines),
                "",
                vitals(),
                List.of(new MemberEvent(
                        1, 4_000, MemberEvent.Kind.LEADER, TERM, Optional.of(leader), "Leads in term " + TERM + ".")),
                spareVoters(),
                AccessStatus.OFF,
                Map.of(),
                List.of(),
                List.of()));
    }

    /** Only three voters that all acknowledge can lose one. */
    private int spareVoters() {
        boolean hasThirdVoter = third != null && thirdRole.equals("voter");
        return hasThirdVoter && otherState.equals("ok") ? 1 : 0;
    }

    private Vitals vitals() {
        return new Vitals(
                65_000 + 2 * appends,
                new Vitals.Storage(1, log.size(), 4_000, 0, 0, 0, 0, 0, 0),
                new Vitals.Appends(
                        appends, 100 * appends, new Vitals.Latency(appends, 0, 700, 900, 1_200, 2_000, 9_000)),
                new Vitals.Writes(300, new Vitals.Latency(3, 3_000, 600, 800, 1_000, 1_500, 8_000)),
                new Vitals.Elections(1, 1),
                new Vitals.Network(2, 12_000_000, -1),
                new Vitals.Waiting(0, 0, 0),
                0,
                /* partlyComparedMachines= */ -1,
                new Vitals.Archive(-1, -1));
    }

    private static String role(MemberId member, MemberId leader) {
        return member.equals(leader) ? "leader" : "voter";
    }

    /** Waits for an entry. Returns null on timeout. */
    synchronized @Nullable Entry await(long index, Duration limit) throws InterruptedException {
        long untilNs = System.nanoTime() + limit.toNanos();
        while (log.size() < index) {
            long leftMs = (untilNs - System.nanoTime()) / 1_000_000;
            if (leftMs <= 0) {
                return null;
            }
            wait(leftMs);
        }
        return log.get((int) index - 1);
    }

    @Override
    public Member start(RaftOptions options, String listen) {
        calls.add("start " + listen);
        return opener.apply(options);
    }

    @Override
    public Member resume(RaftOptions options, String listen) {
        calls.add("resume " + listen);
        return opener.apply(options);
    }

    @Override
    public Member join(RaftOptions options, String listen, List<String> via) {
        calls.add("join " + listen + " via " + via);
        return opener.apply(options);
    }

    @Override
    public Member run(RaftOptions options, String listen, Path backup, long advanceIndexBy) {
        calls.add("run " + options.peers() + " on " + listen + " from " + backup + " plus " + advanceIndexBy);
        return opener.apply(options);
    }

    @Override
    public PandoClient connect(List<String> via, Duration timeout, @Nullable TlsOptions tls) {
        calls.add("connect " + via + " for " + timeout);
        if (connectFailure != null) {
            throw connectFailure;
        }
        return new FakeClient(this);
    }

    @Override
    public Member restore(RaftOptions options, String listen, Path backup, long advanceIndexBy) {
        calls.add("restore " + backup + (advanceIndexBy == 0 ? "" : " advanced by " + advanceIndexBy));
        return start(options, listen);
    }

    @Override
    public Recovery recovery(Path data) {
        calls.add("recover " + data);
        if (connectFailure != null) {
            throw connectFailure;
        }
        return new Recovery() {
            @Override
            public void giveUpOldCluster() {
                calls.add("give up");
            }

            @Override
            public void makeClone() {
                calls.add("clone");
            }

            @Override
            public boolean isWitness() {
                return recoversWitness;
            }

            @Override
            public MemberId member() {
                return MEMBER;
            }

            @Override
            public ClusterId cluster() {
                return CLUSTER;
            }

            @Override
            public long lastIndex() {
                return 12;
            }

            @Override
            public long lastTerm() {
                return 3;
            }

            @Override
            public long commitIndex() {
                return 10;
            }

            @Override
            public Recovered run() {
                calls.add("run");
                return new Recovered(new ClusterId(0xd1, 0xd2), Path.of(data + ".before-recovery"));
            }

            @Override
            public void close() {
                calls.add("close");
            }

            @Override
            public List<Peer> givenUp() {
                return List.of();
            }

            @Override
            public Optional<ClusterId> displacedBy() {
                return Optional.empty();
            }

            @Override
            public List<String> divergedMachines() {
                return List.of();
            }

            @Override
            public void acceptDivergedState() {}

            @Override
            public void skipCopy() {
                throw new UnsupportedOperationException();
            }

            @Override
            public void advanceIndexBy(long indexes) {
                throw new UnsupportedOperationException();
            }
        };
    }
}
