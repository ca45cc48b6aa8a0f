package dev.pando.host.runtime;

import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.HostFence;
import dev.pando.storage.host.Standing;
import java.io.IOException;
import org.slf4j.event.Level;

/**
 * Decides whether a replica may run. It is <em>fenced</em> if its cluster may have lost the group's name to another,
 * for example in a recovery, or if the whole host is fenced. A fenced replica keeps its files but has no member, so no
 * lookup, connection or caller can reach its data.
 *
 * <p>The {@link Standing} tells whether the cluster owns the name, and the {@link Ancestry} from which clusters it was
 * recovered. Any thread may read those two; the rest runs on the replica's loop.
 */
final class ReplicaFence {
    private final HostResources host;
    private final String group;
    private final ReplicaFiles files;

    private volatile Standing standing = Standing.UNCONTESTED;
    private volatile Ancestry ancestry = Ancestry.NONE;

    ReplicaFence(HostResources host, String group, ReplicaFiles files) {
        this.host = host;
        this.group = group;
        this.files = files;
    }

    Standing standing() {
        return standing;
    }

    Ancestry ancestry() {
        return ancestry;
    }

    /** Determines the standing of a replica that is about to start from its files. */
    void load(Identity identity) {
        ClusterId cluster = identity.cluster();
        Standing stored = host.directory.fences().standingOf(files.current()).orElse(Standing.UNCONTESTED);
        ancestry = identity.ancestry();
        if (stored.kind() == Standing.Kind.UNREADABLE) {
            standing = Standing.of(Standing.Kind.UNREADABLE, cluster);
        } else if (stored.cluster().equals(cluster)) {
            standing = stored; // a record for another cluster would be from before a recovery
        } else if (!ancestry.isRecovered()) {
            standing = Standing.UNCONTESTED;
        } else if (host.directory.fleet().id().equals(ClusterId.UNKNOWN)) {
            record(Standing.of(Standing.Kind.OWNER, cluster)); // there is no fleet to decide
        } else {
            standing = Standing.of(Standing.Kind.RECOVERED, cluster); // fenced until the fleet decides
        }
        // The metadata may show that the cluster has lost its name while the replica was down.
        Standing objection =
                host.fleet.startChecks().objectionTo(group, cluster).orElse(null);
        if (objection != null && standing.yieldsTo(objection)) {
            record(objection);
        }
    }

    /** Forgets the previous replica of this name. */
    void reset() {
        standing = Standing.UNCONTESTED;
        ancestry = Ancestry.NONE;
    }

    /** Changes the standing and stores it. The change takes effect even if it cannot be stored. */
    void record(Standing changed) {
        standing = changed;
        try {
            host.directory.fences().save(files.current(), changed);
        } catch (IOException e) {
            host.log.logLimited(
                    Level.ERROR,
                    "The host cannot record whether group '{}' is fenced: {}",
                    group,
                    Failures.messageOf(e));
        }
    }

    /** Returns why the replica must not run; empty if it may. */
    String reason() {
        HostFence ofHost = host.directory.fences().ofHost().orElse(null);
        if (ofHost != null && (ofHost.stopsMetadata() || !group.equals(GroupNames.METADATA))) {
            return ofHost.explain(host.address);
        }
        return files.hasReplica() ? standing.explain(group) : "";
    }

    /** @throws NotDoneException if the replica is fenced */
    void checkMayRun() {
        String reason = reason();
        if (!reason.isEmpty()) {
            throw new NotDoneException(reason);
        }
    }
}
