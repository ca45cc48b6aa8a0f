package dev.pando.lab.process;

import dev.pando.cli.Main;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line that starts this CLI in another process.
 *
 * @param prefix the part that precedes the CLI's own arguments
 */
public record ProgramCommand(List<String> prefix) {

    /** System property that overrides the members' JVM flags (space-separated), to measure other settings. */
    private static final String JVM_FLAGS_PROPERTY = "pando.member.jvm";

    /** Disables the C2 compiler: a demo lasts only seconds, and C2 compilation makes it about 50% slower. */
    private static final String JVM_FLAGS = "-Xmx1g -XX:TieredStopAtLevel=1";

    /** Matches JVM flags that choose a garbage collector, or name a file of flags that may do so. */
    private static final Pattern COLLECTOR = Pattern.compile("\\+Use\\w+GC\\b|AggressiveHeap|VMOptionsFile|@");

    public ProgramCommand {
        prefix = List.copyOf(prefix);
    }

    /** Uses this JVM and class path with the members' JVM flags. */
    public static ProgramCommand ofThisProcess() {
        String flags = System.getProperty(JVM_FLAGS_PROPERTY, defaultFlags(System.getenv()));
        return with(Stream.of(flags.split(" ")).filter(flag -> !flag.isEmpty()));
    }

    /** A member inherits these environment variables, and its JVM would reject a second garbage collector. */
    static String defaultFlags(Map<String, String> variables) {
        boolean hasCollector = Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .map(name -> variables.getOrDefault(name, ""))
                .anyMatch(COLLECTOR.asPredicate());
        return hasCollector ? JVM_FLAGS : JVM_FLAGS + " -XX:+UseSerialGC";
    }

    /** Uses this JVM and class path with the given flags. */
    public static ProgramCommand withFlags(String... flags) {
        return with(Stream.of(flags));
    }

    /** Uses this JVM and class path with this process's flags and system properties. */
    public static ProgramCommand again() {
        return with(ManagementFactory.getRuntimeMXBean().getInputArguments().stream());
    }

    private static ProgramCommand with(Stream<String> flags) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        flags.forEach(command::add);
        command.addAll(List.of("-cp", absolute(System.getProperty("java.class.path")), Main.class.getName()));
        return new ProgramCommand(command);
    }

    /** Returns the full command line for these arguments. */
    public List<String> with(List<String> arguments) {
        return Stream.concat(prefix.stream(), arguments.stream()).toList();
    }

    private static String absolute(String classPath) {
        return Stream.of(classPath.split(java.io.File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(java.io.File.pathSeparator));
    }
}
