package dev.pando.http.context;

import dev.pando.Member;
import dev.pando.http.connection.DescriptorGate;
import dev.pando.http.request.BodyBudget;
import dev.pando.http.request.RequestTimeouts;
import dev.pando.http.streams.ActiveStreams;
import dev.pando.http.streams.MemberStreams;
import dev.pando.http.streams.ReadBudget;
import dev.pando.http.streams.WatchedMap;
import dev.pando.transport.tcp.DescriptorBudget;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.eclipse.jetty.util.thread.Scheduler;

/** The threads, limits and budgets of a server, which all groups of a host share. See {@link ServerContext}. */
public record ServerResources(
        Executor executor,
        Scheduler scheduler,
        DescriptorBudget.Share descriptors,
        ActiveStreams followers,
        BodyBudget bodies,
        ReadBudget reading,
        LongSupplier nanoTime,
        RequestTimeouts limits) {

    public static ServerResources of(Executor executor, Scheduler scheduler, ServerSettings settings) {
        DescriptorBudget.Share descriptors = DescriptorBudget.ofProcess().share(DescriptorGate.GUARANTEED);
        return new ServerResources(
                executor,
                scheduler,
                descriptors,
                new ActiveStreams(settings.maxFollowers(), settings.keepAlive().toMillis(), descriptors::capacity),
                new BodyBudget(settings.bodyBytes()),
                new ReadBudget(),
                settings.nanoTime(),
                new RequestTimeouts(settings.timeout().toMillis()));
    }

    /** @param group empty unless the member is a host's replica */
    public ServerContext contextOf(
            Member member, Optional<String> group, List<WatchedMap> maps, ServedRecipes recipes) {
        boolean isWitness = member.self().isWitness();
        return new ServerContext(
                member,
                group,
                executor,
                scheduler,
                new MemberStreams(followers),
                bodies,
                reading,
                isWitness ? List.of() : maps,
                isWitness ? ServedRecipes.NONE : recipes,
                nanoTime,
                limits);
    }
}
