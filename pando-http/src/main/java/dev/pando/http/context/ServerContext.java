package dev.pando.http.context;

import dev.pando.Member;
import dev.pando.http.request.BodyBudget;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestTimeouts;
import dev.pando.http.streams.EntryStream;
import dev.pando.http.streams.MemberStreams;
import dev.pando.http.streams.ReadBudget;
import dev.pando.http.streams.WatchedMap;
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
public record ServerContext(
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
    public <T> CompletableFuture<T> within(CompletableFuture<T> future) {
        return limits.within(future);
    }

    /** See {@link RequestTimeouts#command}. */
    public <T> CompletableFuture<T> command(Exchange exchange, CompletableFuture<T> future, long clientTimeoutMs) {
        return limits.command(exchange, future, clientTimeoutMs);
    }

    /** See {@link RequestTimeouts#read}. */
    public <T> CompletableFuture<T> read(Exchange exchange, CompletableFuture<T> future) {
        return limits.read(exchange, future);
    }

    /** Returns the timeout for calls to the member. */
    public long timeoutMs() {
        return limits.timeoutMs();
    }

    public EntryStream.Resources entryStreamResources() {
        return new EntryStream.Resources(member.log(), reading, executor, scheduler, timeoutMs());
    }
}
