package dev.pando.compatibility.surface;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Collects the surface of both builds in the same way, and reports what the current build has lost. The first run
 * collects the current build's surface for all runs, which may be concurrent.
 */
public final class SurfaceCheck implements Check {
    private final AtomicBoolean isFirstRun = new AtomicBoolean(true);
    private final CompletableFuture<Surface> present = new CompletableFuture<>();

    @Override
    public boolean isQuick() {
        return true;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox)
            throws IOException, InterruptedException, ExecutionException {
        boolean isFirst = isFirstRun.getAndSet(false);
        if (isFirst) {
            collectPresent(current, sandbox);
        }
        Surface released = collect(release, sandbox);
        JsonKeys.addWrittenKeys(release.cliJar(), released);
        Files.write(sandbox.path("released-surface.txt"), released.lines());
        return new Result(released.summary(), released.breaksIn(present.get()));
    }

    private void collectPresent(Build current, Sandbox sandbox) throws IOException, InterruptedException {
        try {
            Surface surface = collect(current, sandbox);
            JsonKeys.addPossibleKeys(current.cliJar(), surface);
            present.complete(surface);
        } catch (IOException | InterruptedException | RuntimeException e) {
            present.completeExceptionally(e);
            throw e;
        }
    }

    private static Surface collect(Build build, Sandbox sandbox) throws IOException, InterruptedException {
        Surface surface = new Surface();
        JarMetadata.add(build, surface);
        new Tour(sandbox, build, Files.createDirectory(sandbox.path(build.name())), surface).run();
        return surface;
    }
}
