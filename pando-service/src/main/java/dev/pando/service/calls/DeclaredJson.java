package dev.pando.service.calls;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.Queries;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.OutcomeJson;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.support.Futures;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.Inexact;
import dev.pando.service.tools.JsonCalls;
import dev.pando.service.tools.JsonService;
import dev.pando.service.tools.KeyLookup;
import dev.pando.service.tools.Reply;
import dev.pando.service.values.DateTimeSeconds;
import dev.pando.service.values.DecodedSize;
import dev.pando.service.values.JsonSchemas;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Describes and calls a service through JSON, with the types that it declares. Immutable. */
public record DeclaredJson(ServiceDefinition service) implements JsonService {
    @Override
    public String name() {
        return service.name();
    }

    @Override
    public List<Request> requests() {
        return service.declarations().requests().stream()
                .map(type -> new Request(type.name(), type.kind(), roleOf(type), type.hasResult()))
                .toList();
    }

    private static AccessRole roleOf(RequestType type) {
        return type.kind() == Kind.QUERY ? AccessRole.READ : Objects.requireNonNullElse(type.role(), AccessRole.WRITE);
    }

    @Override
    public boolean hasWriteLock() {
        return service.hasWriteLock();
    }

    @Override
    public DecodedSize decodedSizeOf(String request) {
        return service.declarations().named(request) instanceof RequestType type
                ? type.body().decodedSize()
                : DecodedSize.OF_TREE;
    }

    @Override
    public RequestSchemas schemasOf(Request request, JsonSchemas schemas) {
        RequestType type = service.declarations().typedRequest(request.name());
        return new RequestSchemas(type.body().schema(schemas), schemas.of(type.result()));
    }

    @Override
    public Map<String, ObjectNode> errorSchemas(JsonSchemas schemas) {
        Map<String, ObjectNode> byName = new LinkedHashMap<>();
        service.declarations().errors().forEach(error -> byName.put(error.name(), error.schema(schemas)));
        return byName;
    }

    @Override
    public Map<String, DateTimeSeconds> timesByName() {
        Map<String, DateTimeSeconds> byName = new HashMap<>();
        service.declarations()
                .requests()
                .forEach(request -> byName.put(request.name(), request.result().times()));
        service.declarations().errors().forEach(error -> byName.put(error.name(), error.times()));
        return byName;
    }

    @Override
    public JsonCalls on(Member member) {
        Machine<Command<?>, ServiceOutcome> machine = service.machineOn(member);
        return new Calls(service, member, machine, machine.queries(service.queries()));
    }

    private record Calls(
            ServiceDefinition service,
            Member member,
            Machine<Command<?>, ServiceOutcome> machine,
            Queries<Query<?>, EncodedOutcome> queries)
            implements JsonCalls {
        @Override
        public CompletableFuture<Reply> submit(
                String command, byte[] json, @Nullable String key, @Nullable String principal) {
            return Futures.convert(
                    () -> start(command, json, key, principal), outcome -> Reply.of(command, encode(command, outcome)));
        }

        private CompletableFuture<ServiceOutcome> start(
                String name, byte[] json, @Nullable String key, @Nullable String principal) {
            KeyedRetries retries = new KeyedRetries(service, queries);
            Command<?> command;
            try {
                command = commandOf(name, json, key);
            } catch (IllegalArgumentException rejection) {
                KeyLookup lookup = KeyLookup.ofJson(name, json, key);
                if (lookup == null) {
                    return CompletableFuture.failedFuture(rejection);
                }
                return retries.find(principal == null ? lookup : lookup.boundTo(principal), rejection);
            }
            if (principal != null && command instanceof CommandCodec.Keyed keyed) {
                command = new CommandCodec.Keyed(keyed.key().boundTo(principal), keyed.command());
            }
            return retries.recover(command, new LockWaits(service, machine, queries).submitInAnyOrder(command));
        }

        private Command<?> commandOf(String name, byte[] json, @Nullable String key) {
            RequestType type = service.declarations().request(name, Command.class);
            return RequestKeying.typedCommand(
                    service, type, json, key, member.committedProtocolLevel() < FeatureLevel.EXACT_TREES);
        }

        /** Later commands may have changed a result on the heap since it was frozen. */
        private byte[] encode(String command, ServiceOutcome outcome) {
            if (outcome instanceof ServiceOutcome.Result result && result.frozen != null) {
                Inexact.check(result.warning);
                return OutcomeJson.ofEncodedResult(command, result.frozen);
            }
            return service.type().results().encode(outcome);
        }

        @Override
        public CompletableFuture<Reply> read(String query, byte[] json, Consistency consistency) {
            return Futures.convert(
                    () -> queries.readAsync(queryOf(query, json), consistency),
                    outcome -> Reply.of(query, outcome.json()));
        }

        @Override
        public CompletableFuture<Optional<Reply>> awaitChange(
                String query, byte[] json, long checksum, Duration timeout) {
            return Futures.convert(
                    () -> queries.awaitAsync(new QueryCodec.Changed(checksum, queryOf(query, json)), timeout),
                    changed -> changed.map(outcome -> Reply.of(query, outcome.json())));
        }

        private Query<?> queryOf(String name, byte[] json) {
            return (Query<?>)
                    service.declarations().request(name, Query.class).decodeTyped(json, /* isRounded= */ false);
        }

        @Override
        public CompletableFuture<Integer> submit(BuiltIn command) {
            LockWaits waits = new LockWaits(service, machine, queries);
            return Futures.convert(
                    () -> waits.submitInAnyOrder(new CommandCodec.OfTool(command)),
                    outcome -> AgendaRequests.resultIn(encode(AgendaRequests.OUTCOME, outcome)));
        }

        @Override
        public CompletableFuture<JsonNode> run(BuiltIn query, Consistency consistency) {
            return Futures.convert(
                    () -> queries.readAsync(new QueryCodec.OfTool(query), consistency),
                    outcome -> BuiltIn.decodeResult(outcome.json()));
        }
    }
}
