package dev.pando.core.net;

import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs several Raft cores on one thread, with fake disks and a network that loses, duplicates, delays and reorders
 * messages. One seed determines the whole run.
 */
final class Net {
    private static final int ELECTION_TICKS = 6;

    private static final int MAX_IN_FLIGHT = 200;

    final Invariants invariants = new Invariants(id -> member(id).disk);
    final Counts counts = new Counts();

    private final Random random;
    private final Rates rates;
    private final List<NetMember> members = new ArrayList<>();
    private final List<Message> inFlight = new ArrayList<>();
    private final List<ForwardedRead> forwardedReads = new ArrayList<>();

    /** The highest index committed on any member when each read was requested. */
    private final Map<Long, Long> reads = new TreeMap<>();

    /** One-way partitions: [from][to]. */
    private final boolean[][] blocked;

    private long nextRequestId = 1;

    private record ForwardedRead(long requestId, MemberId sender, long term) {}

    /** Counts events, so that a run which exercises nothing does not pass. */
    static final class Counts {
        int proposed;
        int reads;
        int forwardedReads;
        int changes;
        int joint;

        /** Changes rejected because too few responsive voters would remain. */
        int quorumRejections;

        int transfers;
        int crashes;
        int truncations;
        int partitions;
        int loads;
        int compactions;

        /** Snapshots that replaced a log. */
        int restarts;
    }

    /** Fault rates per 1,000 ticks or opportunities, generated randomly for each seed. */
    record Rates(
            int loss,
            int duplicate,
            int crash,
            int restart,
            int partition,
            int heal,
            int change,
            int transfer,
            int clockSkew,
            int leaderFailure,
            int compaction) {
        static Rates generate(Random random) {
            return new Rates(
                    random.nextInt(100),
                    random.nextInt(100),
                    random.nextInt(60),
                    50 + random.nextInt(200),
                    random.nextInt(60),
                    50 + random.nextInt(200),
                    random.nextInt(300),
                    random.nextInt(100),
                    random.nextInt(60),
                    random.nextInt(20),
                    random.nextInt(4) == 0 ? 0 : random.nextInt(30));
        }
    }

    Net(long seed, int size) {
        random = new Random(seed);
        rates = Rates.generate(random);
        // The bounds are small so that runs reach them. Some runs disable pre-vote, which can mask election bugs.
        boolean isPreVote = random.nextInt(4) != 0;
        CoreOptions options = new CoreOptions(10, ELECTION_TICKS, 1, 400, 4, 1000, 3000, 400, isPreVote);
        blocked = new boolean[size][size];
        for (int i = 0; i < size; i++) {
            NetMember member = new NetMember(new MemberId(0, i + 1), options, this);
            members.add(member);
            start(member);
        }
    }

    private void start(NetMember member) {
        member.start(random.nextLong());
        boolean bootstraps = member == members.get(0) && member.disk.entries.isEmpty();
        if (bootstraps) {
            Configuration alone = Configuration.of(server(member));
            member.step(new Event.Found(nextRequestId++, alone), false);
        }
    }

    static Server server(NetMember member) {
        return new Server(member.id, "host" + member.id.low() + ":1");
    }

    NetMember member(MemberId id) {
        return members.get((int) id.low() - 1);
    }

    /** Runs for some ticks. In each tick, most messages and writes in flight complete, in random order. */
    void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            faults();
            for (NetMember member : members) {
                if (random.nextInt(10) != 0) {
                    step(member, new Event.Tick());
                }
            }
            if (happens(rates.clockSkew)) {
                skewClock(any());
            }
            for (int actions = random.nextInt(40 * members.size()); actions > 0; actions--) {
                act();
            }
        }
    }

    private boolean happens(int rate) {
        return random.nextInt(1000) < rate;
    }

    private NetMember anyOrLeader() {
        NetMember leader = leader();
        return leader == null || random.nextBoolean() ? any() : leader;
    }

    private NetMember any() {
        return members.get(random.nextInt(members.size()));
    }

    private void faults() {
        if (happens(rates.crash)) {
            crash(anyOrLeader());
        }
        if (happens(rates.restart)) {
            NetMember member = any();
            if (!member.isUp()) {
                start(member);
            }
        }
        if (happens(rates.partition)) {
            counts.partitions++;
            switch (random.nextInt(4)) {
                case 0 -> blocked[random.nextInt(blocked.length)][random.nextInt(blocked.length)] = true;
                case 1 -> split();
                default -> isolate(anyOrLeader());
            }
        }
        if (happens(rates.heal)) {
            for (boolean[] row : blocked) {
                Arrays.fill(row, false);
            }
        }
    }

    private void crash(NetMember member) {
        if (member.isUp()) {
            member.crash(random);
            counts.crashes++;
        }
    }

    /** Crashes or isolates a leader during the brief joint consensus, so that another leader must complete it. */
    private void failLeaderInJointConsensus() {
        NetMember leader = leader();
        if (leader != null && leader.core().configuration().configuration().isJoint()) {
            if (random.nextBoolean()) {
                crash(leader);
            } else {
                isolate(leader);
            }
        }
    }

    private void isolate(NetMember member) {
        int position = members.indexOf(member);
        Arrays.fill(blocked[position], true);
        for (boolean[] row : blocked) {
            row[position] = true;
        }
    }

    private void split() {
        int side = random.nextInt(1 << blocked.length);
        for (int from = 0; from < blocked.length; from++) {
            for (int to = 0; to < blocked.length; to++) {
                blocked[from][to] |= ((side >> from) & 1) != ((side >> to) & 1);
            }
        }
    }

    /** Time runs ahead for one member: the others are paused, or slow. */
    private void skewClock(NetMember member) {
        for (int i = random.nextInt(2 * ELECTION_TICKS); i >= 0; i--) {
            step(member, new Event.Tick());
        }
    }

    private void act() {
        if (happens(rates.leaderFailure)) {
            failLeaderInJointConsensus();
        }
        if (happens(rates.compaction)) {
            compact(anyOrLeader());
        }
        fetch(any());
        int choice = random.nextInt(100);
        if (choice < 60) {
            deliver();
        } else if (choice < 85) {
            write(any());
        } else if (choice < 87) {
            propose(anyOrLeader());
            await(anyOrLeader());
        } else if (choice < 92) {
            load(anyOrLeader());
        } else if (choice < 94) {
            read(anyOrLeader());
            forwardRead();
        } else if (choice < 94 + random.nextInt(2)) {
            step(any(), new Event.Unreachable(any().id));
        } else {
            administer();
        }
    }

    private void deliver() {
        if (inFlight.isEmpty()) {
            return;
        }
        int position = random.nextInt(4) == 0 ? random.nextInt(inFlight.size()) : 0;
        Message message = happens(rates.duplicate) ? inFlight.get(position) : inFlight.remove(position);
        if (!happens(rates.loss)) {
            deliver(message);
        }
    }

    private void deliver(Message message) {
        NetMember to = member(message.to());
        if (!to.isUp()
                || blocked[(int) message.from().low() - 1][(int) message.to().low() - 1]) {
            return;
        }
        RaftCore core = to.core();
        boolean isAcknowledgement = message instanceof Message.AppendResponse response
                && response.success()
                && core.role() == Role.LEADER
                && core.term() == response.term();
        if (isAcknowledgement) {
            invariants.onAcknowledged((Message.AppendResponse) message, core);
        }
        step(to, new Event.Received(message));
    }

    private void write(NetMember member) {
        if (member.isUp() && member.isWriting()) {
            step(member, member.finishWrites(1 + random.nextInt(3), random.nextBoolean()));
        }
    }

    private void load(NetMember member) {
        if (member.isUp() && member.isLoading()) {
            counts.loads++;
            step(member, member.finishLoad(random.nextInt(10) == 0));
        }
    }

    private void compact(NetMember member) {
        Event.Compacted compacted = member.isUp() ? member.compact(random) : null;
        if (compacted != null) {
            counts.compactions++;
            step(member, compacted);
        }
    }

    /** Fetches a snapshot, usually from the named source. A fetch continues across leader changes. */
    private void fetch(NetMember member) {
        Ready.Fetch fetch = member.fetching();
        if (member.isUp() && fetch != null && random.nextInt(4) == 0) {
            NetMember source = random.nextInt(4) == 0 ? any() : member(fetch.source());
            boolean isReached = source.isUp() && !blocked[members.indexOf(source)][members.indexOf(member)];
            if (isReached) {
                member.fetch(source, random);
            }
        }
        if (member.isUp() && member.hasFetched() && random.nextInt(8) == 0) {
            step(member, member.finishFetch());
        }
    }

    private void propose(NetMember member) {
        List<byte[]> payloads = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            payloads.add(("payload " + nextRequestId + "/" + i).getBytes(StandardCharsets.UTF_8));
        }
        step(member, new Event.Propose(nextRequestId++, Proposal.data(payloads.toArray(new byte[0][]))));
    }

    private void read(NetMember member) {
        reads.put(nextRequestId, (long) invariants.committed.size());
        step(member, new Event.Read(nextRequestId++));
    }

    private void await(NetMember leader) {
        if (leader.isUp()) {
            step(leader, new Event.Awaited(any().id, leader.core().lastIndex() + random.nextInt(20)));
        }
    }

    /** Begins a read on any member, and delivers an earlier such request, however late and to any member. */
    private void forwardRead() {
        NetMember sender = any();
        if (sender.isUp()) {
            reads.put(nextRequestId, (long) invariants.committed.size());
            forwardedReads.add(
                    new ForwardedRead(nextRequestId++, sender.id, sender.core().term()));
        }
        while (!forwardedReads.isEmpty() && random.nextBoolean()) {
            ForwardedRead read = forwardedReads.remove(random.nextInt(forwardedReads.size()));
            NetMember receiver = anyOrLeader();
            if (receiver.isUp() && receiver.core().isConfirmedBy(read.sender(), read.term())) {
                counts.forwardedReads++;
                step(receiver, new Event.ConfirmedRead(read.requestId()));
            }
        }
    }

    private void administer() {
        NetMember member = anyOrLeader();
        if (happens(rates.transfer)) {
            MemberId target = random.nextBoolean() ? null : any().id;
            step(member, new Event.Transfer(nextRequestId++, target));
        } else if (happens(rates.change) || !hasGrown()) {
            List<Change> changes = new ArrayList<>();
            do {
                changes.add(change(any()));
            } while (hasGrown() && random.nextInt(3) != 0);
            boolean isForced = random.nextInt(4) == 0;
            step(member, new Event.Reconfigure(nextRequestId++, new Reconfiguration(0, changes, isForced)));
        }
    }

    /** Returns a random change, which usually grows a small cluster. A removed member never returns. */
    private Change change(NetMember subject) {
        return switch (random.nextInt(hasGrown() ? 6 : 50)) {
            case 0 -> random.nextInt(8) == 0 ? new Change.Remove(subject.id) : new Change.Demote(subject.id);
            case 1 -> new Change.Demote(subject.id);
            case 2 -> new Change.AddReplica(server(subject));
            case 3, 4, 6, 7, 8, 9, 10 -> new Change.Promote(subject.id);
            default -> new Change.AddLearner(server(subject));
        };
    }

    private boolean hasGrown() {
        NetMember leader = leader();
        return leader != null
                && leader.core().configuration().configuration().voters().size() > 2;
    }

    @Nullable NetMember leader() {
        return members.stream().filter(NetMember::isLeader).findFirst().orElse(null);
    }

    private void step(NetMember member, Event event) {
        if (!member.isUp()) {
            return;
        }
        member.step(event, random.nextInt(50) == 0);
        if (random.nextInt(3) != 0) {
            member.drain();
        }
    }

    void send(Message message) {
        invariants.onSend(message);
        if (inFlight.size() > MAX_IN_FLIGHT) {
            inFlight.remove(random.nextInt(inFlight.size()));
        }
        inFlight.add(message);
    }

    void onOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.ReadIndex read) {
            counts.reads++;
            long floor = reads.getOrDefault(read.requestId(), Long.MAX_VALUE);
            Invariants.check(read.index() >= floor, "A stale read: %s, committed %s", read, floor);
        } else if (outcome instanceof Outcome.Proposed) {
            counts.proposed++;
        } else if (outcome instanceof Outcome.Reconfiguring reconfiguring) {
            counts.changes++;
            counts.joint += reconfiguring.isJoint() ? 1 : 0;
        } else if (outcome instanceof Outcome.Refused refused && refused.reason() == Outcome.Reason.WOULD_LOSE_QUORUM) {
            counts.quorumRejections++;
        } else if (outcome instanceof Outcome.Transferring) {
            counts.transfers++;
        }
    }

    /** Heals everything, and lets time pass evenly. Then the cluster must serve again, and all must agree. */
    void settle() {
        for (boolean[] row : blocked) {
            Arrays.fill(row, false);
        }
        members.stream().filter(member -> !member.isUp()).forEach(this::start);
        int ticks = 0;
        long target = Long.MAX_VALUE;
        while (!isSettled(target)) {
            Invariants.check(ticks < 60 * ELECTION_TICKS, "No progress after healing: %s", describe());
            ticks++;
            members.forEach(member -> member.step(new Event.Tick(), false));
            exchange();
            NetMember leader = leader();
            if (leader != null && leader.core().hasCommittedInTerm() && target == Long.MAX_VALUE) {
                leader.step(new Event.Propose(nextRequestId++, Proposal.data(new byte[] {1})), false);
                boolean isTaken = leader.core().transferTarget() == null;
                target = isTaken ? leader.core().lastIndex() : target;
                exchange();
            }
        }
    }

    /** Runs until no message or write is pending. The bound on rounds detects a livelock. */
    private void exchange() {
        for (int round = 0; round < 10_000; round++) {
            members.forEach(NetMember::drain);
            List<Message> messages = new ArrayList<>(inFlight);
            inFlight.clear();
            boolean isQuiet = messages.isEmpty();
            for (Message message : messages) {
                member(message.to()).step(new Event.Received(message), false);
            }
            for (NetMember member : members) {
                if (member.isWriting()) {
                    isQuiet = false;
                    member.step(member.finishWrites(100, true), false);
                }
                Ready.Fetch fetch = member.fetching();
                if (fetch != null) {
                    isQuiet = false;
                    member.fetch(member(fetch.source()), random);
                }
                while (member.hasFetched()) {
                    isQuiet = false;
                    member.step(member.finishFetch(), false);
                }
                while (member.isLoading()) {
                    isQuiet = false;
                    member.step(member.finishLoad(false), false);
                }
            }
            if (isQuiet && members.stream().noneMatch(member -> member.core().hasReady())) {
                return;
            }
        }
        throw new AssertionError("The members never stop sending messages: " + describe());
    }

    private boolean isSettled(long target) {
        NetMember leader = leader();
        if (leader == null || leader.core().commitIndex() < target) {
            return false;
        }
        Configuration configuration = leader.core().configuration().configuration();
        return configuration.learners().isEmpty()
                && !configuration.isJoint()
                && configuration.servers().stream()
                        .map(server -> member(server.id()))
                        .allMatch(member -> member.core().commitIndex() >= target
                                && member.disk.entries.equals(leader.disk.entries));
    }

    private String describe() {
        return members.stream()
                        .map(member -> member.core() + " " + member.core().configuration())
                        .toList() + " in flight " + inFlight;
    }
}
