package dev.pando.cli.support;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Shortens the CLI's start. Each constant lists classes that are slow to initialize, and {@link #start} initializes
 * them on another thread while a command parses its arguments or waits for its peers.
 */
public enum Preloader {
    /** Starts before logging is configured, so its classes must not use a logger. */
    NETWORK("dev.pando.transport.codec.FrameCodec"),
    HTTP(
            "org.eclipse.jetty.http.MimeTypes",
            "org.eclipse.jetty.http.HttpParser",
            "org.eclipse.jetty.http.HttpGenerator",
            "org.eclipse.jetty.server.Server",
            "org.eclipse.jetty.util.resource.FileSystemPool",
            "dev.pando.http.json.Json");

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    final List<String> classNames;

    Preloader(String... classNames) {
        this.classNames = List.of(classNames);
    }

    /** Returns a future that completes when the classes are initialized, and never fails. */
    public CompletableFuture<Void> start() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("pando-preload").start(() -> initializeClasses(done));
        return done;
    }

    private void initializeClasses(CompletableFuture<Void> done) {
        try {
            for (String name : classNames) {
                Class.forName(name);
            }
        } catch (ClassNotFoundException | LinkageError e) {
            // The command reports this if it needs the class.
        } finally {
            done.complete(null);
        }
    }
}
