package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Main;
import dev.pando.cli.support.CliContext;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorial as a reader does: copies its code, makes its edits, and runs its test and servers. */
@Tag("slow")
@Tag("real-clock")
final class TutorialTest {
    private static final String CARDS = block("java", "class Cards");
    private static final String SERVER = block("java", "class Server");

    @TempDir
    Path project;

    @Test
    void clusterTestPassesTwice() throws Exception {
        for (int run = 0; run < 2; run++) {
            runTest("ClusterTest", "repeatedPaymentIsChargedOnce");
        }
    }

    @Test
    void threeServersPrintTheBalanceAndTwoCanRestart() throws Exception {
        compile("Server", SERVER);

        runThreeServersAndThenTwo();
    }

    @Test
    void serversRunWithTheCertificatesFromTheCli() throws Exception {
        CliContext context = CliContext.ofThisProcess().withVariables(Map.of());
        String directory = project.resolve("pando-tls").toString();
        int exitCode = Main.commandLine(context).execute("certs", "localhost", "--out", directory);
        assertThat(exitCode).isZero();
        String withTls = SERVER.replace(".run()", block("text", ".tls(") + ".run()");
        assertThat(withTls).isNotEqualTo(SERVER);
        compile("Server", withTls);

        runThreeServersAndThenTwo();
    }

    private void runThreeServersAndThenTwo() throws Exception {
        int first = Scene.freePort();
        int second = Scene.freePort(first);
        int third = Scene.freePort(first, second);
        String peers = "localhost:" + first + ",localhost:" + second + ",localhost:" + third;

        runServers(peers, first, second, third);
        runServers(peers, second, third);
    }

    private void runServers(String peers, int... ports) throws Exception {
        String expected = block("text", "ann has").strip();
        List<Process> servers = new ArrayList<>();
        try {
            for (int port : ports) {
                servers.add(startServer(peers, port));
            }
            for (Process server : servers) {
                assertThat(Programs.nextLine(server)).isEqualTo(expected);
            }
        } finally {
            servers.forEach(Process::destroyForcibly);
            for (Process server : servers) {
                server.waitFor();
            }
        }
    }

    private Process startServer(String peers, int port) throws IOException {
        return Programs.builder(
                        project, "Server", peers, "localhost:" + port, "data/" + port, "pando-tls/member-localhost")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private void runTest(String className, String method) throws Exception {
        compile(className, block("java", "class " + className));
        URL[] classPath = {project.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classPath, TutorialTest.class.getClassLoader())) {
            Class<?> test = loader.loadClass(className);
            test.getMethod(method).invoke(test.getConstructor().newInstance());
        }
    }

    /** Compiles one of the tutorial's classes with the service. */
    private void compile(String className, String source) throws IOException {
        Path service = Files.writeString(project.resolve("Cards.java"), CARDS);
        Path caller = Files.writeString(project.resolve(className + ".java"), source);
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", service.toString(), caller.toString());
        assertThat(exitCode).as("exit code of compiling %s", className).isZero();
    }

    /** Returns the tutorial's first block in the language that contains the text. */
    private static String block(String language, String containing) {
        return Documentation.PAGES.stream()
                .filter(page -> page.name().equals("docs/guide/tutorial.md"))
                .flatMap(page -> page.snippets().stream())
                .filter(snippet -> snippet.language().equals(language))
                .map(Snippet::text)
                .filter(text -> text.contains(containing))
                .findFirst()
                .orElseThrow();
    }
}
