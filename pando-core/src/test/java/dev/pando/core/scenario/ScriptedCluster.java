package dev.pando.core.scenario;

import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready.Persist;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.core.net.FakeDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Executes the commands of a {@link Script} on Raft cores and the messages between them. No message arrives and no time
 * passes without a command. Each command returns its output lines. {@code scenarios/README.txt} describes the commands.
 */
final class ScriptedCluster {
    private static final int TICK_MS = 1;
    private static final int HEARTBEAT_TICKS = 1;
    private static final int ELECTION_TICKS = 3;
    private static final int DEFAULT_WINDOW = 4;
    private static final long REQUEST_ID = 0;
    private static final long TIME_MS = 0;
    private static final int NO_INDEX = -1;
    private static final int UNLIMITED = 1 << 30;
    private static final int MAX_SETTLE_STEPS = 1000;

    private final CoreOptions options;
    private final boolean restartsTimers;
    private final boolean announces;
    private final LogEntry firstEntry;
    private final Map<MemberId, ScriptedMember> members = new TreeMap<>();

    /** The messages in flight, oldest first. */
    private final List<Message> network = new ArrayList<>();

    /** Creates the members from the arguments of a {@code cluster} command. */
    ScriptedCluster(Command command) {
        int requestBytes = command.number("request-bytes", UNLIMITED);
        int window = command.number("window", DEFAULT_WINDOW);
        boolean preVote = !command.flag("no-pre-vote");
        options = new CoreOptions(
                TICK_MS,
                ELECTION_TICKS,
                HEARTBEAT_TICKS,
                requestBytes,
                window,
                UNLIMITED,
                UNLIMITED,
                UNLIMITED,
                preVote);
        restartsTimers = command.flag("restart-timers");
        announces = command.flag("announce");
        List<Server> voters =
                command.members("voters").stream().map(ScriptedCluster::server).toList();
        List<Server> replicas = command.members("replicas").stream()
                .map(ScriptedCluster::server)
                .toList();
        Configuration initial =
                new Configuration(voters, List.of(), List.of(), replicas).atLevel(command.number("level", 1));
        firstEntry = LogEntry.encode(
                ScriptedMember.GROUP, /* index= */ 1, /* term= */ 1, TIME_MS, Proposal.configuration(initial.encode()));
        initial.servers().forEach(server -> start(server.id(), new HardState(1, null), List.of(firstEntry)));
        command.members("blank").forEach(id -> start(id, HardState.INITIAL, List.of()));
    }

    List<String> execute(String verb, Command command) {
        return switch (verb) {
            case "disk" -> replaceDisk(member(command.next()).core.self(), command);
            case "deliver" -> deliver(command);
            case "drop" -> {
                network.remove(find(command.rest()));
                yield List.of();
            }
            case "elect" -> {
                ScriptedMember member = member(command.next());
                step(member, member::campaign);
                yield settle(command);
            }
            case "settle" -> settle(command);
            default -> {
                ScriptedMember member = member(command.next());
                yield step(member, () -> act(member, verb, command));
            }
        };
    }

    private void act(ScriptedMember member, String verb, Command command) {
        RaftCore core = member.core;
        switch (verb) {
            case "tick" -> member.tick(command.number("count", 1));
            case "campaign" -> member.campaign();
            case "fsync" -> member.fsync(command.number("writes", member.writes.size()));
            case "load" -> member.load();
            case "compact" -> member.compact();
            case "fetch" -> member.fetch(diskWithSnapshot(command.number("index", NO_INDEX)));
            case "crash" ->
                member.crash(command.flag("keep-vote"), command.number("keep-entries", ScriptedMember.LOG_UNCHANGED));
            case "propose" -> core.step(new Event.Propose(REQUEST_ID, Proposal.data(new byte[] {1})));
            case "read" -> core.step(new Event.Read(REQUEST_ID, command.flag("lease")));
            case "confirmed-read" -> core.step(new Event.ConfirmedRead(REQUEST_ID));
            case "transfer" -> core.step(new Event.Transfer(REQUEST_ID, Notation.id(command.text("to"))));
            case "reconfigure" -> core.step(new Event.Reconfigure(REQUEST_ID, reconfiguration(command)));
            case "bootstrap" -> core.step(new Event.Found(REQUEST_ID, Configuration.of(server(core.self()))));
            case "suspect" -> core.step(new Event.SuspectedDown(Notation.id(command.text("peer"))));
            case "unreachable" -> core.step(new Event.Unreachable(Notation.id(command.text("peer"))));
            default -> throw new IllegalArgumentException("Unknown command '" + verb + "'.");
        }
    }

    /** Runs an action on a member, and describes the member's new state and its Ready. */
    private List<String> step(ScriptedMember member, Runnable action) {
        Configuration before = member.configuration();
        action.run();
        if (announces) {
            members.keySet().forEach(id -> member.core.step(new Event.Awaited(id, Long.MAX_VALUE)));
        }
        List<String> lines = new ArrayList<>(List.of(Notation.state(member.core)));
        if (!member.configuration().equals(before)) {
            lines.add("   " + Notation.configuration(member.configuration()));
        }
        member.drain(network).forEach(line -> lines.add("   " + line));
        if (restartsTimers) {
            member.restartTimer();
        }
        return lines;
    }

    private List<String> deliver(Command command) {
        boolean isLate = command.flag("late");
        int delayTicks = isLate ? ELECTION_TICKS : 0;
        boolean isDuplicate = command.flag("duplicate");
        Message message = find(command.rest());
        if (!isDuplicate) {
            network.remove(message);
        }
        return receive(message, delayTicks);
    }

    private List<String> receive(Message message, int delayTicks) {
        ScriptedMember receiver = member(Notation.name(message.to()));
        return step(receiver, () -> {
            receiver.tick(delayTicks);
            receiver.core.step(new Event.Received(message));
        });
    }

    /** Returns the oldest message in flight that has exactly these words, or else the oldest that contains them. */
    private Message find(List<String> words) {
        List<String> inFlight = network.stream().map(Notation::message).toList();
        int exact = inFlight.indexOf(String.join(" ", words));
        if (exact >= 0) {
            return network.get(exact);
        }
        return network.stream()
                .filter(message -> List.of(Notation.message(message).split(" ")).containsAll(words))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("No message matches. In flight: " + inFlight));
    }

    /** Completes disk operations and delivers messages until none is left, and describes only the final states. */
    private List<String> settle(Command command) {
        Map<MemberId, ScriptedMember> connected = new TreeMap<>(members);
        command.members("without").forEach(connected::remove);
        for (int i = 0; i < MAX_SETTLE_STEPS; i++) {
            Optional<ScriptedMember> busy = connected.values().stream()
                    .filter(ScriptedMember::hasDiskOperation)
                    .findFirst();
            network.removeIf(message -> !connected.containsKey(message.from()) || !connected.containsKey(message.to()));
            if (busy.isPresent()) {
                ScriptedMember member = busy.get();
                step(member, member::completeDiskOperation);
            } else if (!network.isEmpty()) {
                Message oldest = network.remove(0);
                receive(oldest, /* delayTicks= */ 0);
            } else {
                return connected.values().stream()
                        .map(member -> Notation.state(member.core))
                        .toList();
            }
        }
        throw new IllegalStateException("The cluster is still busy after " + MAX_SETTLE_STEPS + " steps.");
    }

    private List<String> replaceDisk(MemberId id, Command command) {
        List<LogEntry> log = new ArrayList<>(List.of(firstEntry));
        // The first term in the list is that of firstEntry.
        List<Long> laterTerms =
                Command.items(command.text("log")).skip(1).map(Long::valueOf).toList();
        for (long term : laterTerms) {
            log.add(LogEntry.encode(ScriptedMember.GROUP, log.size() + 1L, term, TIME_MS, Proposal.noop()));
        }
        String vote = command.text("vote");
        int currentTerm = command.number("term", 1);
        MemberId votedFor = vote.isEmpty() ? null : Notation.id(vote);
        start(id, new HardState(currentTerm, votedFor), log);
        return List.of();
    }

    private void start(MemberId id, HardState hardState, List<LogEntry> log) {
        long commitIndex = log.isEmpty() ? 0 : firstEntry.index();
        Persist stored = new Persist(hardState, /* truncateFrom= */ 0, log, commitIndex);
        members.put(id, new ScriptedMember(options, id, stored));
    }

    private ScriptedMember member(String name) {
        ScriptedMember member = members.get(Notation.id(name));
        if (member == null) {
            throw new IllegalArgumentException("The cluster has no member " + name + ".");
        }
        return member;
    }

    private FakeDisk diskWithSnapshot(int index) {
        return members.values().stream()
                .map(member -> member.disk)
                .filter(disk -> disk.base == index)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("No member has a snapshot at index " + index + "."));
    }

    private static Reconfiguration reconfiguration(Command command) {
        List<Change> changes = new ArrayList<>();
        command.members("add").forEach(id -> changes.add(new Change.AddLearner(server(id))));
        command.members("promote").forEach(id -> changes.add(new Change.Promote(id)));
        command.members("demote").forEach(id -> changes.add(new Change.Demote(id)));
        command.members("remove").forEach(id -> changes.add(new Change.Remove(id)));
        return new Reconfiguration(0, changes, command.flag("force"));
    }

    private static Server server(MemberId id) {
        return new Server(id, "host" + id.low() + ":1");
    }
}
