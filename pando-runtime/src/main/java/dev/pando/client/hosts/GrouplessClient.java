package dev.pando.client.hosts;

import dev.pando.Appended;
import dev.pando.Backup;
import dev.pando.Compaction;
import dev.pando.Listener;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Members;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.Replay;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A client on which no group is selected, so that each method for a single cluster fails. Stateless. */
abstract class GrouplessClient implements PandoClient {

    private static NotDoneException noGroup() {
        return new NotDoneException("This client is connected to hosts, which run many groups. Select a group with"
                + " group(name), or with --group in the CLI.");
    }

    @Override
    public final CompletableFuture<Appended> appendAsync(byte[] payload) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final Appended append(byte[] payload) {
        throw noGroup();
    }

    @Override
    public final Appended append(byte[] payload, Duration timeout) {
        throw noGroup();
    }

    @Override
    public final int maxEntryBytes() {
        throw noGroup();
    }

    @Override
    public final <C, R> Machine<C, R> machine(MachineType<C, R> type) {
        throw noGroup();
    }

    @Override
    public final Listener tail(long fromIndex, boolean follow) {
        throw noGroup();
    }

    @Override
    public final Replay listenFromSnapshot() {
        throw noGroup();
    }

    @Override
    public final Backup backup(OutputStream out) {
        throw noGroup();
    }

    @Override
    public final Status status() {
        throw noGroup();
    }

    @Override
    public final Map<String, String> leaderAttributes() {
        throw noGroup();
    }

    @Override
    public final void leave() {
        throw noGroup();
    }

    @Override
    public final Members members() {
        throw noGroup();
    }

    @Override
    public final void remove(MemberId member) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> removeAsync(MemberId member) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void reconfigure(Reconfiguration wanted) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> reconfigureAsync(Reconfiguration wanted) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void transferLeadership() {
        throw noGroup();
    }

    @Override
    public final void transferLeadership(MemberId target) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> transferLeadershipAsync() {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final CompletableFuture<Void> transferLeadershipAsync(MemberId target) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void skip(long index) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> skipAsync(long index) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void forceSkip(long index) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> forceSkipAsync(long index) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void postponeDeadline(long index, Duration delay) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> postponeDeadlineAsync(long index, Duration delay) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void replaceState(MemberId member) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> replaceStateAsync(MemberId member) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void dismissAlarm() {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> dismissAlarmAsync() {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void giveUpOldCluster() {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> giveUpOldClusterAsync() {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final void retire(String machine) {
        throw noGroup();
    }

    @Override
    public final CompletableFuture<Void> retireAsync(String machine) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    public final Compaction compact(Peer member) {
        throw noGroup();
    }

    @Override
    public final Compaction compact(Peer member, long upTo) {
        throw noGroup();
    }
}
