package dev.pando.applications;

import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Result.Totals;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The ledger on one store. Its state machine leaves commands to {@link Rules}. It serves an {@link Audit} both as a
 * plain query and as a concurrent query, and it calls {@link Work#onSnapshot} while it writes a snapshot.
 *
 * @param registration adds the state machine to a member's options
 */
record Application(Types types, BiFunction<RaftOptions, Rules, RaftOptions> registration) {

    static Application onHeap(Types types, Function<Rules, StateMachine<Request, Result>> factory) {
        return new Application(
                types, (options, rules) -> options.machine(types.ledger(rules.release()), () -> factory.apply(rules)));
    }

    static Application inDirectory(
            Types types, BiFunction<MachineContext, Rules, StateMachine<Request, Result>> factory) {
        return new Application(
                types,
                (options, rules) -> options.machineInDirectory(
                        types.ledger(rules.release()), context -> factory.apply(context, rules)));
    }

    RaftOptions register(RaftOptions options, Rules rules) {
        return registration.apply(options, rules);
    }

    MachineType<Request, Result> type(Release release) {
        return types.ledger(release);
    }

    QueryType<Audit, Totals> audits() {
        return types.audits();
    }
}
