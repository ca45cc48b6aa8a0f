package dev.pando.http.endpoints;

import dev.pando.MachinesStatus;
import dev.pando.Member;
import dev.pando.Status;
import dev.pando.http.context.ServerContext;
import dev.pando.http.request.Api;
import dev.pando.http.request.Route;
import dev.pando.http.status.StatusCache;
import dev.pando.http.status.Timeline;
import dev.pando.http.streams.LogEventIds;
import dev.pando.http.streams.MapChanges;
import dev.pando.http.streams.WatchedMap;
import dev.pando.recipes.ReplicatedMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The routes of one member, and the state that they keep. The member may be a host's replica. Thread-safe. */
public final class MemberApi implements Api {
    private final ServerContext service;
    private final Timeline timeline;
    private final Map<WatchedMap, MapChanges> mapChanges = new HashMap<>();
    private final List<Route> routes;

    /** @param others further routes to serve */
    public MemberApi(ServerContext service, List<Route> others) {
        Member member = service.member();
        this.service = service;
        // These come first, because they reject a recipe that is not registered.
        List<Route> all = new ArrayList<>(new LockEndpoints(service).routes());
        all.addAll(new QueueEndpoints(service).routes());
        all.addAll(new CounterEndpoints(service).routes());
        all.addAll(new ServiceEndpoints(service).routes());
        for (WatchedMap map : service.maps()) {
            mapChanges.put(map, new MapChanges(ReplicatedMap.of(member, map.name()), service.executor()));
        }
        this.timeline = new Timeline(member, service.executor());
        mapChanges.forEach((map, changes) -> map.addListener(service.group(), changes));
        LogEventIds ids = new LogEventIds(member);
        all.addAll(new LogEndpoints(service, ids).routes());
        all.addAll(new SessionEndpoints(service).routes());
        all.addAll(new MapEndpoints(service, mapChanges, ids).routes());
        all.addAll(new MachineEndpoints(service).routes());
        all.addAll(new CompactionEndpoint(service).routes());
        if (member.self().isWitness()) { // the routes so far need a full member
            all.replaceAll(route -> route.handledBy(new WitnessEndpoint(member)));
        }
        all.addAll(new MemberEndpoints(service, new StatusCache(service), timeline).routes());
        all.addAll(new HealthEndpoints(member).routes());
        all.addAll(others);
        this.routes = List.copyOf(all);
    }

    @Override
    public List<Route> routes() {
        return routes;
    }

    @Override
    public long progress() {
        Status status = service.member().status();
        return status.machines().map(MachinesStatus::appliedIndex).orElse(status.appliedIndex());
    }

    @Override
    public void tick() {
        mapChanges.forEach((map, changes) -> changes.endIfStopped(service.member(), map.name()));
    }

    @Override
    public void close() {
        timeline.close();
        mapChanges.forEach((map, changes) -> map.removeListener(service.group(), changes));
        mapChanges.values().forEach(MapChanges::close);
    }
}
