package dev.pando.runtime;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.RaftOptions;
import dev.pando.core.CoreOptions;
import dev.pando.core.HardState;
import dev.pando.core.RaftCore;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.storage.store.LogStore;
import dev.pando.transport.Packet;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The surroundings of one component of a replica on a host, with all loops on one {@link ManualLoop}. */
public final class FakeReplica {
    public static final MemberId SELF = new MemberId(1, 1);
    public static final MemberId ON_B = new MemberId(2, 2);
    public static final MemberId ON_C = new MemberId(3, 3);

    public final NodeContext node;
    public final NodeResources resources;
    public final List<Packet> sent = new ArrayList<>();

    public FakeReplica(ManualLoop loop, HostBudgets host, RaftOptions options, LogStore store) {
        ReplicaBudgets budgets = host.forReplica();
        NodeConfig config = new NodeConfig(toNodeOptions(options), CoreOptions.DEFAULT, ProtocolLevel.HIGHEST);
        RaftCore core = new RaftCore(CoreOptions.DEFAULT, 0, SELF, HardState.INITIAL, StoredLog.EMPTY, 1);
        MemberLogger log = new MemberLogger(0, true);
        Environment environment = fake(Environment.class, (proxy, method, args) -> switch (method.getName()) {
            case "loop" -> loop;
            case "isSilent" -> false;
            default -> null;
        });
        MemberLoops loops = new MemberLoops(environment, "replica", config.options());
        resources = new NodeResources(
                config,
                environment,
                loops,
                store,
                null,
                null,
                null,
                log,
                null,
                1,
                List.of(),
                new CompletableFuture<>());
        node = fake(NodeContext.class, (proxy, method, args) -> switch (method.getName()) {
            case "loop" -> loop;
            case "log" -> log;
            case "config" -> config;
            case "budgets" -> budgets;
            case "core" -> core;
            case "self" -> SELF;
            case "group" -> 0L;
            case "nextRequestId" -> 1L;
            case "isStopped" -> false;
            case "sendTo" -> sent.add((Packet) args[1]);
            case "configuration" ->
                Configuration.of(new Server(SELF, "a:1"), new Server(ON_B, "b:1"), new Server(ON_C, "c:1"));
            default -> throw new AssertionError(method);
        });
    }

    public static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
