package dev.pando.runtime.context;

import dev.pando.core.membership.ClusterId;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.event.Level;

/**
 * Who this member is, kept on disk: saved on the writer's loop whenever it changes. Its methods are called by the node's
 * loop, {@link #cluster} by any thread.
 */
public final class IdentityStore {
    private final EventLoop node;
    private final EventLoop writer;
    private final DataDirectory directory;
    private final MemberLogger log;
    private final Consumer<IOException> onFailure;

    private volatile Identity identity;

    public IdentityStore(
            EventLoop node,
            EventLoop writer,
            DataDirectory directory,
            Identity identity,
            MemberLogger log,
            Consumer<IOException> onFailure) {
        this.node = node;
        this.writer = writer;
        this.directory = directory;
        this.identity = identity;
        this.log = log;
        this.onFailure = onFailure;
    }

    public ClusterId cluster() {
        return identity.cluster();
    }

    /** A joiner was told the cluster's id; {@code then} runs on the node's loop when that is durable, or the other if there is no room. */
    public void becomePartOf(ClusterId cluster, Runnable then, Consumer<IOException> withoutRoom) {
        if (identity.cluster().equals(cluster)) {
            then.run();
        } else if (identity.cluster().equals(ClusterId.UNKNOWN)) {
            Identity before = identity;
            save(identity.withCluster(cluster), then, full -> {
                identity = before;
                withoutRoom.accept(full);
            });
        }
    }

    /** The log has a durable entry; and whether the member belongs to the configuration there. */
    public void established(boolean belongs) {
        if (belongs && !identity.hasHistory()) {
            Identity before = identity;
            // Without room for it the next entry brings this up again.
            save(identity.withState(Identity.State.ESTABLISHED), () -> {}, full -> identity = before);
        }
    }

    /** The member was removed, or left: it never comes back with this data. Without room for that the others tell it again. */
    public void removed() {
        save(identity.withState(Identity.State.REMOVED), () -> {}, full -> {});
    }

    /** The member lacks what it had promised to have: it never comes back with this data. Another leader may not notice. */
    public void lacking() {
        save(
                identity.withState(Identity.State.LACKING),
                () -> {},
                full -> log.say(
                        Level.ERROR,
                        null,
                        "Never resume the member in {}: it lacks entries that it had acknowledged, and there was no room to note that. {}",
                        directory.path(),
                        full.getMessage()));
    }

    private void save(Identity changed, Runnable then, Consumer<IOException> withoutRoom) {
        identity = changed;
        writer.execute(() -> {
            try {
                directory.save(changed);
                node.execute(then);
            } catch (StorageFullException e) {
                node.execute(() -> withoutRoom.accept(e));
            } catch (IOException e) {
                node.execute(() -> onFailure.accept(e));
            }
        });
    }
}
