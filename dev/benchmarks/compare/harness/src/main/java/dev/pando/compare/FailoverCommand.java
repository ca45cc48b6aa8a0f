package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "failover",
        description = "Runs each member in its own process and signals the leader. Measures the time until a new leader"
                + " acknowledges an append, and until a remote client of the old leader gets an acknowledgement.")
final class FailoverCommand implements Callable<Integer> {
    private static final Duration START = Duration.ofMinutes(1);
    private static final Duration CATCH_UP = Duration.ofMinutes(2);
    private static final Duration FAILOVER = Duration.ofMinutes(1);
    private static final long RECENT_MICROS = 1_000_000;
    private static final int CLIENT_WARM_UP_APPENDS = 20;

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--signal", defaultValue = "KILL", description = "KILL or STOP. Default: KILL.")
    private Signaller.Signal signal = Signaller.Signal.KILL;

    @Option(
            names = "--count",
            defaultValue = "1",
            description = "Number of failovers. The old leader is restarted after each. Default: 1.")
    private int count;

    @Option(
            names = "--settle",
            defaultValue = "3",
            description = "Seconds between the moment when all members have caught up and the signal. Default: 3.")
    private double settleSeconds;

    private final List<MemberProcess> members = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        Scratch scratch = Scratch.create();
        Peer peer = options.create(); // hosts no member, only the client
        peer.init(options.config(scratch));
        try {
            // One at a time: JGroups members that start simultaneously can take long to find each other.
            for (int i = 0; i < options.members(); i++) {
                members.add(start(i, scratch));
            }
            // Only now, because jgroups-raft lets a late member catch up only while its leader is idle.
            for (MemberProcess member : members) {
                member.startAppending();
            }
            for (int round = 1; round <= count; round++) {
                int oldLeader = failOver(peer);
                members.get(oldLeader).close();
                if (round < count) {
                    members.set(oldLeader, start(oldLeader, scratch));
                    members.get(oldLeader).startAppending();
                }
            }
        } finally {
            members.forEach(MemberProcess::close);
        }
        return 0;
    }

    private MemberProcess start(int number, Scratch scratch) throws IOException, InterruptedException {
        MemberProcess member = MemberProcess.start(options, number, scratch);
        Await.until("member " + number + " to start", START, member::isUp);
        return member;
    }

    /** Measures one failover, and returns the old leader. */
    private int failOver(Peer peer) throws Exception {
        long applied = members.stream().mapToLong(MemberProcess::applied).max().orElseThrow();
        Await.until(
                "all members to catch up",
                CATCH_UP,
                () -> members.stream().allMatch(member -> member.applied() > applied));
        int leader = leader();
        ObjectNode result = options.header("failover").put("signal", signal.name());
        try (Signaller signaller = new Signaller(signal, members.get(leader).pid());
                Peer.@Nullable Client client = peer.connect(leader).orElse(null)) {
            byte[] payload = new byte[options.payload()];
            for (int i = 0; client != null && i < CLIENT_WARM_UP_APPENDS; i++) {
                client.append(payload).get(FAILOVER.toSeconds(), TimeUnit.SECONDS);
            }
            Thread.sleep((long) (settleSeconds * 1000));
            if (leader() != leader) {
                return failOver(peer); // a library may move the leadership while its group forms
            }
            List<MemberProcess> others = new ArrayList<>(members);
            others.remove(leader);
            others.forEach(MemberProcess::forgetAcks);

            long began = MemberCommand.micros();
            signaller.send();
            if (client != null) {
                long ended = client.append(payload)
                        .thenApply(acknowledged -> MemberCommand.micros())
                        .get(FAILOVER.toSeconds(), TimeUnit.SECONDS);
                put(result, "client", ended - began, peer);
            }
            Await.until(
                    "a new leader to acknowledge an append",
                    FAILOVER,
                    () -> firstAck(others).isPresent());
            put(result, "failover", firstAck(others).orElseThrow() - began, peer);
        }
        options.emit(result);
        return leader;
    }

    private static void put(ObjectNode result, String name, long micros, Peer peer) {
        result.put(name + "_ms", Json.round(micros / 1e3, 1));
        peer.electionTimeoutMs().ifPresent(ms -> result.put(name + "_timeouts", Json.round(micros / 1e3 / ms, 3)));
    }

    /** Waits for a recent acknowledgement, and returns the member that made it. */
    private int leader() throws InterruptedException {
        Await.until(
                "a leader to acknowledge an append",
                FAILOVER,
                () -> MemberCommand.micros() - lastToAck().lastAck() < RECENT_MICROS);
        return members.indexOf(lastToAck());
    }

    private MemberProcess lastToAck() {
        return members.stream()
                .max(Comparator.comparingLong(MemberProcess::lastAck))
                .orElseThrow();
    }

    private static OptionalLong firstAck(List<MemberProcess> members) {
        return members.stream()
                .flatMapToLong(member -> member.firstAck().stream())
                .min();
    }
}
