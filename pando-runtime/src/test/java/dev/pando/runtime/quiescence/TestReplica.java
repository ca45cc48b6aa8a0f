package dev.pando.runtime.quiescence;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.Raft;
import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.StoredLog;
import dev.pando.core.TermRun;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.channel.Channel;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.WakeCause;
import dev.pando.transport.Packet;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A Raft core and its {@link Quiescence}, with an instant disk and components whose state a test sets. */
final class TestReplica implements Replica {
    static final long TICK = CoreOptions.DEFAULT.tickMs() * 1_000_000L;

    final RaftCore core;
    final Quiescence quiescence;
    final List<Packet> sent = new ArrayList<>();
    boolean isIdle = true;
    long deadlineNanos = Long.MAX_VALUE;
    long latencyNanos = 1_000;

    /** Which of the packets sent to this replica are lost. */
    Predicate<Packet> loses = packet -> false;

    boolean isHostBusy;
    int componentTicks;
    long coreTicks;
    int tasks;
    int wakes;

    private final ManualLoop time;
    private final Map<MemberId, TestReplica> group;
    private final Map<MemberId, Channel> channels = new TreeMap<>();
    private HardState hardState = new HardState(1, null);

    TestReplica(MemberId self, Configuration configuration, ManualLoop time, Map<MemberId, TestReplica> group) {
        this.time = time;
        this.group = group;
        StoredLog log = new StoredLog(
                List.of(new TermRun(1, 1)), 1, 0, List.of(new StoredLog.ConfigurationAt(1, configuration)), 1);
        core = new RaftCore(CoreOptions.DEFAULT, 0, self, hardState, log, self.low());
        Channel healthy = fake(Channel.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "hostSilentNanos" -> 0L;
            case "equals" -> arguments[0] != null;
            default -> null;
        });
        configuration.servers().forEach(server -> channels.put(server.id(), healthy));
        quiescence = new Quiescence(node(), this);
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private NodeContext node() {
        EventLoop loop = fake(EventLoop.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "nanoTime" -> time.nanoTime();
            case "isPoolBusy" -> isHostBusy;
            case "schedule" -> time.schedule((long) arguments[0], () -> run((Runnable) arguments[1]));
            default -> throw new AssertionError("Unexpected call: " + method);
        });
        NodeConfig config = new NodeConfig(toNodeOptions(Raft.options()), CoreOptions.DEFAULT, ProtocolLevel.HIGHEST);
        return fake(NodeContext.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "loop" -> loop;
            case "config" -> config;
            case "core" -> core;
            case "self" -> core.self();
            case "term" -> core.term();
            case "commitIndex" -> core.commitIndex();
            case "configuration" -> core.configuration().configuration();
            case "isLeader" -> core.role() == Role.LEADER;
            case "isStopped" -> false;
            case "sendTo" -> {
                respond((MemberId) arguments[0], (Packet) arguments[1]);
                yield true;
            }
            case "step" -> {
                step((Event) arguments[0]);
                yield null;
            }
            default -> throw new AssertionError("Unexpected call: " + method);
        });
    }

    /** Runs a task as the node's loop does. */
    void run(Runnable task) {
        tasks++;
        task.run();
        processReady();
        if (quiescence.afterTasks()) {
            processReady();
        }
    }

    void step(Event event) {
        quiescence.beforeStep(event);
        if (event instanceof Event.Tick) {
            coreTicks++;
        } else if (event instanceof Event.Woke woke) {
            coreTicks += woke.ticks();
        }
        core.step(event);
    }

    private void processReady() {
        while (core.hasReady()) {
            Ready ready = core.ready();
            ready.messages().forEach(message -> respond(message.to(), new Packet.Raft(message)));
            ready.messagesAfterPersist().forEach(message -> respond(message.to(), new Packet.Raft(message)));
            Ready.Persist persist = ready.persist();
            if (persist != null) {
                hardState = persist.hardState() == null ? hardState : persist.hardState();
                step(new Event.Persisted(hardState, core.lastIndex(), core.termAt(core.lastIndex())));
            }
        }
    }

    void receive(MemberId sender, Packet packet) {
        if (packet instanceof Packet.Raft raft) {
            step(new Event.Received(raft.message()));
        } else {
            quiescence.received(sender, packet);
        }
    }

    void closeChannelTo(TestReplica peer) {
        run(() -> {
            channels.remove(peer.core.self());
            step(new Event.Unreachable(peer.core.self()));
        });
    }

    /** Each packet takes a nanosecond longer than the one before it, which keeps them in order. */
    @Override
    public void respond(MemberId member, Packet packet) {
        sent.add(packet);
        TestReplica peer = group.get(member);
        time.schedule(latencyNanos++, () -> {
            if (!peer.loses.test(packet)) {
                peer.run(() -> peer.receive(core.self(), packet));
            }
        });
    }

    @Override
    public void tick() {
        componentTicks++;
        step(new Event.Tick());
    }

    @Override
    public boolean isIdle() {
        return isIdle;
    }

    @Override
    public long nanosUntilDeadline(long skippedTicks, long absentTicks) {
        return deadlineNanos == Long.MAX_VALUE ? Long.MAX_VALUE : deadlineNanos - time.nanoTime();
    }

    @Override
    public long maintain() {
        return Long.MAX_VALUE;
    }

    @Override
    public void onPause() {}

    @Override
    public void onQuiescent() {}

    @Override
    public void onResume(long skippedTicks, boolean wasQuiescent, WakeCause cause) {
        wakes++;
    }

    @Override
    public @Nullable Channel channelTo(MemberId member) {
        return channels.get(member);
    }

    @Override
    public void pushStatus(Collection<MemberId> members) {}
}
