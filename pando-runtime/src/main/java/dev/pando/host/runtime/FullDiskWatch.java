package dev.pando.host.runtime;

import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import java.util.Objects;

/**
 * Tells a host's replicas when its disk fills up or has space again. An idle replica writes nothing, and would not
 * notice by itself. {@link HostWatchdog}'s loop runs the check periodically.
 */
final class FullDiskWatch {
    private final HostResources host;
    private final ReplicaTable replicas;
    private boolean wasFull;

    FullDiskWatch(HostResources host, ReplicaTable replicas) {
        this.host = host;
        this.replicas = replicas;
    }

    void check() {
        boolean isFull = host.diskBudget.isFull();
        if (isFull == wasFull) {
            return;
        }
        wasFull = isFull;
        if (isFull) {
            host.log.warn(
                    "The disk of {} is full, so this host's replicas are unhealthy. Free some space.",
                    host.directory.path());
        } else {
            host.log.info("The disk of {} has space again.", host.directory.path());
        }
        replicas.allViewsAfter("")
                .map(ReplicaView::member)
                .filter(Objects::nonNull)
                .forEach(LocalMember::refreshHealth);
    }
}
