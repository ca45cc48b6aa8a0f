package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Peer;
import dev.pando.RaftOptions;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.local.LocalMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Simulated hosts that all run the same list of peers. Fails the test if their disks ever hold two clusters. */
final class SupervisedPeers implements SimulatedMachine.Owner {
    private static final Pattern CLUSTER = Pattern.compile("(?m)^cluster\\W+([0-9a-f]+)$");

    final SimulatedCluster cluster;
    final List<SimulatedMachine> machines = new ArrayList<>();

    /** Every cluster that has existed. */
    final Set<String> clusters = new LinkedHashSet<>();

    private final List<Throwable> failures = new ArrayList<>();

    SupervisedPeers(int count, long seed) {
        cluster = new SimulatedCluster(seed);
        for (int i = 0; i < count; i++) {
            machines.add(cluster.machine(this));
        }
        machines.forEach(machine -> configure(machine, options -> options));
    }

    void configure(SimulatedMachine machine, UnaryOperator<RaftOptions> more) {
        List<String> peers = machines.stream().map(SimulatedMachine::address).toList();
        machine.tune(options -> more.apply(options.peers(peers)));
    }

    /** Starts the host's process unless its member is running, as a supervisor would. */
    void run(SimulatedMachine machine) {
        if (!machine.isUp()) {
            machine.run(failures::add);
        }
    }

    void wipe(SimulatedMachine machine) {
        machine.crash();
        machine.disk().wipe();
    }

    void runAllUntilFormed() {
        machines.forEach(this::run);
        cluster.runUntil(this::isFormed, 120_000, "all peers are voters");
        check();
    }

    /** Whether all peers are running, and are the only members. */
    boolean isFormed() {
        if (!machines.stream().allMatch(SimulatedMachine::isReady)) {
            return false;
        }
        List<Peer> all = machines.stream()
                .map(machine -> SimulatedCluster.member(machine).self())
                .toList();
        return machines.stream()
                .map(machine -> SimulatedCluster.member(machine).roster())
                .allMatch(roster -> roster.voters().size() == all.size()
                        && roster.voters().containsAll(all)
                        && roster.learners().isEmpty());
    }

    boolean hasData(SimulatedMachine machine) {
        return identity(machine) != null;
    }

    private static byte[] identity(SimulatedMachine machine) {
        return machine.disk().files().get(Path.of("/" + machine, "identity"));
    }

    /** Returns the failures so far, which then no longer fail the test. */
    List<Throwable> takeFailures() {
        List<Throwable> taken = List.copyOf(failures);
        failures.clear();
        return taken;
    }

    void check() {
        Set<String> stored = new TreeSet<>();
        for (SimulatedMachine machine : cluster.machines()) {
            byte[] identity = identity(machine);
            Matcher id = CLUSTER.matcher(identity == null ? "" : new String(identity, UTF_8));
            if (id.find() && !id.group(1).equals(ClusterId.UNKNOWN.toString())) {
                stored.add(id.group(1));
            }
        }
        clusters.addAll(stored);
        assertThat(stored).as("the clusters on all disks").hasSizeLessThan(2);
        assertThat(failures).isEmpty();
    }

    @Override
    public void started(SimulatedMachine machine, LocalMember member, Executor executor) {
        check();
    }

    @Override
    public void notReady(SimulatedMachine machine, Throwable cause) {
        failures.add(cause);
    }

    @Override
    public void stopped(SimulatedMachine machine, Throwable cause) {
        if (cause != null) { // null if the member has left
            failures.add(cause);
        }
    }

    @Override
    public void broke(SimulatedMachine machine, Throwable failure) {
        failures.add(failure);
    }
}
