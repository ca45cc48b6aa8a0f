package dev.pando.cli;

import dev.pando.Log;
import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.Term;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A member that only runs until it is closed. It supports the methods that the CLI calls on a member that it runs. */
final class FakeMember {
    private static final Peer SELF = new Peer(FakeCluster.MEMBER, "127.0.0.1:10240");
    private static final long SYNCS = 7;

    private FakeMember() {}

    static Member running() {
        Status status = new FakeCluster().status();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        return proxy(Member.class, method -> switch (method.getName()) {
            case "self" -> SELF;
            case "term" -> new Term(1, Optional.of(SELF));
            case "roster" -> new Roster(1, List.of(SELF), List.of(), List.of());
            case "log" -> log();
            case "status" -> status;
            case "clusterStatus" -> CompletableFuture.completedFuture(status);
            case "readiness" -> Readiness.READY;
            case "usage", "storeMetrics" -> Map.of();
            case "group", "options" -> Optional.empty();
            case "onEvent", "onTerm", "onRoster" -> (Member.Subscription) () -> {};
            case "closed" -> closed;
            case "leave", "leaveAsync", "close" -> {
                closed.complete(null);
                yield closed;
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private static Log log() {
        return proxy(Log.class, method -> switch (method.getName()) {
            case "syncs" -> SYNCS;
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private static <T> T proxy(Class<T> type, Function<Method, Object> results) {
        Class<?>[] types = {type};
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), types, (proxy, method, arguments) -> results.apply(method)));
    }
}
