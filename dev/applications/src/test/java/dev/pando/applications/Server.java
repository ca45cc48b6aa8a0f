package dev.pando.applications;

import static dev.pando.Readiness.State.CATCHING_UP;
import static dev.pando.Readiness.State.NO_QUORUM;
import static dev.pando.Readiness.State.RESTORING;
import static dev.pando.Readiness.State.STUCK;

import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One server of the application, through all restarts of its member. Like a load balancer, it probes the member's
 * readiness, and it raises an alarm for a state that the test has given no cause for.
 *
 * <p>The test's thread starts and stops the member. Other threads probe it and call it.
 */
final class Server {
    private static final Set<Readiness.State> WHILE_STARTING = Set.of(NO_QUORUM, RESTORING, CATCHING_UP);

    final String address;

    /** Decides how long the application's work takes on this server. */
    final Pace pace;

    private final String name;
    private final Application application;
    private final Alarms alarms;

    private volatile Run run;

    /** The states other than ready that raise no alarm. Guarded by this. */
    private Set<Readiness.State> allowed = Set.of();

    /** Incomplete while {@link #awaitReady} waits. Guarded by this. */
    private CompletableFuture<Void> nextReady = CompletableFuture.completedFuture(null);

    /** One member, from its start until it has closed. */
    static final class Run {
        final Member member;
        final Machine<Request, Result> ledger;

        private volatile boolean isStopped;
        private volatile boolean wasReady;

        private Run(Member member, Machine<Request, Result> ledger) {
            this.member = member;
            this.ledger = ledger;
        }

        /** Returns whether the member has become ready, and the test has not begun to close it. */
        boolean isInService() {
            return wasReady && !isStopped;
        }
    }

    Server(String name, String address, Application application, Alarms alarms, Map<Integer, SlowQuery> queries) {
        this.name = name;
        this.address = address;
        this.application = application;
        this.alarms = alarms;
        this.pace = new Pace(this, queries);
    }

    /** Returns the latest run, or null before the first start. */
    Run run() {
        return run;
    }

    boolean isInService() {
        Run current = run;
        return current != null && current.isInService();
    }

    Member member() {
        return run.member;
    }

    Machine<Request, Result> ledger() {
        return run.ledger;
    }

    /** Starts a member, without waiting for it to become ready. */
    void start(RaftOptions options, Release release, Function<RaftOptions, Member> launcher) {
        Member member = launcher.apply(application.register(options, new Rules(release, pace)));
        member.onEvent(event -> alarms.onEvent(this, event));
        member.status().events().forEach(event -> alarms.onEvent(this, event));
        synchronized (this) {
            allowed = WHILE_STARTING;
            run = new Run(member, member.machine(application.type(release)));
        }
    }

    /** Accepts these states until {@link #awaitReady} returns. */
    synchronized void allow(Readiness.State... states) {
        allowed = Set.of(states);
    }

    synchronized boolean mayBeStuck() {
        return allowed.contains(STUCK);
    }

    /** Waits until the member is ready. From then on, it must stay ready. */
    void awaitReady() {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        synchronized (this) {
            nextReady = ready;
        }
        probe();
        Await.result(this + " to become ready", ready);
    }

    synchronized void probe() {
        if (run == null || run.isStopped) {
            return;
        }
        Readiness readiness = run.member.readiness();
        if (readiness.isReady() && !nextReady.isDone()) {
            allowed = Set.of();
            run.wasReady = true;
            nextReady.complete(null);
        } else if (!readiness.isReady() && !allowed.contains(readiness.state())) {
            alarms.raise(this + " was " + readiness.state(), readiness.reason());
        }
    }

    void stop() {
        if (run == null) {
            return;
        }
        synchronized (this) {
            probe();
            run.isStopped = true;
        }
        run.member.close();
    }

    @Override
    public String toString() {
        return name + " at " + address;
    }
}
