package dev.pando.sqlite.simulation;

import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.PandoClient;
import dev.pando.QueryType;
import dev.pando.client.ThreadlessClient;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Adapts the simulator's client to the few methods that a service's asynchronous calls use. */
final class SimulatedClients {
    private SimulatedClients() {}

    static PandoClient adapt(ThreadlessClient client) {
        return proxy(PandoClient.class, Map.of("machine", type -> machine(client, (MachineType<?, ?>) type)));
    }

    @SuppressWarnings("unchecked") // a handle receives only commands of its type
    private static <C> Object machine(ThreadlessClient client, MachineType<C, ?> type) {
        return proxy(
                Machine.class,
                Map.of(
                        "submitAsync", command -> client.submit(type, (C) command),
                        "queries", queryType -> client.queries(type, (QueryType<?, ?>) queryType)));
    }

    private static <T> T proxy(Class<T> type, Map<String, UnaryOperator<Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> methods.get(method.getName()).apply(arguments[0])));
    }
}
