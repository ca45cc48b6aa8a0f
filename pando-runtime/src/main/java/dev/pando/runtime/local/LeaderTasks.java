package dev.pando.runtime.local;

import dev.pando.Member;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.node.StatusPublisher;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;

/**
 * A member's tasks from {@link Member#whileLeader}. They follow the leadership directly on the node's loop, because a
 * subscriber that blocks the notifier would otherwise keep a former leader's tasks running. Called by any thread.
 */
final class LeaderTasks {
    private final NodeContext node;
    private final NodeMonitor monitor;
    private final MembershipLifecycle lifecycle;
    private final StatusPublisher statusPublisher;
    private final BlockingGuard guard;
    private final Set<LeaderTaskRunner> runners = ConcurrentHashMap.newKeySet();

    /** The term in which the tasks run; 0 if there is none. Belongs to the node's loop. */
    private long term;

    LeaderTasks(
            NodeContext node,
            NodeMonitor monitor,
            MembershipLifecycle lifecycle,
            StatusPublisher statusPublisher,
            BlockingGuard guard) {
        this.node = node;
        this.monitor = monitor;
        this.lifecycle = lifecycle;
        this.statusPublisher = statusPublisher;
        this.guard = guard;
    }

    Member.Subscription add(String name, Member.LeaderTask task, ThreadFactory threads) {
        LeaderTaskRunner runner = new LeaderTaskRunner(node, monitor, lifecycle::isStopping, threads, name, task);
        runners.add(runner);
        node.executeUnlessStopped(() -> {
            statusPublisher.observeLeadership(this::update);
            runner.lead(term);
        });
        return () -> remove(runner);
    }

    private void remove(LeaderTaskRunner runner) {
        guard.check();
        runner.close();
        runner.awaitStop();
        runners.remove(runner);
    }

    /** Stops all tasks permanently, and waits until they have ended or are overdue. */
    void close() {
        runners.forEach(LeaderTaskRunner::close);
        runners.forEach(LeaderTaskRunner::awaitStop);
    }

    /** A member that is closing or leaving rejects the tasks' calls. If its leave fails, the tasks start again. */
    private void update(long ledTerm) {
        long newTerm = lifecycle.isStopping() ? 0 : ledTerm;
        if (newTerm != term) {
            term = newTerm;
            runners.forEach(runner -> runner.lead(newTerm));
        }
    }
}
