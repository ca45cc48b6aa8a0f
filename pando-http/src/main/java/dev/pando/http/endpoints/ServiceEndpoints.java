package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Consistency;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestFields;
import dev.pando.http.request.Route;
import dev.pando.service.store.Browse;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.JsonCalls;
import dev.pando.service.tools.JsonService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The {@code /services} endpoints: the list, an administrator's view of the data, and each service's calls. */
final class ServiceEndpoints {
    static final List<String> QUERY_PARAMETERS = List.of("consistency", "waitMs", "changedFrom");

    private static final String WHOLE_VALUES = "wholeValues";

    private final ServerContext context;
    private final Map<String, Served> services = new LinkedHashMap<>();

    private record Served(JsonService service, JsonCalls calls) {}

    /** @throws IllegalArgumentException if the member has not registered one of the services */
    ServiceEndpoints(ServerContext context) {
        this.context = context;
        for (JsonService service : context.recipes().services()) {
            services.put(service.name(), new Served(service, service.on(context.member())));
        }
    }

    List<Route> routes() {
        String[] ofQuery = QUERY_PARAMETERS.toArray(String[]::new);
        List<Route> routes = new ArrayList<>(List.of(
                Route.guarded("GET", "/services", this::list),
                Route.guarded("GET", "/services/{name}/tables", this::listTables, "consistency"),
                Route.guarded("POST", "/services/{name}/rows", this::readRows, "consistency"),
                Route.guarded("POST", "/services/{name}/sql", this::runSql, "consistency"),
                Route.guarded("GET", "/services/{name}/agenda", this::listAgenda, "consistency", "after", "limit"),
                Route.guarded("POST", "/services/{name}/agenda/retry", this::retryAgenda),
                Route.guarded("POST", "/services/{name}/agenda/drop", this::dropFromAgenda),
                Route.guarded("POST", ServicePaths.ANY_COMMAND, this::rejectUnknown, ServiceCalls.TIMEOUT)
                        .numbered(),
                Route.guarded("POST", ServicePaths.ANY_QUERY, this::rejectUnknown, ofQuery)
                        .numbered()));
        for (Served served : services.values()) {
            routes.addAll(new ServiceCalls(context, served.service, served.calls).routes());
        }
        return routes;
    }

    private List<Served> visibleTo(Exchange exchange) {
        return services.values().stream()
                .filter(served -> exchange.rights().hasOnMachine(AccessRole.READ, served.service.name()))
                .toList();
    }

    private void list(Exchange exchange) {
        List<CompletableFuture<JsonNode>> overviews = visibleTo(exchange).stream()
                .map(served -> describe(served, exchange))
                .toList();
        exchange.then(CompletableFuture.allOf(overviews.toArray(CompletableFuture[]::new)), done -> {
            ObjectNode json = Json.object();
            ArrayNode list = json.putArray("services");
            overviews.forEach(overview -> list.add(overview.join()));
            exchange.respond(json);
        });
    }

    /** One halted service must not hide the others. */
    private CompletableFuture<JsonNode> describe(Served served, Exchange exchange) {
        boolean isAdmin = exchange.rights().hasOnMachine(AccessRole.ADMIN, served.service.name());
        return context.within(served.calls.run(BuiltIn.describe(), Consistency.LOCAL))
                .<JsonNode>thenApply(overview -> {
                    boolean hasData = !overview.path("data").asText().equals("none");
                    overview.path("requests")
                            .forEach(request -> ((ObjectNode) request)
                                    .put(
                                            "callable",
                                            isCallable(
                                                    served, request.path("name").asText(), exchange)));
                    return ((ObjectNode) overview).put("browsable", isAdmin && hasData);
                })
                .exceptionally(failure -> Json.object()
                        .put("name", served.service.name())
                        .set("problem", ProblemException.ofRead(failure).json()));
    }

    private static boolean isCallable(Served served, String name, Exchange exchange) {
        return served.service.requests().stream()
                .anyMatch(request -> request.name().equals(name)
                        && exchange.rights().hasOnMachine(request.role(), served.service.name()));
    }

    private void listTables(Exchange exchange) {
        browse(exchange, CompletableFuture.completedFuture(Json.object()), fields -> Browse.tables());
    }

    private void readRows(Exchange exchange) {
        browse(exchange, exchange.jsonBody("table", "prefix", "after", "before", "limit", WHOLE_VALUES), fields -> {
            String after = fields.body().hasNonNull("after") ? fields.text("after") : "";
            String before = fields.body().hasNonNull("before") ? fields.text("before") : "";
            return Browse.rows(fields.text("table"), prefixOf(fields), after, before, limitOf(fields));
        });
    }

    private void runSql(Exchange exchange) {
        browse(exchange, exchange.jsonBody("sql", "offset", "limit", WHOLE_VALUES), fields -> {
            long offset = fields.body().hasNonNull("offset") ? fields.number("offset", 0, Integer.MAX_VALUE) : 0;
            return Browse.sql(fields.text("sql"), offset, limitOf(fields));
        });
    }

    private static List<String> prefixOf(RequestFields fields) {
        JsonNode given = fields.body().path("prefix");
        if (!given.isArray() && fields.body().hasNonNull("prefix")) {
            throw ProblemException.invalid("'prefix' must be an array with the first parts of the keys.");
        }
        List<String> parts = new ArrayList<>();
        given.forEach(part -> parts.add(part.asText()));
        return parts;
    }

    private static int limitOf(RequestFields fields) {
        return fields.body().hasNonNull("limit")
                ? (int) fields.number("limit", 1, Browse.MAX_LIMIT)
                : Browse.DEFAULT_LIMIT;
    }

    private void browse(
            Exchange exchange, CompletableFuture<ObjectNode> body, Function<RequestFields, Browse> request) {
        CompletableFuture<JsonNode> page = body.thenApply(RequestFields::new).thenCompose(fields -> {
            Served served = named(exchange);
            BuiltIn query = BuiltIn.browse(request.apply(fields).withWholeValues(fields.flag(WHOLE_VALUES)));
            return context.read(exchange, served.calls.run(query, KeyRequests.consistency(exchange)));
        });
        exchange.then(
                ServiceProblems.ofBrowse(page), rows -> exchange.respond(200, Exchange.JSON, ExactJson.bytes(rows)));
    }

    private Served named(Exchange exchange) {
        Served served = services.get(exchange.parameter());
        if (served == null) {
            throw notServed(exchange, exchange.parameter());
        }
        return served;
    }

    private void listAgenda(Exchange exchange) {
        long limit = exchange.queryNumber("limit", 1, AgendaRequests.MAX_LIMIT).orElse((long) Browse.DEFAULT_LIMIT);
        BuiltIn query = AgendaRequests.list(exchange.query("after").orElse(""), (int) limit);
        CompletableFuture<JsonNode> page =
                context.read(exchange, named(exchange).calls.run(query, KeyRequests.consistency(exchange)));
        exchange.then(
                ServiceProblems.ofBrowse(page), items -> exchange.respond(200, Exchange.JSON, ExactJson.bytes(items)));
    }

    private void retryAgenda(Exchange exchange) {
        changeAgenda(exchange, exchange.jsonBody().thenApply(body -> AgendaRequests.retry()));
    }

    private void dropFromAgenda(Exchange exchange) {
        changeAgenda(
                exchange,
                exchange.jsonBody("key").thenApply(body -> AgendaRequests.drop(new RequestFields(body).text("key"))));
    }

    private void changeAgenda(Exchange exchange, CompletableFuture<BuiltIn> command) {
        JsonCalls calls = named(exchange).calls;
        CompletableFuture<Integer> result = command.thenCompose(parsed -> {
            // Unlike a command, the list explains why a service has no agenda.
            CompletableFuture<JsonNode> first = calls.run(AgendaRequests.list("", 1), Consistency.LOCAL);
            return context.within(first.thenCompose(page -> calls.submit(parsed)));
        });
        exchange.confirm(
                result.thenApply(count -> count > 0),
                () -> new ProblemException(Problem.NOT_FOUND, "The agenda has no item with that key."));
    }

    /** Lists only what the caller may read, so that the response reveals no other service. */
    private void rejectUnknown(Exchange exchange) {
        String name = exchange.parameter().replaceFirst("(?s)/[^/]*/[^/]*$", "");
        Served served = visibleTo(exchange).stream()
                .filter(each -> each.service.name().equals(name))
                .findAny()
                .orElseThrow(() -> notServed(exchange, name));
        List<String> paths = served.service.requests().stream()
                .map(request -> ServicePaths.of(served.service, request))
                .toList();
        ProblemException notFound = new ProblemException(
                Problem.NOT_FOUND,
                "Service '" + name + "' has no such command or query. It has: " + String.join(", ", paths) + ".");
        String commands = name + "/commands/";
        boolean mayBeRetry = exchange.parameter().startsWith(commands)
                && exchange.header(SessionEndpoints.HEADER).isPresent()
                && exchange.rights().hasOnMachine(AccessRole.WRITE, name);
        if (!mayBeRetry) {
            throw notFound;
        }
        String command = exchange.parameter().substring(commands.length());
        boolean isDeclared = served.service.requests().stream()
                .anyMatch(request -> request.name().equals(command));
        if (isDeclared) { // its own route checks its role
            throw notFound;
        }
        new ServiceCalls(context, served.service, served.calls).submitUndeclared(exchange, command, notFound);
    }

    private ProblemException notServed(Exchange exchange, String name) {
        List<String> names = visibleTo(exchange).stream()
                .map(served -> served.service.name())
                .toList();
        String others = names.isEmpty()
                ? "An application serves its services with HttpOptions.services."
                : "The services are: " + String.join(", ", names) + ".";
        return new ProblemException(
                Problem.NOT_FOUND, "The service '" + ClientText.brief(name) + "' is not served here. " + others);
    }
}
