package dev.pando.host.runtime;

import dev.pando.ClosedException;
import dev.pando.GroupExistsException;
import dev.pando.InvalidDataException;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import dev.pando.UnknownGroupException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.host.ReplicaRecord.State;
import dev.pando.storage.host.Standing;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The operations on one group name of a host: they check the replica's state, and create, start or delete it. The
 * object also exists while the name has no replica yet, or only the record of one that has left. The
 * {@linkplain dev.pando.host.runtime package description} defines the terms.
 *
 * <p>{@link ReplicaFiles} keeps the files, {@link ReplicaRunner} runs the member, {@link ReplicaFence} decides whether
 * it may run, and {@link ReplicaRemoval} deletes it. Each operation completes its {@code result} parameter, or throws.
 *
 * <p>Runs on a loop of its own, which may block on the disk. Any thread may call {@link #submit} and {@link #view}.
 */
final class Replica {
    private final HostResources host;
    private final ReplicaTable table;
    private final String group;
    private final ReplicaFiles files;
    private final EventLoop loop;
    private final ReplicaRunner runner;
    private final ReplicaFence fence;

    /** Whether a fence has stopped the replica, which therefore resumes when that is lifted. */
    private boolean isHeldByFence;

    /** The reason that was logged last, so that each one is logged once. */
    private String loggedFence = "";

    /** An operation that runs on the replica's loop and completes the result, at once or later. */
    interface Operation<T extends @Nullable Object> {
        void run(CompletableFuture<T> result) throws IOException;
    }

    Replica(HostResources host, ReplicaTable table, String group, List<ReplicaRecord> records) {
        this.host = host;
        this.table = table;
        this.group = group;
        this.files = new ReplicaFiles(host, group, records);
        this.loop = host.loop(LoopKind.DISK, "pando-host-replica-reader");
        this.fence = new ReplicaFence(host, group, files);
        this.runner = new ReplicaRunner(host, table, group, files, fence, loop);
    }

    ReplicaFence fence() {
        return fence;
    }

    String group() {
        return group;
    }

    @Nullable ReplicaView view() {
        return runner.view();
    }

    /** Runs an operation. If the member is about to stop, the operation waits for that and sees the outcome. */
    <T extends @Nullable Object> void submit(CompletableFuture<T> result, Operation<T> operation) {
        loop.execute(() -> {
            if (runner.isStopping()) {
                runner.idle().thenRun(() -> submit(result, operation));
            } else {
                run(result, operation);
            }
        });
    }

    private <T extends @Nullable Object> void run(CompletableFuture<T> result, Operation<T> operation) {
        try {
            operation.run(result);
        } catch (IOException e) {
            runner.publishStopped(Failures.messageOf(e));
            result.completeExceptionally(new InvalidDataException(Failures.messageOf(e), e));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        } catch (Error e) {
            result.completeExceptionally(e);
            throw e; // stops the host
        }
    }

    /** Whether nothing is left of this name. */
    boolean isEmpty() {
        return files.isEmpty();
    }

    void closeLoop() {
        loop.close();
    }

    EventLoop loop() {
        return loop;
    }

    // ---- operations ----

    /**
     * Continues where the host's last run ended: finishes an interrupted deletion, or restarts the member.
     *
     * @param settled completes when that has succeeded or failed, or has to wait for other hosts
     */
    void recover(CompletableFuture<Void> settled) throws IOException {
        CompletableFuture<LocalMember> started = new CompletableFuture<>();
        started.whenComplete((running, failure) -> settled.complete(null));
        try {
            files.forgetUnstarted();
            if (files.is(State.DELETED)) {
                files.finishDeletion();
            } else if (files.is(State.REMOVED)) {
                files.bury(/* hasLeft= */ false);
            } else if (files.hasReplica()) {
                restart(started, () -> settled.complete(null));
                return;
            }
            runner.publishStopped("");
        } catch (IOException | RuntimeException e) {
            runner.reportFailure(e);
        }
        settled.complete(null);
    }

    /**
     * Creates a group with this replica as its only member.
     *
     * @param cluster the id that the fleet has issued; {@link ClusterId#UNKNOWN} on a standalone host
     * @param evenIfLeft whether to proceed although this host has left a group of this name, because the caller knows
     *     that the group no longer exists
     */
    void start(ClusterId cluster, boolean evenIfLeft, CompletableFuture<LocalMember> result) throws IOException {
        checkAbsent();
        if (files.is(State.REMOVED) && !evenIfLeft && cluster.equals(ClusterId.UNKNOWN)) {
            throw new GroupExistsException("This host has left group '" + group + "', so starting it would create a"
                    + " second cluster with that name. Join the group instead. If it no longer exists, call discard()"
                    + " first.");
        }
        create(cluster, table.optionsOf(group), Intent.START, List.of(), result);
    }

    /** Starts a cluster whose other voters will join from the given hosts. The fleet has issued its id. */
    void startWith(List<String> others, ClusterId cluster, CompletableFuture<LocalMember> result) throws IOException {
        checkAbsent();
        Intent intent = others.isEmpty() ? Intent.START : Intent.START_TOGETHER;
        create(cluster, table.optionsOf(group), intent, others, result);
    }

    void restore(ClusterId cluster, Restoration backup, CompletableFuture<LocalMember> result) throws IOException {
        checkAbsent();
        RaftOptions options = table.optionsOf(group);
        createFiles(cluster);
        runner.launch(options, Intent.RESUME, List.of(), backup, result, () -> {});
    }

    /**
     * Joins a group, or continues a join that was interrupted.
     *
     * @param cluster the only cluster to join, or {@link ClusterId#UNKNOWN} for any
     * @param role adapts the group's options, for example to join as a read replica
     */
    void join(
            ClusterId cluster, List<String> via, UnaryOperator<RaftOptions> role, CompletableFuture<LocalMember> result)
            throws IOException {
        if (isJoinUnfinished()) {
            runner.setCluster(expect(cluster));
            runner.launch(role.apply(table.optionsOf(group)), Intent.JOIN, via, result, () -> {});
        } else {
            checkAbsent();
            create(cluster, role.apply(table.optionsOf(group)), Intent.JOIN, via, result);
        }
    }

    void resume(CompletableFuture<LocalMember> result) throws IOException {
        checkPresent();
        LocalMember running = runner.member();
        if (running != null) {
            result.complete(running);
        } else {
            runner.checkNotRunning("resumed");
            restart(result, () -> {});
        }
    }

    /**
     * Replaces a replica that is down with a new member of the same cluster, its <em>successor</em>.
     *
     * @param expected see {@link #expect}
     */
    void replace(ClusterId expected, List<String> via, CompletableFuture<LocalMember> result) throws IOException {
        checkPresent();
        ClusterId cluster = expect(expected);
        runner.checkNotRunning("replaced");
        RaftOptions options = table.optionsOf(group);
        if (!isJoinUnfinished()) {
            createSuccessor(cluster, options, via, result);
            return;
        }
        // An earlier join was interrupted. Continue it, and start afresh only if its files are unusable.
        CompletableFuture<LocalMember> continued = new CompletableFuture<>();
        continued.whenComplete((joined, failure) -> {
            if (failure == null) {
                result.complete(joined);
            } else if (failure instanceof InvalidDataException && files.hasReplica()) {
                run(result, pending -> createSuccessor(cluster, options, via, pending));
            } else {
                result.completeExceptionally(failure);
            }
        });
        runner.setCluster(cluster);
        runner.launch(options, Intent.JOIN, via, continued, () -> {});
    }

    private void createSuccessor(
            ClusterId cluster, RaftOptions options, List<String> via, CompletableFuture<LocalMember> result)
            throws IOException {
        MemberId lost = files.admittedMember();
        create(cluster, lost == null ? options : options.replaces(lost), Intent.JOIN, via, result);
    }

    /** See {@link ReplicaRemoval#delete}. */
    void delete(Function<ClusterId, CompletableFuture<?>> record, CompletableFuture<Void> result) {
        checkPresent();
        removal().delete(record, result);
    }

    /** Stops the replica at once and deletes it, unless it was started again after the given launch. */
    void purge(long launch, CompletableFuture<Void> result) {
        removal().purge(launch, result);
    }

    /** Like {@link #purge}, but keeps the files in the trash. An ephemeral host has none. */
    void trash(long launch, String reason, CompletableFuture<Void> result) {
        removal().trash(launch, reason, result);
    }

    /** Takes a cluster's replica out of the trash, unless this host has one already, and resumes it. */
    void untrash(ClusterId cluster, CompletableFuture<LocalMember> result) throws IOException {
        ReplicaView present = view();
        if (present == null) {
            long number = host.directory
                    .trash()
                    .find(group, cluster)
                    .orElseThrow(() -> new UnknownGroupException("The trash of the host at " + host.address
                            + " has no replica of group '" + group + "' with cluster " + cluster + "."));
            checkAbsent();
            runner.takeSlot();
            files.untrash(number);
            runner.setCluster(cluster);
            runner.publishStopped("");
            host.log.logLimited(Level.INFO, "The replica of group '{}' was taken out of the trash.", group);
        } else if (!present.cluster().equals(cluster)) {
            throw new NotDoneException("Cluster " + cluster + " of group '" + group + "' cannot leave the trash at "
                    + host.address + ", because that host has a replica of cluster " + present.cluster()
                    + " with the same name. Back that replica up with `pando export "
                    + host.directory.path() + " --group " + group + " --cluster " + present.cluster()
                    + " --to FILE`, and then run `pando groups delete " + group + " --cluster " + present.cluster()
                    + "`.");
        }
        resume(result);
    }

    /** Deletes the files and the records of a replica that is not running. */
    void discard(CompletableFuture<Void> result) throws IOException {
        removal().discard(result);
    }

    /**
     * Stops the member, or its launch.
     *
     * @param cause null to stop gracefully
     */
    void stop(@Nullable Throwable cause, CompletableFuture<Void> result) {
        runner.stop(cause);
        runner.idle().thenRun(() -> result.complete(null));
    }

    void checkFiles(CompletableFuture<Void> result) {
        runner.checkFiles();
        result.complete(null);
    }

    /** Records the fleet's verdict on a cluster, unless the replica now belongs to another, and acts on it. */
    void setStanding(Standing standing, CompletableFuture<Void> result) throws IOException {
        ReplicaView current = view();
        if (current != null && current.cluster().equals(standing.cluster())) {
            fence.record(standing);
        }
        applyFence(result);
    }

    /** Stops the replica if it is fenced, and resumes it if its fence was lifted. Does not wait for the start. */
    void applyFence(CompletableFuture<Void> result) throws IOException {
        String reason = fence.reason();
        if (!reason.isEmpty() && runner.isInUse()) {
            holdBack(reason);
            runner.stop(new ClosedException(reason));
            runner.idle().thenRun(() -> submit(result, this::applyFence));
            return;
        }
        if (!reason.isEmpty()) {
            holdBack(reason);
        } else if (isHeldByFence && files.hasReplica() && !runner.isInUse()) {
            host.log.logLimited(Level.INFO, "The replica of group '{}' is no longer fenced.", group);
            runner.publishStopped("");
            recover(new CompletableFuture<>());
        }
        result.complete(null);
    }

    /** Notes that a fence keeps the replica stopped. */
    private void holdBack(String reason) {
        if (!isHeldByFence || !reason.equals(loggedFence)) {
            loggedFence = reason;
            host.log.logLimited(Level.WARN, "The replica of group '{}' is stopped. {}", group, reason);
        }
        isHeldByFence = true;
        runner.publishStopped("");
    }

    private ReplicaRemoval removal() {
        return new ReplicaRemoval(host, table, group, files, runner, loop);
    }

    // ---- checks ----

    /**
     * Checks that a request means this replica's cluster, because the caller may act on an outdated listing.
     *
     * @param expected the request's cluster; {@link ClusterId#UNKNOWN} if it names none
     * @return the replica's cluster, or {@code expected} if the replica does not know its own
     */
    ClusterId expect(ClusterId expected) {
        ReplicaView view = view();
        ClusterId own = view == null || view.cluster().equals(ClusterId.UNKNOWN) ? files.cluster() : view.cluster();
        if (own.equals(ClusterId.UNKNOWN)) {
            return expected;
        }
        if (!expected.equals(ClusterId.UNKNOWN) && !expected.equals(own)) {
            throw new NotDoneException("The replica of group '" + group + "' at " + host.address
                    + " belongs to cluster " + own + ", not to cluster " + expected
                    + ". Nothing has changed. List the groups to see both.");
        }
        return own;
    }

    private boolean isJoinUnfinished() {
        return !runner.isInUse() && files.isJoining();
    }

    private void checkAbsent() {
        if (files.hasReplica()) {
            String remedy;
            if (runner.member() != null) {
                remedy = ". Get it with member(), or choose another name.";
            } else if (runner.isInUse()) {
                remedy = ", which is starting. Wait for that, or choose another name.";
            } else {
                remedy = ", which is not running. Resume or replace it, or choose another name.";
            }
            throw new GroupExistsException(
                    "The host at " + host.address + " already has a replica of group '" + group + "'" + remedy);
        }
    }

    private void checkPresent() {
        if (!files.hasReplica()) {
            throw table.unknown(group);
        }
    }

    // ---- starting ----

    private void create(
            ClusterId cluster,
            RaftOptions options,
            Intent intent,
            List<String> via,
            CompletableFuture<LocalMember> result)
            throws IOException {
        createFiles(cluster);
        runner.launch(options, intent, via, result, () -> {});
    }

    private void createFiles(ClusterId cluster) throws IOException {
        table.checkOpen();
        if (files.is(State.DELETED)) {
            files.finishDeletion();
        }
        fence.checkMayRun();
        runner.takeSlot();
        fence.reset();
        isHeldByFence = false;
        files.create();
        runner.setCluster(cluster);
    }

    /**
     * Starts the member from its files, unless it is fenced or was removed from its group.
     *
     * @param waitsForOthers called if the launch has to wait for other hosts
     */
    private void restart(CompletableFuture<LocalMember> result, Runnable waitsForOthers) throws IOException {
        Identity identity = files.checkedIdentity();
        runner.setCluster(identity.cluster());
        fence.load(identity);
        String fenced = fence.reason();
        if (!fenced.isEmpty()) {
            holdBack(fenced);
            result.completeExceptionally(new NotDoneException(fenced));
            return;
        }
        isHeldByFence = false;
        host.log.reportIfMovedFrom(identity.advertised());
        if (identity.state() == Identity.State.REMOVED) {
            files.bury(/* hasLeft= */ false);
            runner.publishStopped("");
            result.completeExceptionally(table.unknown(group));
        } else if (isJoinUnfinished()) {
            runner.launch(
                    table.optionsOf(group), Intent.JOIN, identity.admission().via(), result, waitsForOthers);
        } else {
            // If all members have moved, only the host's options tell where the others are.
            boolean hasMoved = host.fleet.hasMoved() || !identity.advertised().equals(host.address);
            List<String> hints = hasMoved ? host.fleet.seeds() : List.of();
            runner.launch(table.optionsOf(group), Intent.RESUME, hints, result, waitsForOthers);
        }
    }
}
