package dev.pando.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.BudgetShare;
import dev.pando.storage.store.LogStore;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TailServerTest {
    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("unchecked") // the fake casts an argument of LeaderRequests.handle
    void theConnectionIsClosedIfTheEndOfATailCannotBeSent(boolean isQueueFull) {
        ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        List<Object> events = new ArrayList<>();
        EntryDispatcher dispatcher = new EntryDispatcher(
                fake(EventLoop.class, (proxy, method, args) -> tasks.add((Runnable) args[0])),
                fake(LogStore.class, (proxy, method, args) -> 0L),
                BudgetShare.UNLIMITED,
                (failure, retry) -> events.add(failure),
                events::add);
        TailServer server = new TailServer(
                fake(NodeContext.class, (proxy, method, args) -> 0L),
                fake(LeaderRequests.class, (proxy, method, args) -> {
                    ((Consumer<Packet>) args[1]).accept(new Packet.ReadIndexReply(0, 0));
                    return true;
                }),
                dispatcher);
        Connection connection = fake(Connection.class, (proxy, method, args) -> {
            events.add(method.getName().equals("send") ? args[1] : method.getName());
            return !isQueueFull;
        });

        server.begin(connection, ClientShare.UNLIMITED, new Packet.Tail(5, 1, false, 1024));
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }

        Packet end = new Packet.TailEnd(5, 0);
        assertThat(events).isEqualTo(isQueueFull ? List.of(end, "close") : List.of(end));
    }
}
