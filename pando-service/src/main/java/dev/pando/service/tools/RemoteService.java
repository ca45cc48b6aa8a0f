package dev.pando.service.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Queries;
import dev.pando.QueryType;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.store.Browse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Calls a service from a process that lacks its classes. The members check and encode the JSON. Thread-safe. */
public final class RemoteService {
    /** The kind of state machine that callers state, and that a service has unless it is transactional. */
    public static final String KIND = "service";

    private final Machine<byte[], byte[]> commands;
    private final Queries<byte[], byte[]> queries;

    public RemoteService(PandoClient client, String name) {
        this.commands = client.machine(new MachineType<>(name, Codec.bytes(), Codec.bytes(), KIND));
        this.queries = commands.queries(new QueryType<>(Codec.bytes(), Codec.bytes()));
    }

    /** Returns whether a state machine of a kind is a service. */
    public static boolean isService(String kind) {
        return kind.equals(KIND) || kind.equals(Evaluator.KIND);
    }

    public Overview describe() {
        return ExactJson.convert(run(BuiltIn.describe(), Consistency.LOCAL), Overview.class);
    }

    public Overview describe(Duration timeout) {
        byte[] outcome = queries.read(Frame.encode(BuiltIn.describe()), Consistency.LOCAL, timeout);
        return ExactJson.convert(BuiltIn.decodeResult(outcome), Overview.class);
    }

    /** @throws IllegalArgumentException if the service has no such request, or the JSON or the key does not fit it */
    public BuiltIn.Prepared prepare(BuiltIn.Unprepared request) {
        return ExactJson.convert(run(BuiltIn.prepare(request), Consistency.LOCAL), BuiltIn.Prepared.class);
    }

    /** @param consistency applies if the request is a query */
    public Reply call(String name, BuiltIn.Prepared request, Consistency consistency) {
        boolean isCommand = request.kind() == JsonService.Kind.COMMAND;
        byte[] outcome = isCommand ? submit(request.frame()) : queries.read(request.frame(), consistency);
        return Reply.of(name, outcome);
    }

    /** Submits one of the commands of {@link AgendaRequests}, and returns its result. */
    public int submit(BuiltIn command) {
        return AgendaRequests.resultIn(submit(Frame.encode(command)));
    }

    private byte[] submit(byte[] frame) {
        try {
            return LockedOut.untilRun(
                    /* timeout= */ null,
                    left -> left == null ? commands.submit(frame) : commands.submit(frame, left),
                    LockedOut::waitIn,
                    wait -> queries.await(Frame.encode(BuiltIn.awaitTurn()), wait));
        } catch (NotDoneException rejection) {
            return firstOutcome(KeyLookup.isNeededAfter(rejection) ? KeyLookup.ofFrame(frame) : null, rejection);
        }
    }

    /** Returns the first reply to a keyed command that {@link #prepare} has rejected, or else throws. */
    public Reply firstReply(BuiltIn.Unprepared request, IllegalArgumentException rejection) {
        KeyLookup lookup = KeyLookup.ofJson(request.request(), request.json().getBytes(UTF_8), request.key());
        return Reply.of(request.request(), firstOutcome(lookup, rejection));
    }

    private byte[] firstOutcome(@Nullable KeyLookup lookup, RuntimeException rejection) {
        if (lookup == null) {
            throw rejection;
        }
        return lookup.firstOutcome(rejection, () -> queries.read(Frame.encode(lookup.toQuery())));
    }

    /** @throws IllegalArgumentException if the request does not fit the service's data */
    public JsonNode browse(Browse request, Consistency consistency) {
        return run(BuiltIn.browse(request), consistency);
    }

    /** @throws IllegalArgumentException if the member has found a mistake in the query */
    public JsonNode run(BuiltIn query, Consistency consistency) {
        return BuiltIn.decodeResult(queries.read(Frame.encode(query), consistency));
    }
}
