package dev.pando.testkit.world;

import dev.pando.ArchiveStore;
import dev.pando.archive.Archiver;
import dev.pando.archive.Upkeep;
import dev.pando.runtime.local.LocalMember;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Runs the archiver of each simulated member, on the test's thread. Virtual time passes while an archiver waits. */
final class SimulatedArchivers {
    private final SimulatedCluster cluster;
    private final Function<SimulatedMachine, ArchiveStore> stores;
    private final Upkeep upkeep;
    private final Map<LocalMember, Archiver> archivers = new HashMap<>();
    private final Set<Archiver> busy = new HashSet<>();
    private final Deque<Runnable> bases = new ArrayDeque<>();

    SimulatedArchivers(SimulatedCluster cluster, Function<SimulatedMachine, ArchiveStore> stores, Upkeep upkeep) {
        this.cluster = cluster;
        this.stores = stores;
        this.upkeep = upkeep;
    }

    /** Does nothing if the member is down, has no archive, or is in a step already. */
    void step(SimulatedMachine machine) {
        LocalMember member = machine.member();
        if (member == null || member.archive() == null) {
            return;
        }
        Archiver archiver = archivers.computeIfAbsent(
                member,
                same -> new Archiver(
                        member.archive(), stores.apply(machine), upkeep, waiterFor(machine, member), bases::add));
        boolean wasIdle = busy.add(archiver);
        if (wasIdle) {
            archiver.step();
            busy.remove(archiver);
        }
    }

    /** Uploads the bases that archivers have begun in the background. */
    void finishBases() {
        while (!bases.isEmpty()) {
            bases.remove().run();
        }
    }

    /** Lets an interval pass, gives each member a step, and waits until all have learned the outcome. */
    void round() {
        cluster.runFor(1_000);
        cluster.machines().forEach(this::step);
        finishBases();
        cluster.runFor(2_000);
    }

    private Archiver.Waiter waiterFor(SimulatedMachine machine, LocalMember member) {
        return new Archiver.Waiter() {
            @Override
            public <T> T await(CompletableFuture<T> future) throws IOException {
                cluster.runUntil(() -> future.isDone() || machine.member() != member, 120_000, "the member responds");
                if (future.state() != Future.State.SUCCESS) {
                    throw new IOException("The member has stopped.");
                }
                return future.resultNow();
            }
        };
    }
}
