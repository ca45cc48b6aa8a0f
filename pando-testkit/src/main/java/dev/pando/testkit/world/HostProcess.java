package dev.pando.testkit.world;

import dev.pando.HostOptions;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.LoopKind;
import dev.pando.storage.journal.JournalEvent;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/** A simulated process that runs a host. The loops of each kind compete for the threads of one pool. */
final class HostProcess extends SimulatedProcess {
    private final World world;
    private final SimulatedMachine machine;
    private final HostOptions options;
    private final HostObserver observer;
    private final Map<LoopKind, SimulatedPool> pools = new EnumMap<>(LoopKind.class);

    HostProcess(
            World world, SimulatedMachine machine, SeededRandom random, HostOptions options, HostObserver observer) {
        super(world, machine, random, CoreObserver.NONE, machine.highestLevel());
        this.world = world;
        this.machine = machine;
        this.options = options;
        this.observer = observer;
    }

    @Override
    public EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure) {
        SimulatedPool pool = pools.computeIfAbsent(kind, first -> new SimulatedPool(world.time(), threads(kind)));
        return loop(pool, pace(kind), reported(onFailure), () -> {
            observer.afterTask(kind);
            machine.endIfDiskIsDead();
        });
    }

    private int threads(LoopKind kind) {
        return switch (kind) {
            case LOG_WRITER, DISK, SNAPSHOTS -> options.diskThreads();
            case BLOCKING_MACHINES -> options.blockingThreads() > 0 ? options.blockingThreads() : options.threads();
            default -> options.threads();
        };
    }

    @Override
    public void observe(JournalEvent event) {
        observer.observe(event);
    }

    @Override
    public long journalFileBytes() {
        return world.journalFileBytes();
    }

    @Override
    public CoreObserver observer(String group) {
        return observer.replicaStarts(group);
    }
}
