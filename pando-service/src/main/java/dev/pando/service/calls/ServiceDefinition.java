package dev.pando.service.calls;

import dev.pando.Codec;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.QueryType;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.declarations.Declarations;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.OutcomeJson;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.keys.KeyLimits;
import dev.pando.service.tools.RemoteService;

/** What members and callers derive from a service's declaration: its state machine type and its codecs. Immutable. */
public final class ServiceDefinition {
    private final Declarations declarations;
    private final KeyLimits keyLimits;
    private final MachineType<Command<?>, ServiceOutcome> type;
    private final QueryType<Query<?>, EncodedOutcome> queries;
    private final boolean hasWriteLock;

    public ServiceDefinition(Declarations declarations, KeyLimits keyLimits, int version) {
        Codec<ServiceOutcome> outcomes = OutcomeJson.codec(declarations);
        this.declarations = declarations;
        this.keyLimits = keyLimits;
        this.type = new MachineType<>(
                declarations.service(), new CommandCodec(this), outcomes, RemoteService.KIND, version);
        this.queries = new QueryType<>(new QueryCodec(this), EncodedOutcome.codec(outcomes));
        this.hasWriteLock = declarations.requests().stream().anyMatch(RequestType::isOfStore);
    }

    public String name() {
        return type.name();
    }

    public Machine<Command<?>, ServiceOutcome> machineOn(Member member) {
        try {
            return member.machine(type);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Member " + member.self() + " does not run this declaration of " + this
                            + ". Keep the Service in one"
                            + " constant, and start the member with the options that Handlers.register() returns.",
                    e);
        }
    }

    public QueryType<Query<?>, EncodedOutcome> queries() {
        return queries;
    }

    public MachineType<Command<?>, ServiceOutcome> type() {
        return type;
    }

    public Declarations declarations() {
        return declarations;
    }

    /** Returns whether this is the service of the JDBC driver, whose commands may have to wait for a transaction. */
    public boolean hasWriteLock() {
        return hasWriteLock;
    }

    public KeyLimits keyLimits() {
        return keyLimits;
    }

    @Override
    public String toString() {
        return "service " + name();
    }
}
