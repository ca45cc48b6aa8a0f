package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application in a JVM of its own, to see how it finds the provider and what it loads. */
final class ProviderTest extends StoreFixture {
    private static final String APPLICATION = """
            package app;

            import dev.pando.ArchiveStore;
            import java.net.URI;
            import java.util.ServiceLoader;

            public class Main {
                public static void main(String[] arguments) throws Exception {
                    ArchiveStore.Provider s3 = ServiceLoader.load(ArchiveStore.Provider.class).stream()
                            .map(ServiceLoader.Provider::get)
                            .filter(provider -> provider.scheme().equals("s3"))
                            .findFirst()
                            .orElseThrow();
                    System.out.println("Found the provider.");
                    try (ArchiveStore store = s3.open(URI.create(arguments[0]))) {
                        store.put("a/1", out -> out.write(1));
                        System.out.println(store.list(""));
                    }
                }
            }
            """;
    private static final String MODULE = "module app { requires dev.pando; uses dev.pando.ArchiveStore.Provider; }";
    private static final String LISTING = "[Item[name=a/1, bytes=1]]";

    @TempDir
    Path directory;

    @Test
    void classPathHasTheProviderAndLoadsTheSdkOnlyForAStore() throws Exception {
        Path source = Files.writeString(directory.resolve("Main.java"), APPLICATION);
        Path classes = compile("-cp", ChildJvm.CLASS_PATH, source.toString());

        String output = run("-verbose:class", "-cp", classes + File.pathSeparator + ChildJvm.CLASS_PATH, "app.Main");

        assertThat(output).contains(LISTING, "software.amazon");
        assertThat(output.substring(0, output.indexOf("Found the provider.")).lines())
                .noneMatch(line -> line.contains("software.amazon"));
    }

    @Test
    void modulePathHasTheProvider() throws Exception {
        Pattern testOnly =
                Pattern.compile("test-classes|test-support|junit|assertj|byte-?buddy|opentest4j|apiguardian");
        String modules = Stream.of(ChildJvm.CLASS_PATH.split(File.pathSeparator))
                .filter(testOnly.asPredicate().negate())
                .collect(Collectors.joining(File.pathSeparator));
        Path source = Files.writeString(directory.resolve("Main.java"), APPLICATION);
        Path declaration = Files.writeString(directory.resolve("module-info.java"), MODULE);
        Path classes = compile("-p", modules, source.toString(), declaration.toString());

        assertThat(run("-p", classes + File.pathSeparator + modules, "-m", "app/app.Main"))
                .contains(LISTING);
    }

    private Path compile(String... arguments) {
        Path classes = directory.resolve("classes");
        String[] all = Stream.concat(Stream.of("-d", classes.toString()), Stream.of(arguments))
                .toArray(String[]::new);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, all))
                .isZero();
        return classes;
    }

    private String run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(ChildJvm.JAVA, "-XX:TieredStopAtLevel=1"));
        command.add("-Daws.configFile=" + directory.resolve("absent"));
        command.addAll(List.of(arguments));
        command.add("s3://" + BUCKET + "/" + prefix);
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        builder.environment().putAll(server.environment());
        Process process = builder.start();
        try {
            assertThat(process.waitFor(RealClock.TIMEOUT))
                    .as("the application has ended")
                    .isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
