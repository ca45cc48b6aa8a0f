package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.NoLeaderException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.plan.Task;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.storage.store.Notices;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A controller's right to act for one term, with the collaborators that its parts share. Used on the fleet's event
 * loop.
 *
 * <p>The controller runs on the leader of the metadata group, and may be deposed without noticing. {@link #submit} and
 * {@link #run} therefore add the term to each command and step, so that the receiver can reject an outdated one.
 *
 * @param term the metadata group's term in which this host leads. A later leader <em>deposes</em> this controller
 * @param group this host's access to the metadata group
 * @param probe asks the host at an address to describe itself, without making that host count this one as a peer
 * @param self describes the controller's own host
 * @param electionNanos the election timeout
 */
public record Mandate(
        long term,
        MetadataGroup group,
        Hosts hosts,
        Function<String, CompletableFuture<HostInfo>> probe,
        Supplier<HostInfo> self,
        Async async,
        long electionNanos,
        LongSupplier random,
        Notices log) {

    /** Returns whether this host still leads in this term, and its fleet has not merged into another. */
    public boolean isValid() {
        return group.member().isLeader()
                && group.member().term().number() == term
                && !group.member().closed().isDone()
                && !state().lineage().isDissolved();
    }

    Metadata state() {
        return group.state();
    }

    long nowNanos() {
        return async.loop().nanoTime();
    }

    CompletableFuture<Boolean> submit(Command command) {
        if (!isValid()) {
            return deposed();
        }
        return group.submit(new Command.Fenced(term, command));
    }

    CompletableFuture<GroupRecord> run(Task.Step step) {
        if (!isValid()) {
            return deposed();
        }
        ClusterId fleet = state().lineage().id();
        return hosts.call(step.host(), new Request.Step(fleet, term, step.request()));
    }

    private static <T> CompletableFuture<T> deposed() {
        return failedFuture(new NoLeaderException("The controller was deposed."));
    }
}
