package dev.pando.testkit.run;

import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.Simulation;
import dev.pando.testkit.Violation;
import dev.pando.testkit.fault.FaultListener;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.NetworkTap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards the events of a run (roles, packets, commits and faults) to a {@link Trace}, and logs the faults. */
public final class TraceReporter implements Observer, FaultListener, NetworkTap {
    private static final Logger LOG = LoggerFactory.getLogger(Simulation.class);

    private final World world;
    private final Trace trace;
    private final Map<SimulatedMachine, String> roles = new HashMap<>();
    private final Map<String, Integer> hosts = new HashMap<>();

    /** For each pair of hosts, the group of each channel number. */
    private final Map<String, Map<Long, String>> channels = new HashMap<>();

    private long spans;
    private long messages;

    TraceReporter(World world, Trace trace) {
        this.world = world;
        this.trace = trace;
    }

    /** Reports a new machine. If the run is traced, also taps the network so that packets are reported. */
    @SuppressWarnings("ReferenceEquality")
    public void machine(SimulatedMachine machine) {
        if (hosts.putIfAbsent(machine.host(), machine.number()) == null) {
            trace.machine(world.nowNanos(), machine.number(), machine.host());
        }
        if (trace != Trace.NONE) {
            world.network().tap(this);
        }
    }

    @Override
    public long sent(String fromHost, String toHost, Packet packet) {
        messages++;
        trace.sent(
                world.nowNanos(), messages, numberAt(fromHost), numberAt(toHost), describe(fromHost, toHost, packet));
        return messages;
    }

    private String describe(String fromHost, String toHost, Packet packet) {
        if (!(packet instanceof Packet.Mux mux)) {
            return PacketText.of(packet);
        }
        String link = fromHost.compareTo(toHost) < 0 ? fromHost + " " + toHost : toHost + " " + fromHost;
        return PacketText.of(mux.message(), channels.computeIfAbsent(link, first -> new HashMap<>()));
    }

    /** Returns the number of the machine that is at a host now, since machines may swap hosts. */
    private int numberAt(String host) {
        return world.machines().stream()
                .filter(machine -> machine.host().equals(host))
                .mapToInt(SimulatedMachine::number)
                .findFirst()
                .orElseGet(() -> hosts.getOrDefault(host, 0));
    }

    @Override
    public void arrived(long number) {
        trace.arrived(world.nowNanos(), number);
    }

    @Override
    public void onPersisted(MemberHistory member, Ready.Persist persist) {
        trace.mark(world.nowNanos(), member.machine().number(), Trace.Mark.SYNC, describe(persist));
    }

    public static String describe(Ready.Persist persist) {
        return persist.entries().isEmpty()
                ? "term and vote: " + persist.hardState()
                : "entries up to "
                        + persist.entries().get(persist.entries().size() - 1).index();
    }

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        trace.mark(world.nowNanos(), member.machine().number(), markOf(entry), "commits " + entry);
    }

    public static Trace.Mark markOf(LogEntry entry) {
        return entry.kind() == EntryKind.CONFIG ? Trace.Mark.MEMBERSHIP : Trace.Mark.COMMIT;
    }

    public static String roleOf(MemberHistory member) {
        return member.core().role().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    void started(SimulatedMachine machine) {
        trace.mark(world.nowNanos(), machine.number(), Trace.Mark.START, "starts");
    }

    void down(SimulatedMachine machine) {
        if (roles.remove(machine) != null) {
            trace.role(world.nowNanos(), machine.number(), "down", 0);
            trace.mark(world.nowNanos(), machine.number(), Trace.Mark.STOP, "process ended");
        }
    }

    void situation(Situation situation) {
        trace.mark(world.nowNanos(), -1, Trace.Mark.SITUATION, situation.name());
    }

    void violated(Violation violation) {
        trace.violation(world.nowNanos(), -1, violation.what() + ": " + violation.detail());
    }

    @Override
    public void happened(@Nullable SimulatedMachine machine, String what) {
        log(machine, what);
        trace.mark(world.nowNanos(), number(machine), Trace.Mark.FAULT, what);
    }

    @Override
    public void lasting(@Nullable SimulatedMachine machine, String what, long nanos, Runnable heal) {
        long span = ++spans;
        log(machine, what + ", for " + nanos / 1_000_000 + " ms");
        trace.begin(world.nowNanos(), span, number(machine), what);
        world.time().schedule(nanos, () -> {
            trace.end(world.nowNanos(), span);
            heal.run();
        });
    }

    /** Puts a fault or an operator's step among the members' log lines, which do not show the virtual time. */
    private void log(@Nullable SimulatedMachine machine, String what) {
        LOG.debug("At {} ms: {}{}", world.nowNanos() / 1_000_000, machine == null ? "" : machine.host() + " ", what);
    }

    private static int number(@Nullable SimulatedMachine machine) {
        return machine == null ? -1 : machine.number();
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Role role = member.core().role();
        String now = role.name() + member.core().term();
        if (!now.equals(roles.put(member.machine(), now))) {
            trace.role(
                    world.nowNanos(),
                    member.machine().number(),
                    roleOf(member),
                    member.core().term());
        }
    }
}
