package com.example;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.service.Handlers;
import java.nio.file.Path;
import java.util.List;

/** Starts instance 1, 2 or 3 of the shop. Without an argument, it starts all three in this process. */
public final class Main {
    private static final List<String> INSTANCES = List.of("1", "2", "3");
    private static final List<String> PEERS = List.of("127.0.0.1:10241", "127.0.0.1:10242", "127.0.0.1:10243");
    private static final boolean USES_SQLITE = Boolean.getBoolean("sqlite");
    private static final Handlers<?, ?> HANDLERS = USES_SQLITE ? SqlShop.HANDLERS : TableShop.HANDLERS;

    private Main() {}

    public static void main(String[] args) {
        List<String> chosen = args.length == 0 ? INSTANCES : List.of(args);
        if (!INSTANCES.containsAll(chosen)) {
            System.err.println("Name an instance (1, 2 or 3), or none to start all three.");
            System.exit(2);
        }
        for (String instance : chosen) { // together, because a new cluster waits for all of its peers
            new Thread(() -> run(Integer.parseInt(instance))).start();
        }
    }

    private static void run(int instance) {
        String name = "Instance " + instance;
        System.out.println(
                name + " is starting in process " + ProcessHandle.current().pid());
        RaftOptions options =
                Raft.options().peers(PEERS).dataDir(Path.of("data", (USES_SQLITE ? "sqlite-" : "shop-") + instance));
        try (Member member = HANDLERS.onOutbox(Shop.EMAILS, (id, email) -> System.out.println(name + " sends " + email))
                        .register(options)
                        .run(PEERS.get(instance - 1));
                HttpServer server = HttpServer.start(member, ":" + (8080 + instance), Shop.SERVICE)) {
            System.out.println(name + " serves " + server.uri());
            member.closed().join();
        } catch (RuntimeException e) {
            System.err.println(name + " failed: " + e);
            System.exit(1);
        }
    }
}
