package dev.pando.testkit.cluster;

import dev.pando.MemberEvent;
import dev.pando.RaftOptions;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.concurrent.Executor;

/** Runs a cluster with the default options and no workload. */
final class QuietHost implements Cluster.Host {
    @Override
    public RaftOptions options(SimulatedMachine machine, RaftOptions base) {
        return base;
    }

    @Override
    public boolean isExpected(MemberEvent divergence) {
        return false;
    }

    @Override
    public void started(SimulatedMachine machine, LocalMember member, Executor executor) {}

    @Override
    public void ended(SimulatedMachine machine) {}

    @Override
    public void stopped(SimulatedMachine machine) {}

    @Override
    public void noted(SimulatedMachine machine, String what) {}
}
