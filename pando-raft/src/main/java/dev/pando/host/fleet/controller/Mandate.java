package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.NoLeaderException;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.plan.Task;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.storage.Notices;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the controller of one term acts through. Every command and step names the term.
 *
 * @param probe describes the host at an address, without becoming one of its neighbours
 * @param self describes the controller's own host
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
        return isValid() ? group.submit(new Command.Fenced(term, command)) : deposed();
    }

    CompletableFuture<GroupRecord> run(Task.Step step) {
        return isValid()
                ? hosts.call(step.host(), new Request.Step(state().lineage().id(), term, step.request()))
                : deposed();
    }

    private static <T> CompletableFuture<T> deposed() {
        return failedFuture(new NoLeaderException("The controller was deposed."));
    }
}
