package dev.pando.client.hosts;

import dev.pando.Appended;
import dev.pando.Backup;
import dev.pando.Compaction;
import dev.pando.Listener;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Members;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.Replay;
import dev.pando.Status;
import dev.pando.admin.AdminClient;
import dev.pando.admin.AdminOperation;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A client on which no group is selected, so that each method for a single cluster fails. Stateless. */
abstract class GrouplessClient extends AdminClient {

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
    protected final CompletableFuture<Void> runAdmin(AdminOperation operation) {
        return CompletableFuture.failedFuture(noGroup());
    }

    @Override
    protected final void awaitAdminOperation(AdminOperation operation) {
        throw noGroup();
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
