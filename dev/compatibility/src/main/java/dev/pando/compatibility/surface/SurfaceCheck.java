package dev.pando.compatibility.surface;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Collects the surface of both builds in the same way, and reports what the current build has lost. */
public final class SurfaceCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Surface released = collect(release, release, sandbox);
        JsonKeys.addWrittenKeys(release.cliJar(), released);
        Surface present = collect(current, release, sandbox);
        JsonKeys.addPossibleKeys(current.cliJar(), present);
        Files.write(sandbox.path("released-surface.txt"), released.lines());
        return new Result(released.summary(), released.breaksIn(present));
    }

    private static Surface collect(Build build, Build release, Sandbox sandbox)
            throws IOException, InterruptedException {
        Surface surface = new Surface();
        JarMetadata.add(build, surface);
        Path directory = Files.createDirectory(sandbox.path(build.name()));
        Tour tour = new Tour(sandbox, build, directory, surface);
        tour.run();
        if (!release.isFirstRelease()) {
            tour.visitHosts();
        }
        return surface;
    }
}
