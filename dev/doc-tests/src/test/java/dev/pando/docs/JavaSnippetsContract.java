package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles every Java snippet of a manual and runs it against a local cluster. */
@Tag("real-clock")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JavaSnippetsContract {
    private List<JavaSnippet> snippets;
    private URLClassLoader loader;

    /** Returns the manual's code blocks in all languages. May write files to the directory. */
    abstract Stream<Snippet> codeBlocks(Path directory) throws IOException, InterruptedException;

    /** Compiles all snippets in one task, because starting the compiler dominates the cost. */
    @BeforeAll
    void compile(@TempDir Path classes) throws IOException, InterruptedException {
        snippets = codeBlocks(classes)
                .filter(snippet -> snippet.language().equals("java"))
                .map(JavaSnippet::of)
                .toList();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            List<String> options = List.of("-proc:none", "-d", classes.toString());
            compiler.getTask(
                            null,
                            files,
                            diagnostics,
                            options,
                            null,
                            snippets.stream().map(Source::new).toList())
                    .call();
        }
        assertThat(diagnostics.getDiagnostics().stream()
                        .filter(each -> each.getKind() == javax.tools.Diagnostic.Kind.ERROR)
                        .map(each ->
                                ((Source) each.getSource()).place(each.getLineNumber()) + " " + each.getMessage(null)))
                .isEmpty();
        loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
    }

    @AfterAll
    void close() throws IOException {
        loader.close();
    }

    /** Returns the class names of the snippets that are statements to run, and not declarations of types. */
    Stream<String> statements() {
        return snippets.stream()
                .filter(each -> !each.isType())
                .map(each -> each.packageName() + "." + each.className());
    }

    @Test
    void everySnippetCompilesToAScene() {
        assertThat(statements())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(loader.loadClass(name)).isAssignableTo(Scene.class));
    }

    @ParameterizedTest
    @MethodSource("statements")
    @Tag("slow")
    void snippetRunsWithoutError(String name, @TempDir Path folder) throws Exception {
        Scene scene = (Scene) loader.loadClass(name).getDeclaredConstructor().newInstance();
        scene.play(folder);
    }

    private static final class Source extends SimpleJavaFileObject {
        private final JavaSnippet snippet;

        Source(JavaSnippet snippet) {
            super(
                    URI.create("string:///" + snippet.packageName().replace('.', '/') + "/" + snippet.className()
                            + ".java"),
                    Kind.SOURCE);
            this.snippet = snippet;
        }

        String place(long line) {
            return snippet.snippet().page() + ":" + (snippet.snippet().line() + line - 1);
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return snippet.source();
        }
    }
}
