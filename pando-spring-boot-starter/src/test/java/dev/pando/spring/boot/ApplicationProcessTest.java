package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.recipes.ReplicatedCounter;
import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Runs an application in its own JVM, to test signals, linking, Spring's ahead-of-time (AOT) processing, and
 * training runs. A training run creates the beans and exits, so that a build can record the loaded classes.
 */
@Tag("slow")
@Tag("real-clock")
final class ApplicationProcessTest {
    private static final String MAIN = RecipesApplication.class.getName();

    @TempDir
    Path dir;

    private final List<Process> processes = new CopyOnWriteArrayList<>();

    /** Reserves the port that the application advertises. No peer connects to it. */
    private final Socket advertised = new Socket();

    @BeforeEach
    void configure() throws IOException {
        Files.writeString(dir.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%m%n</pattern></encoder>
                  </appender>
                  <root level="warn"><appender-ref ref="out"/></root>
                </configuration>
                """);
        Files.writeString(dir.resolve("application.properties"), """
                pando.data-dir=data
                pando.counters=visits,visits-2
                pando.maps=settings
                pando.locks=locks
                pando.elections=elections
                pando.queues=mail/out
                spring.main.banner-mode=off
                logging.config=file:logback.xml
                """);
    }

    @AfterEach
    void stop() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        advertised.close();
    }

    private Process java(String... arguments) throws IOException {
        return javaOn("generated" + File.pathSeparator + ChildJvm.CLASS_PATH, arguments);
    }

    private Process javaOn(String classPath, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                ChildJvm.JAVA, "-XX:TieredStopAtLevel=1", "-XX:+NeverActAsServerClassMachine", "-cp", classPath));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile())
                .start();
        processes.add(process);
        return process;
    }

    /** Waits for a process to exit with the given code, and returns its output. */
    private String outputOf(Process process, int exitCode) throws Exception {
        boolean hasExited = process.waitFor(90, TimeUnit.SECONDS);
        String output = Files.readString(dir.resolve("output"));
        assertThat(hasExited).as("exited: %s", output).isTrue();
        assertThat(process.exitValue()).as("%s", output).isEqualTo(exitCode);
        return output;
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    /** Starts an application whose only peer never responds. */
    private Process startWith(ServerSocket peer, String... arguments) throws IOException {
        advertised.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        String own = "127.0.0.1:" + advertised.getLocalPort();
        Files.writeString(
                dir.resolve("application.properties"),
                "pando.listen=127.0.0.1:0\npando.advertise=" + own + "\npando.peers=" + own + ",127.0.0.1:"
                        + peer.getLocalPort(),
                StandardOpenOption.APPEND);
        return java(arguments);
    }

    @Test
    void sigtermEndsAnApplicationThatWaitsForItsPeers() throws Exception {
        try (ServerSocket peer = listen()) {
            Process process = startWith(peer, MAIN);
            peer.accept().close(); // the member has begun to wait for its peer
            process.destroy();

            int exitCodeOfSigterm = 143;
            assertThat(outputOf(process, exitCodeOfSigterm)).contains("interrupted while the member was starting");
        }
    }

    @Test
    void trainingRunExitsWithoutPeersOrData() throws Exception {
        try (ServerSocket peer = listen()) {
            Process training = startWith(peer, "-Dspring.context.exit=onRefresh", MAIN);

            assertThat(outputOf(training, 0)).contains("visits=1 sum=101");
        }
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @AutoConfigureWithoutDataSource
    static class WithoutServices {
        public static void main(String[] args) {
            try (ConfigurableApplicationContext context = SpringApplication.run(WithoutServices.class, args)) {
                long visitCount =
                        context.getBean("visits", ReplicatedCounter.class).incrementAndGet();
                boolean hasServices = ClassUtils.isPresent("dev.pando.service.Handlers", null);
                System.out.println("visits=" + visitCount + " services=" + hasServices);
            }
        }
    }

    @Test
    void applicationRunsWithoutTheServiceAndHttpModules() throws Exception {
        String classPath = Stream.of(ChildJvm.CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> !entry.contains(File.separator + "pando-service" + File.separator))
                .filter(entry -> !entry.contains(File.separator + "pando-http" + File.separator))
                .collect(Collectors.joining(File.pathSeparator));

        Process application =
                javaOn(classPath, WithoutServices.class.getName(), "--pando.found=true", "--pando.listen=:0");

        assertThat(outputOf(application, 0)).contains("visits=1 services=false");
    }

    @Test
    void aotProcessedApplicationHasItsRecipesAndAdapters() throws Exception {
        Files.writeString(dir.resolve("application.properties"), "pando.http.listen=:0\n", StandardOpenOption.APPEND);
        generateAotSources();
        assertThat(dir.resolve("data")).doesNotExist();

        compileAotSources();
        Process application = java("-Dspring.aot.enabled=true", MAIN, "--pando.found=true", "--pando.listen=:0");

        assertThat(outputOf(application, 0)).contains("visits=1 sum=101", "aot=true locked=true");

        // Only the URL at run time decides whether a member starts. This application uses a recipe, and never connects.
        Process client = java("-Dspring.aot.enabled=true", MAIN, "--spring.datasource.url=jdbc:pando://localhost");
        assertThat(outputOf(client, 1)).contains(AbsentMember.REASON);
    }

    /** Writes source files to "sources", and resources and classes to "generated". */
    private void generateAotSources() throws Exception {
        Process processor = java(
                "org.springframework.boot.SpringApplicationAotProcessor",
                MAIN,
                "sources",
                "generated",
                "generated",
                "group",
                "artifact");
        outputOf(processor, 0);
    }

    private void compileAotSources() throws IOException {
        String generated = dir.resolve("generated").toString();
        List<String> javac = new ArrayList<>(
                List.of("-proc:none", "-d", generated, "-cp", generated + File.pathSeparator + ChildJvm.CLASS_PATH));
        try (Stream<Path> files = Files.walk(dir.resolve("sources"))) {
            files.filter(Files::isRegularFile).forEach(file -> javac.add(file.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac.toArray(String[]::new)))
                .isZero();
    }
}
