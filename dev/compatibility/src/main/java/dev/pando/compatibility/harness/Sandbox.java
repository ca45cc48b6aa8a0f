package dev.pando.compatibility.harness;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A check's working directory and child processes. Closing the sandbox, or ending the JVM, kills the processes. */
public final class Sandbox implements AutoCloseable {
    private final Path directory;
    private final List<Child> children = new CopyOnWriteArrayList<>();
    private final Map<Build, Cli> clis = new HashMap<>();
    private final Thread shutdownHook = new Thread(() -> children.forEach(Child::kill));

    public Sandbox(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory.toAbsolutePath());
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    public Path path(String name) {
        return directory.resolve(name);
    }

    /** Returns the runner of a build's short commands, which the first call starts. */
    public Cli cli(Build build) throws IOException {
        Cli cli = clis.get(build);
        if (cli == null) {
            cli = Cli.start(this, build);
            clis.put(build, cli);
        }
        return cli;
    }

    /** Starts a build's CLI in a process of its own. */
    public Child pando(Build build, List<String> arguments) throws IOException {
        return java(build, arguments.get(0), List.of("-jar", build.cliJar().toString()), arguments);
    }

    /** Starts one of the gate's programs with a build's library on its class path. */
    public Child program(Build build, Class<?> main, List<String> arguments) throws IOException {
        return program(build, List.of(), main, arguments);
    }

    /** Starts one of the gate's programs; classes in {@code overrides} replace those of the build. */
    public Child program(Build build, List<Path> overrides, Class<?> main, List<String> arguments) throws IOException {
        List<String> classPath = new ArrayList<>();
        overrides.forEach(override -> classPath.add(override.toString()));
        classPath.add(build.cliJar().toString());
        classPath.add(location(main).toString());
        build.serviceAndStoreJars().forEach(jar -> classPath.add(jar.toString()));
        List<String> launch = List.of("-cp", String.join(File.pathSeparator, classPath), main.getName());
        return java(build, main.getSimpleName(), launch, arguments);
    }

    private Child java(Build build, String name, List<String> launch, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+NeverActAsServerClassMachine", // these two shorten the start, which is most of a child's life
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData", // a killed JVM would leave this file behind
                "-Djava.io.tmpdir=" + directory));
        command.addAll(launch);
        command.addAll(arguments);
        Path log = path(String.format(Locale.ROOT, "%02d-%s-%s.log", children.size(), build.name(), name));
        Child child = new Child("`" + name + "` of build " + build.name(), command, log);
        children.add(child);
        return child;
    }

    private static Path location(Class<?> type) throws IOException {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IOException("Cannot locate the class " + type.getName(), e);
        }
    }

    /** Writes a thread dump of each living child process. */
    public void dumpThreads() throws IOException, InterruptedException {
        for (Child child : children) {
            child.dumpThreads();
        }
    }

    @Override
    public void close() {
        children.forEach(Child::kill);
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
