package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Compiles and runs the Java snippets of the previous release's manual on this build. Needs the git history. */
@Tag("slow")
final class PreviousManualTest extends JavaSnippetsContract {
    /** The {@linkplain Snippet#place places} of the snippets that this release breaks. The changelog has their upgrade steps. */
    private static final Set<String> BROKEN = Set.of();

    @Override
    Stream<Snippet> codeBlocks(Path directory) throws IOException, InterruptedException {
        Path zip = directory.resolve("manual.zip");
        Process git = new ProcessBuilder("git", "archive", "--output=" + zip, previousRelease(), "*.md")
                .directory(Documentation.ROOT.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(git.waitFor()).as("the exit code of git archive").isZero();
        try (FileSystem manual = FileSystems.newFileSystem(zip)) {
            return Pages.read(manual.getPath("/")).stream()
                    .flatMap(page -> page.snippets().stream())
                    .filter(snippet -> !BROKEN.contains(snippet.place()));
        }
    }

    private static String previousRelease() throws IOException {
        String line = Files.readAllLines(Documentation.ROOT.resolve("dev/compatibility/releases.txt"))
                .getLast();
        return line.substring(0, line.indexOf(' '));
    }
}
