package dev.pando.host.runtime;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.ClosedException;
import dev.pando.Fleet;
import dev.pando.Host;
import dev.pando.HostOptions;
import dev.pando.HostStatus;
import dev.pando.HostedGroup;
import dev.pando.InterruptedOperationException;
import dev.pando.Member;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.access.ControlledServers;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.call.PendingCalls;
import dev.pando.internal.call.StartWatch;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.FailoverRehearsal;
import dev.pando.runtime.bootstrap.MemberArchive;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.bootstrap.PeerLauncher;
import dev.pando.runtime.bootstrap.WitnessChecks;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReadOnlyFuture;
import dev.pando.transport.Address;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The in-process {@link Host}. It adds blocking calls, and completes futures on the delivery pool. Thread-safe. */
public final class LocalHost implements Host, AccessControlled {
    /** How long {@link #close} waits, beyond {@link #CLOSE_ELECTION_TIMEOUTS}. The disk may be stalled. */
    private static final long CLOSE_TIMEOUT_MS = 120_000;

    /** Two for an ephemeral member to leave, and one to transfer leadership. */
    private static final long CLOSE_ELECTION_TIMEOUTS = 3;

    private final HostRuntime runtime;
    private final EventLoop delivery;
    private final BlockingGuard guard;
    private final CompletableFuture<Void> closed;
    private final PendingCalls calls;

    private LocalHost(HostRuntime runtime) {
        this.runtime = runtime;
        this.delivery = runtime.resources.loop(LoopKind.DELIVERY, "pando-host-delivery");
        this.guard = guard(runtime.resources);
        this.closed = ReadOnlyFuture.of(runtime.closed(), guard);
        this.calls = PendingCalls.until(closed);
        ControlledServers.add(this, this.closed);
    }

    /** Implements {@link RaftOptions#host}. */
    public static Host start(
            RaftOptions options,
            HostOptions hostOptions,
            String listen,
            Function<String, ? extends @Nullable RaftOptions> groups) {
        Objects.requireNonNull(listen, "listen");
        Objects.requireNonNull(groups, "groups");
        Objects.requireNonNull(hostOptions, "hostOptions");
        WitnessChecks.checkHost(toNodeOptions(options));
        MemberArchive.rejectOnHost(toNodeOptions(options));
        Interrupts.check("the host was started");
        RaftOptions placed = PeerLauncher.placeHost(options, listen);
        StartWatch watch = new StartWatch("host");
        Environment environment = MemberLauncher.pooledEnvironment(placed, hostOptions, listen, watch);
        LocalHost host = new LocalHost(HostRuntime.open(environment, placed, hostOptions, listen, groups));
        try {
            CompletableFuture<?> checked =
                    host.runtime.resources.fleet.startChecks().checkPolicy();
            await(
                    watch.guard(CompletableFuture.allOf(host.runtime.resumed(), checked)),
                    cause -> new InterruptedOperationException(
                            "The thread was interrupted while the host was starting. The host is stopped, and its port and"
                                    + " data directory are free.",
                            cause));
        } catch (Throwable e) {
            host.closeAfter(e);
            throw e;
        }
        EventLoop timer = host.runtime.resources.loop(LoopKind.DISK, "pando-host-rehearsal");
        FailoverRehearsal.schedule(
                host.runtime.resources.options, MemberLauncher.threads(options), timer, host.closed::isDone);
        return host;
    }

    /** Closes a host whose start has failed, without hiding that failure. */
    private void closeAfter(Throwable failure) {
        try {
            close();
        } catch (RuntimeException | Error notStopped) {
            failure.addSuppressed(notStopped);
        }
    }

    /** Starting and stopping a member needs every pool but the one that calls subscribers. */
    private static BlockingGuard guard(HostResources host) {
        BlockingGuard guard = BlockingGuard.NONE;
        for (LoopKind kind : LoopKind.values()) {
            if (kind != LoopKind.NOTIFIER) {
                guard = guard.rejecting(
                        host.loop(kind, "pando-host-guard")::needsCurrentThread,
                        "a state machine, a continuation of a future, or other code on one of this host's threads");
            }
        }
        return guard;
    }

    @Override
    public AccessControl accessControl() {
        return runtime.resources.access;
    }

    @Override
    public boolean isInsecure() {
        return runtime.resources.options.isInsecure();
    }

    @Override
    public String address() {
        return runtime.address();
    }

    @Override
    public Member start(String group) {
        return call(() -> runtime.start(group));
    }

    @Override
    public CompletableFuture<Member> startAsync(String group) {
        return deliver(runtime.start(group));
    }

    @Override
    public Member join(String group, List<String> via) {
        return call(() -> runtime.join(group, Address.split(via)));
    }

    @Override
    public CompletableFuture<Member> joinAsync(String group, List<String> via) {
        return deliver(runtime.join(group, Address.split(via)));
    }

    @Override
    public Member resume(String group) {
        return call(() -> runtime.resume(group));
    }

    @Override
    public CompletableFuture<Member> resumeAsync(String group) {
        return deliver(runtime.resume(group));
    }

    @Override
    public Member replace(String group, List<String> via) {
        return call(() -> runtime.replace(group, Address.split(via)));
    }

    @Override
    public CompletableFuture<Member> replaceAsync(String group, List<String> via) {
        return deliver(runtime.replace(group, Address.split(via)));
    }

    @Override
    public void delete(String group) {
        call(() -> runtime.delete(group));
    }

    @Override
    public CompletableFuture<Void> deleteAsync(String group) {
        return deliver(runtime.delete(group));
    }

    @Override
    public void discard(String group) {
        call(() -> runtime.discard(group));
    }

    @Override
    public CompletableFuture<Void> discardAsync(String group) {
        return deliver(runtime.discard(group));
    }

    @Override
    public Optional<Member> member(String group) {
        return runtime.member(group).map(Member.class::cast);
    }

    @Override
    public List<HostedGroup> groups() {
        return runtime.groups();
    }

    @Override
    public HostStatus status() {
        return runtime.status();
    }

    @Override
    public Readiness readiness() {
        return closed.isDone() ? new Readiness(Readiness.State.STOPPED, "The host has stopped.") : runtime.readiness();
    }

    @Override
    public Optional<Fleet> fleet() {
        return runtime.fleet();
    }

    @Override
    public Member.Subscription onMember(Consumer<Member> consumer) {
        return runtime.resources.subscribers.subscribe(consumer);
    }

    @Override
    public void close() {
        if (closed.isDone()) {
            return;
        }
        guard.check();
        runtime.close();
        CompletableFuture<Void> blocked = whenBlocked();
        Interrupts.runUninterruptibly(() -> Futures.await(
                CompletableFuture.anyOf(closed.handle((done, cause) -> true), blocked),
                CLOSE_TIMEOUT_MS + CLOSE_ELECTION_TIMEOUTS * runtime.resources.options.electionTimeoutMs(),
                () -> new OutcomeUnknownException("The host did not stop in time; a disk write or a state machine may"
                        + " be hanging. Shutdown continues in the background."),
                cause -> new InterruptedOperationException("The thread was interrupted.", cause)));
    }

    /** Returns a future that fails if application code keeps a group from stopping, once the others have stopped. */
    private CompletableFuture<Void> whenBlocked() {
        CompletableFuture<?>[] stops = runtime.resources.totals.live().stream()
                .map(LocalMember::stopped)
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(stops).thenCompose(stopped -> new CompletableFuture<>());
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed;
    }

    private <T> T call(Supplier<CompletableFuture<T>> operation) {
        guard.check();
        Interrupts.check("the operation on the host began");
        return await(
                operation.get(),
                cause -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting; the operation continues. Check the host's groups().",
                        cause));
    }

    /** Waits without a timeout, because the operations have their own. */
    private static <T> T await(CompletableFuture<T> future, Function<InterruptedException, RaftException> onInterrupt) {
        return Futures.await(
                future, Long.MAX_VALUE, () -> new OutcomeUnknownException("The operation timed out."), onInterrupt);
    }

    private <T> CompletableFuture<T> deliver(CompletableFuture<? extends T> source) {
        CompletableFuture<T> result = guard.newFuture();
        Runnable settle = () -> Async.forward(() -> source, result);
        source.whenComplete((value, failure) -> delivery.execute(settle));
        calls.add(result, () -> {
            if (source.isDone()) {
                settle.run();
            } else {
                result.completeExceptionally(new ClosedException("The host has stopped."));
            }
        });
        return result;
    }

    @Override
    public String toString() {
        return "Host[" + address() + (closed.isDone() ? ", closed]" : ", groups=" + groups().size() + "]");
    }
}
