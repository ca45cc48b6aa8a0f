package dev.pando.runtime.context;

import dev.pando.access.AccessControl;
import dev.pando.core.membership.Descent;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.transport.retry.Backoff;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The settings, threads and storage that a node is built from.
 *
 * @param incarnation identifies this run of the member's process
 * @param hints addresses to try for other members, besides those in the configuration
 * @param voting completes when the member is known to be a voter or a read replica
 */
public record NodeResources(
        NodeConfig config,
        Environment environment,
        MemberLoops loops,
        LogStore store,
        Path dataDirectory,
        DiskBudget diskBudget,
        IdentityStore identity,
        MemberLogger log,
        AccessControl access,
        long incarnation,
        List<String> hints,
        CompletableFuture<Void> voting) {

    public Backoff backoff() {
        Duration longest = Duration.ofMillis(config.options().electionTimeoutMs());
        return new Backoff(longest.dividedBy(20), longest, new SplittableRandom(environment.random()));
    }

    /** Returns the last index that the current snapshot covers, or 0 if there is no snapshot. */
    public long snapshotIndex() {
        SnapshotStore.Snapshot current = store.snapshots().current();
        return current == null ? 0 : current.point().index();
    }

    /** Returns the record that the member sends in its handshakes. A host's replica sends none. Any thread. */
    public Descent descent() {
        return environment.groupName() == null ? identity.ancestry().descent() : Descent.NONE;
    }
}
