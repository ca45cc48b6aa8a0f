package dev.pando.libraries.app;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** An SLF4J provider whose loggers throw on demand, and a program that starts members and a host with it. */
public final class BrokenLogging implements SLF4JServiceProvider {
    private static volatile boolean isBroken;

    /** Takes a directory and two addresses. */
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        RaftOptions options = Service.options().joinTimeout(Duration.ofDays(1));
        try (Member seed = options.dataDir(directory.resolve("seed")).start(args[1])) {
            String address = args[2];
            startTwice("start", () -> options.dataDir(directory.resolve("a")).start(address));
            startTwice("resume", () -> options.dataDir(directory.resolve("a")).resume(address));
            startTwice(
                    "run",
                    () -> options.dataDir(directory.resolve("b")).peers(address).run(address));
            startTwice(
                    "join",
                    () -> options.dataDir(directory.resolve("c")).readReplica().join(address, args[1]));
            try (var host = options.dataDir(directory.resolve("d")).host(address, group -> Raft.options())) {
                host.start("group");
            }
            startTwice("host", () -> options.dataDir(directory.resolve("d")).host(address, group -> Raft.options()));
            isBroken = true;
            try (PandoClient client = PandoClient.connect(args[1])) {
                client.append(new byte[1]);
            }
            seed.log().append(new byte[1]);
        }
        System.out.println("a running member continues");
    }

    /** The second start needs the port and the directory that the first must release. */
    private static void startTwice(String name, Callable<AutoCloseable> start) throws Exception {
        isBroken = true;
        try {
            start.call().close();
            System.out.println(name + ": started");
        } catch (RuntimeException | Error e) {
            System.out.println(name + ": " + e.getMessage());
        }
        isBroken = false;
        start.call().close();
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    if (method.getReturnType() == boolean.class) {
                        return true;
                    }
                    if (isBroken) {
                        throw new AbstractMethodError("the provider");
                    }
                    return null;
                });
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {}
}
