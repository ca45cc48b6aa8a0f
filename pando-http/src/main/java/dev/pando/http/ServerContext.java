package dev.pando.http;

import dev.pando.Member;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * The resources that all endpoints of a member share.
 *
 * @param group the name of the member's group; empty unless the member is a host's replica
 * @param executor the server's thread pool; its tasks must not block
 * @param bodies the memory budget for request bodies
 * @param reading the memory budget for reading older entries
 * @param maps the replicated key-value maps that are served
 * @param recipes the other recipes that are served
 * @param nanoTime the clock for client timeouts
 * @param limits the timeouts for calls to the member
 */
record ServerContext(
        Member member,
        Optional<String> group,
        Executor executor,
        Scheduler scheduler,
        MemberStreams followers,
        BodyBudget bodies,
        ReadBudget reading,
        List<WatchedMap> maps,
        ServedRecipes recipes,
        LongSupplier nanoTime,
        RequestTimeouts limits) {

    /** See {@link RequestTimeouts#within}. */
    <T> CompletableFuture<T> within(CompletableFuture<T> future) {
        return limits.within(future);
    }

    /** See {@link RequestTimeouts#read}. */
    <T> CompletableFuture<T> read(Exchange exchange, CompletableFuture<T> future) {
        return limits.read(exchange, future);
    }

    /** Returns the timeout for calls to the member. */
    long timeoutMs() {
        return limits.timeoutMs();
    }

    EntryStream.Resources entryStreamResources() {
        return new EntryStream.Resources(member.log(), reading, executor, scheduler, timeoutMs());
    }
}
