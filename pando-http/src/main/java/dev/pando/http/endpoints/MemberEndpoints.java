package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Member;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Format;
import dev.pando.http.request.RequestFields;
import dev.pando.http.request.Resumption;
import dev.pando.http.request.Route;
import dev.pando.http.status.StatusCache;
import dev.pando.http.status.StatusJson;
import dev.pando.http.status.Timeline;
import dev.pando.http.streams.StreamingResponse;
import dev.pando.internal.Dismissible;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The endpoints for cluster status, events, membership changes and leadership transfer. */
final class MemberEndpoints {
    private static final long MIN_EVERY_MS = 250;
    private static final long MAX_EVERY_MS = 60_000;

    private final ServerContext service;
    private final Member member;
    private final StatusCache statuses;
    private final Timeline timeline;

    MemberEndpoints(ServerContext service, StatusCache statuses, Timeline timeline) {
        this.service = service;
        this.member = service.member();
        this.statuses = statuses;
        this.timeline = timeline;
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("GET", "/status", this::status, "local", "everyMs"),
                Route.guarded("GET", "/events", this::events),
                Route.guarded("GET", "/members", this::members),
                Route.guarded("GET", "/members/{id}", this::member),
                Route.guarded("DELETE", "/members/{id}", this::remove),
                Route.guarded("POST", "/reconfiguration", this::reconfigure),
                Route.guarded("POST", "/leadership", this::transfer));
    }

    private void status(Exchange exchange) {
        if (exchange.wantsEvents()) {
            long everyMs =
                    exchange.queryNumber("everyMs", MIN_EVERY_MS, MAX_EVERY_MS).orElse(1_000L);
            StatusCache.Watch watch = statuses.new Watch(everyMs, exchange.rights());
            watch.begin(StreamingResponse.of(exchange, Format.EVENTS, watch, service.followers()));
        } else if (exchange.queryFlag("local")) {
            exchange.respond(StatusJson.status(member.status(), service, exchange.rights()));
        } else {
            exchange.then(
                    member.clusterStatus(),
                    status -> exchange.respond(StatusJson.status(status, service, exchange.rights())));
        }
    }

    private void events(Exchange exchange) {
        if (service.group().isPresent()) { // this may be the request that has created the replica's timeline
            exchange.then(service.within(timeline.started()), started -> streamEvents(exchange));
        } else {
            streamEvents(exchange);
        }
    }

    private void streamEvents(Exchange exchange) {
        Format format = Format.of(exchange);
        Timeline.Reading reading =
                timeline.new Reading(format, Resumption.lastEventId(exchange).orElse("0"), exchange.rights());
        reading.begin(StreamingResponse.of(exchange, format, reading, service.followers()));
    }

    private void members(Exchange exchange) {
        exchange.then(member.clusterStatus(), status -> exchange.respond(StatusJson.members(status)));
    }

    private void member(Exchange exchange) {
        MemberId id = id(exchange.parameter());
        exchange.then(
                member.clusterStatus(),
                status -> exchange.respond(StatusJson.member(find(status, id), /* withPercent= */ false)));
    }

    private static MemberStatus find(Status status, MemberId id) {
        return status.members().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new ProblemException(
                        Problem.NOT_FOUND, "There is no member " + id + "; GET /members lists the members."));
    }

    /** Removes a member. Succeeds if the member is already absent. */
    private void remove(Exchange exchange) {
        MemberId id = id(exchange.parameter());
        CompletableFuture<Void> removed = id.equals(member.self().id()) ? leave() : member.removeAsync(id);
        exchange.then(removed, done -> exchange.respond(204));
    }

    /** An application's own wrapper of the member has only the public method. */
    private CompletableFuture<Void> leave() {
        return member instanceof Dismissible own ? own.leaveForOperator() : member.leaveAsync();
    }

    private void reconfigure(Exchange exchange) {
        CompletableFuture<Status> afterwards = exchange.jsonBody(
                        "promote", "demote", "remove", "ifRosterIndex", "force")
                .thenCompose(body -> member.reconfigureAsync(reconfiguration(body)))
                .thenCompose(done -> member.clusterStatus());
        exchange.then(afterwards, status -> exchange.respond(StatusJson.members(status)));
    }

    private static Reconfiguration reconfiguration(ObjectNode body) {
        List<Change> changes = new ArrayList<>();
        add(changes, body, "promote", Change.Promote::new);
        add(changes, body, "demote", Change.Demote::new);
        add(changes, body, "remove", Change.Remove::new);
        if (changes.isEmpty()) {
            throw ProblemException.invalid(
                    "Nothing to change: list at least one member in 'promote', 'demote' or 'remove'.");
        }
        Reconfiguration wanted = Reconfiguration.of(changes.toArray(Change[]::new));
        RequestFields fields = new RequestFields(body);
        if (body.has("ifRosterIndex")) {
            wanted = wanted.ifCurrentIs(fields.number("ifRosterIndex", 0, Long.MAX_VALUE));
        }
        return fields.flag("force") ? wanted.forced() : wanted;
    }

    private static void add(List<Change> changes, ObjectNode body, String name, Function<MemberId, Change> change) {
        JsonNode ids = body.get(name);
        if (ids == null) {
            return;
        }
        if (!ids.isArray()) {
            throw ProblemException.invalid("'" + name + "' must be an array of member ids.");
        }
        ids.forEach(id -> changes.add(change.apply(id(id.asText()))));
    }

    private void transfer(Exchange exchange) {
        CompletableFuture<Void> transferred = exchange.jsonBody("to").thenCompose(body -> {
            JsonNode to = body.get("to");
            return to == null ? member.transferLeadershipAsync() : member.transferLeadershipAsync(id(to.asText()));
        });
        exchange.then(transferred, done -> {
            ObjectNode answer = Json.object();
            answer.put(
                    "leader",
                    member.term().leader().map(leader -> leader.id().toString()).orElse(null));
            answer.put("term", member.term().number());
            exchange.respond(answer);
        });
    }

    static MemberId id(String text) {
        try {
            return MemberId.parse(text);
        } catch (IllegalArgumentException e) {
            throw ProblemException.invalid("'" + ClientText.brief(text)
                    + "' is not a member id. An id has 32 hexadecimal digits; GET /members lists them.");
        }
    }
}
