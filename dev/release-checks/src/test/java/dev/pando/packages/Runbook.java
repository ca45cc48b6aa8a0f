package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the code blocks of the pages about Kubernetes. */
final class Runbook {
    private static final List<String> PAGES = List.of(
            "operations/deployment.md",
            "operations/backup.md",
            "guide/spring-boot.md",
            "../examples/spring-jdbc/README.md");

    private Runbook() {}

    /** Returns the commands of the only block that contains the text. An indented line continues a command. */
    static List<String> commands(String containing) throws IOException {
        return List.of(block("sh", containing).split("\n(?! )", -1));
    }

    /** Returns the only block in a language that contains the text. */
    static String block(String language, String containing) throws IOException {
        Pattern blocks = Pattern.compile("(?ms)^```" + language + "\n(.*?)\n```$");
        List<String> found = new ArrayList<>();
        for (String page : PAGES) {
            String text = Files.readString(Project.root().folder().resolve("docs/" + page));
            blocks.matcher(text)
                    .results()
                    .map(block -> block.group(1))
                    .filter(block -> block.contains(containing))
                    .forEach(found::add);
        }
        assertThat(found).as("the blocks that contain '%s'", containing).hasSize(1);
        return found.get(0);
    }
}
