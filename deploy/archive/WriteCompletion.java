import dev.pando.cli.Main;
import dev.pando.cli.support.CliContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import picocli.AutoComplete;

/** Writes the script of {@code pando completion} to a file. The builder's {@code PANDO_} variables have no effect. */
final class WriteCompletion {
    public static void main(String[] args) throws IOException {
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT); // as in Main.main
        CliContext context = CliContext.ofThisProcess().withVariables(Map.of());
        String script = AutoComplete.bash("pando", Main.commandLine(context));

        Path file = Path.of(args[0]);
        Files.createDirectories(file.getParent());
        Files.writeString(file, script.replace(System.lineSeparator(), "\n"));
    }
}
