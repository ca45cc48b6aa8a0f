package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Guards the start-up time of client commands, which is mostly class loading. */
@Tag("real-clock")
final class ClientStartTest {
    private static final String SERVER_CLASSES = String.join(
            "|",
            "dev\\.pando\\.(runtime|http|micrometer|storage\\.[a-z]+|cli\\.(member|groups|certs))\\..*",
            "dev\\.pando\\.host\\.(runtime|agent|fleet)\\..*",
            ".*\\.(RaftCore|RaftOptions|MapMachine|CommandProvider)",
            "(org\\.eclipse|org\\.bouncycastle|io\\.micrometer)\\..*");

    /** Records that are values of the peer report, which a client reads too. */
    private static final String REPORTED_RUNS = ".*\\.Runs\\$(Accounted|Seen)";

    private static final String SAMPLE_COMMANDS = ".*\\.(Get|Put|Status)Command";
    private static final String JACKSON_AND_LOGBACK = ".*\\.(ObjectMapper|LoggerContext)";

    @Test
    @Tag("slow")
    void getWithAMembersSettingsLoadsNoServerClassOrOtherCommand(@TempDir Path dir) throws Exception {
        try (MemberInProcess member = MemberInProcess.run("start", dir.resolve("data"), "--map", "m")) {
            Path config = Files.writeString(dir.resolve("conf"), "map = m\nhttp = :0\npeers = " + member.address());
            ProcessBuilder builder = new ProcessBuilder(
                    ChildJvm.JAVA,
                    "-XX:TieredStopAtLevel=1",
                    "-Xlog:class+load::none",
                    Main.class.getName(),
                    "--log-level=warn",
                    "get",
                    "key");
            Map<String, String> variables = builder.environment();
            variables.put("CLASSPATH", ChildJvm.CLASS_PATH);
            variables.put("PANDO_CONFIG", config.toString());
            variables.put("PANDO_SERVICE_PORT", "1"); // Kubernetes sets such variables, which are no settings

            Process get = builder.redirectErrorStream(true).start();
            // -Xlog prints a line for each loaded class, which starts with the class's name.
            List<String> loaded =
                    get.inputReader().lines().map(line -> line.split(" ", 2)[0]).toList();

            assertThat(get.waitFor()).isEqualTo(NOT_FOUND);
            assertThat(loaded)
                    .filteredOn(name -> name.matches(SERVER_CLASSES) && !name.matches(REPORTED_RUNS))
                    .isEmpty();
            assertThat(loaded)
                    .filteredOn(name -> name.matches(SAMPLE_COMMANDS) || name.matches(JACKSON_AND_LOGBACK))
                    .containsExactly("dev.pando.cli.map.GetCommand");
        }
    }

    @Test
    void onlyTheNamedSubcommandIsBuilt() {
        String[] words = {"--verbose", "--log-format", "json", "queue", "take"};

        assertThat(Commands.neededBy(words, new Cli(new FakeCluster()).environment()))
                .flatExtracting(command -> command.getSubcommands().keySet())
                .containsExactly("take");
    }
}
