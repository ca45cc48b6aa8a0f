package dev.pando.host.runtime;

import dev.pando.HostOptions;
import dev.pando.InvalidDataException;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.core.membership.MemberId;
import dev.pando.host.agent.FleetAgent;
import dev.pando.host.agent.FleetHost;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.ListenAddresses;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.env.AccessLifecycle;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.env.PolicyRecord;
import dev.pando.runtime.env.PolicyRequirement;
import dev.pando.storage.host.HostDirectory;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.event.Level;

/** What a host's replicas share: the environment, the data directory, and the port and connections. Thread-safe. */
final class HostResources {
    final Environment environment;
    final NodeOptions options;
    final HostOptions hostOptions;
    final HostLogger log;
    final AccessControl access;
    final MemoryBudgets memory;
    final HostBudgets budgets;
    final DiskBudget diskBudget;
    final MemberTotals totals = new MemberTotals();
    final MemberSubscribers subscribers;
    final HostDirectory directory;
    final HostJournal journal;
    final HostTrash trash;
    final HostWatchdog watchdog;
    final Multiplexer mux;
    final int port;
    final String address;
    final FleetAgent fleet;

    /** Stops the host because of a failure that affects all replicas. Called by any thread. */
    final Consumer<Throwable> fail;

    /** Releases what has been acquired, the latest first. */
    private final Deque<Runnable> cleanup = new ArrayDeque<>();

    private final AtomicBoolean hasRestored = new AtomicBoolean();

    /**
     * Locks the data directory, replays the journal and binds the address. If that fails, closes the environment.
     *
     * @param notListening rejects a connection to a group that has no running replica
     */
    HostResources(
            Environment environment,
            NodeOptions options,
            HostOptions hostOptions,
            String listen,
            FleetHost replicas,
            Function<String, Verdict.Refusal> notListening,
            Consumer<Throwable> fail) {
        this.environment = environment;
        this.options = options;
        this.hostOptions = hostOptions;
        this.log = new HostLogger(environment);
        this.memory = environment.memory();
        this.budgets = new HostBudgets(memory);
        this.fail = fail;
        this.subscribers = new MemberSubscribers(environment, log);
        cleanup.push(environment::close);
        cleanup.push(subscribers::close);
        try {
            EventLoop summaries = loop(LoopKind.RAFT, "pando-host-log");
            cleanup.push(log::summarize);
            cleanup.push(summaries::close);
            log.scheduleSummaries(summaries);
            access = environment.access(options);
            String bind = toBind(listen);
            directory = openDirectory(dataDir(listen));
            cleanup.push(this::closeDirectory);
            startAccessControl();
            diskBudget = environment.diskBudget(directory.path(), summaries);
            memory.heap().expect(directory.records().size());
            journal = options.isEphemeral()
                    ? HostJournal.none(directory, log)
                    : HostJournal.open(environment, directory, log, fail);
            cleanup.push(journal::close);
            trash = new HostTrash(this);
            cleanup.push(trash::close);
            watchdog = new HostWatchdog(environment, directory, journal, options.electionTimeoutMs(), fail);
            cleanup.push(watchdog::close);
            mux = Multiplexer.forHost(
                    environment.transport(),
                    () -> environment.loop(LoopKind.RAFT, "pando-host-link", fail),
                    environment::random,
                    directory.id(),
                    options.electionTimeoutMs(),
                    watchdog::isDiskStalled,
                    notListening);
            cleanup.push(mux::close);
            mux.setGate(new GroupGate(access));
            port = listen(bind);
            address = ListenAddresses.toAdvertise(listen, port, options);
            mux.advertise(address);
            log.setAddress(address);
            boolean hasFixedPort = ListenAddresses.parse(listen).port() != 0 || !address.endsWith(":" + port);
            fleet = new FleetAgent(
                    replicas,
                    new FleetHost.Resources(
                            address, hasFixedPort, options, hostOptions, directory, environment, mux, log),
                    loop(LoopKind.NOTIFIER, "pando-host-fleet"));
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void startAccessControl() {
        PolicyRecord policy = new PolicyRecord(environment.disk(), directory.path(), access, log);
        policy.check(options);
        policy.save();
        if (access.isEnabled()) {
            EventLoop refresher = loop(LoopKind.NOTIFIER, "pando-host-access");
            cleanup.push(refresher::close);
            AccessLifecycle.refreshOn(refresher, access, policy);
        }
    }

    /** Warns at the first restore, if the host may have forgotten its access policy. Called by any thread. */
    void warnOfOpenRestore() {
        boolean isFirst = hasRestored.compareAndSet(false, true);
        if (isFirst) {
            PolicyRequirement.warnOfOpenRestore(access.status(), options, log);
        }
    }

    private String toBind(String listen) {
        try {
            return ListenAddresses.toBind(listen, options);
        } catch (IOException e) {
            throw new StartException(Failures.messageOf(e), e);
        }
    }

    private int listen(String bind) {
        try {
            return mux.listen(bind);
        } catch (IOException e) {
            throw new StartException(Failures.messageOf(e), e);
        }
    }

    private Path dataDir(String listen) {
        Path configured = options.dataDir();
        if (configured != null) {
            return configured;
        }
        int requestedPort = ListenAddresses.parse(listen).port();
        if (requestedPort == 0 && !options.isEphemeral()) {
            throw new StartException("A host that listens on port 0 has no default data directory. Set one with"
                    + " dataDir() (--data), or choose a port.");
        }
        return MemberBootstrap.defaultDataDir(requestedPort);
    }

    private HostDirectory openDirectory(Path path) {
        try {
            return HostDirectory.open(
                    environment.disk(), path, () -> new MemberId(environment.random(), environment.random()), log);
        } catch (IOException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    /** Creates a loop whose failures stop the host. */
    EventLoop loop(LoopKind kind, String name) {
        return environment.loop(kind, name, fail);
    }

    private void closeDirectory() {
        try {
            directory.close();
        } catch (IOException e) {
            log.log(Level.WARN, e, "The data directory {} could not be closed.", directory.path());
        }
    }

    /** Releases everything, the environment last. Called once, after all replicas have stopped. */
    void close() {
        for (Runnable step = cleanup.poll(); step != null; step = cleanup.poll()) {
            try {
                Interrupts.runUninterruptibly(step::run);
            } catch (Throwable e) { // a custom transport must not keep the directory locked
                log.log(Level.WARN, e, "The host could not be closed cleanly.");
            }
        }
    }
}
