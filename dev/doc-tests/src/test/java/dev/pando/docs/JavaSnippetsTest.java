package dev.pando.docs;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Compiles and runs the Java snippets in the working tree's documentation. */
@Tag("extended")
final class JavaSnippetsTest extends JavaSnippetsContract {
    @Override
    Stream<Snippet> codeBlocks(Path directory) {
        return Documentation.PAGES.stream().flatMap(page -> page.snippets().stream());
    }
}
