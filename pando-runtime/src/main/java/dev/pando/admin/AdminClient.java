package dev.pando.admin;

import dev.pando.PandoClient;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Turns the admin methods of a {@link PandoClient} into {@link AdminOperation}s, which a subclass runs. Stateless. */
public abstract class AdminClient implements PandoClient {
    protected abstract CompletableFuture<Void> runAdmin(AdminOperation operation);

    protected abstract void awaitAdminOperation(AdminOperation operation);

    /** Throws if the calling thread must not wait for a state machine. */
    protected void checkMayAwaitMachines() {}

    @Override
    public final void remove(MemberId member) {
        awaitAdminOperation(AdminOperation.removal(Objects.requireNonNull(member, "member")));
    }

    @Override
    public final CompletableFuture<Void> removeAsync(MemberId member) {
        return runAdmin(AdminOperation.removal(Objects.requireNonNull(member, "member")));
    }

    @Override
    public final void skip(long index) {
        checkMayAwaitMachines();
        awaitAdminOperation(AdminOperation.skip(index, false));
    }

    @Override
    public final CompletableFuture<Void> skipAsync(long index) {
        return runAdmin(AdminOperation.skip(index, false));
    }

    @Override
    public final void forceSkip(long index) {
        checkMayAwaitMachines();
        awaitAdminOperation(AdminOperation.skip(index, true));
    }

    @Override
    public final CompletableFuture<Void> forceSkipAsync(long index) {
        return runAdmin(AdminOperation.skip(index, true));
    }

    @Override
    public final void postponeDeadline(long index, Duration delay) {
        awaitAdminOperation(AdminOperation.postponement(index, delay));
    }

    @Override
    public final CompletableFuture<Void> postponeDeadlineAsync(long index, Duration delay) {
        return runAdmin(AdminOperation.postponement(index, delay));
    }

    @Override
    public final void replaceState(MemberId member) {
        awaitAdminOperation(AdminOperation.stateReplacement(Objects.requireNonNull(member, "member")));
    }

    @Override
    public final CompletableFuture<Void> replaceStateAsync(MemberId member) {
        return runAdmin(AdminOperation.stateReplacement(Objects.requireNonNull(member, "member")));
    }

    @Override
    public final void dismissAlarm() {
        awaitAdminOperation(AdminOperation.alarmDismissal());
    }

    @Override
    public final CompletableFuture<Void> dismissAlarmAsync() {
        return runAdmin(AdminOperation.alarmDismissal());
    }

    @Override
    public final void giveUpOldCluster() {
        awaitAdminOperation(AdminOperation.givingUpOldCluster());
    }

    @Override
    public final CompletableFuture<Void> giveUpOldClusterAsync() {
        return runAdmin(AdminOperation.givingUpOldCluster());
    }

    @Override
    public final void retire(String machine) {
        checkMayAwaitMachines();
        awaitAdminOperation(AdminOperation.retirement(machine));
    }

    @Override
    public final CompletableFuture<Void> retireAsync(String machine) {
        return runAdmin(AdminOperation.retirement(machine));
    }

    @Override
    public final void reconfigure(Reconfiguration wanted) {
        awaitAdminOperation(AdminOperation.reconfiguration(Objects.requireNonNull(wanted, "wanted")));
    }

    @Override
    public final CompletableFuture<Void> reconfigureAsync(Reconfiguration wanted) {
        return runAdmin(AdminOperation.reconfiguration(Objects.requireNonNull(wanted, "wanted")));
    }

    @Override
    public final void transferLeadership() {
        awaitAdminOperation(AdminOperation.transfer(null));
    }

    @Override
    public final void transferLeadership(MemberId target) {
        awaitAdminOperation(AdminOperation.transfer(Objects.requireNonNull(target, "target")));
    }

    @Override
    public final CompletableFuture<Void> transferLeadershipAsync() {
        return runAdmin(AdminOperation.transfer(null));
    }

    @Override
    public final CompletableFuture<Void> transferLeadershipAsync(MemberId target) {
        return runAdmin(AdminOperation.transfer(Objects.requireNonNull(target, "target")));
    }
}
