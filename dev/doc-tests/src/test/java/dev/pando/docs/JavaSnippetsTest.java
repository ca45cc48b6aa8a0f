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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles every Java snippet in the documentation and runs it against a local cluster. */
@Tag("real-clock")
@Tag("extended")
final class JavaSnippetsTest {
    private static final List<JavaSnippet> SNIPPETS = Documentation.PAGES.stream()
            .flatMap(page -> page.snippets().stream())
            .filter(snippet -> snippet.language().equals("java"))
            .map(JavaSnippet::of)
            .toList();

    @TempDir
    private static Path classes;

    private static URLClassLoader loader;

    /** Compiles all snippets in one task, because starting the compiler dominates the cost. */
    @BeforeAll
    static void compile() throws IOException {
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
                            SNIPPETS.stream().map(Source::new).toList())
                    .call();
        }
        assertThat(diagnostics.getDiagnostics().stream()
                        .filter(each -> each.getKind() == javax.tools.Diagnostic.Kind.ERROR)
                        .map(each ->
                                ((Source) each.getSource()).place(each.getLineNumber()) + " " + each.getMessage(null)))
                .isEmpty();
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, JavaSnippetsTest.class.getClassLoader());
    }

    @AfterAll
    static void close() throws IOException {
        loader.close();
    }

    static Stream<String> statements() {
        return SNIPPETS.stream()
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
