package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.DocumentationTool;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the Javadoc of all exported packages builds without warnings. */
@Tag("slow")
final class JavadocTest {
    private static final Pattern EXPORTED = Pattern.compile("exports ([\\w.]+);");

    @Test
    void javadocBuildsWithoutWarningsAndHidesInternalTypes(@TempDir Path out) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path each : exportedPackages()) {
            try (Stream<Path> files = Files.list(each)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        DocumentationTool javadoc = ToolProvider.getSystemDocumentationTool();
        StringWriter warnings = new StringWriter();
        try (StandardJavaFileManager files = javadoc.getStandardFileManager(null, null, UTF_8)) {
            List<String> options = List.of(
                    "-quiet",
                    "-Xdoclint:all,-missing",
                    "-Xmaxwarns",
                    "1000",
                    "-tag",
                    "apiNote:t:Tier:",
                    "-d",
                    out.toString());
            javadoc.getTask(warnings, files, null, null, options, files.getJavaFileObjectsFromPaths(sources))
                    .call();
        }
        assertThat(warnings.toString()).isEmpty();
        assertThat(out.resolve("dev/pando/Member.html")).content(UTF_8).contains("Application API.");
        assertThat(out.resolve("dev/pando/core/RaftCore.html")).doesNotExist();
        try (Stream<Path> pages = Files.walk(out.resolve("dev"))) {
            assertThat(pages.filter(page -> !Files.exists(topLevelPage(page))))
                    .as("types nested in an internal type, which need their own @hidden")
                    .isEmpty();
        }
    }

    private static Path topLevelPage(Path page) {
        return page.resolveSibling(page.getFileName().toString().replaceFirst("\\..*", ".html"));
    }

    private static List<Path> exportedPackages() throws IOException {
        List<Path> packages = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Documentation.ROOT)) {
            for (Path sources :
                    modules.map(module -> module.resolve("src/main/java")).toList()) {
                Path declaration = sources.resolve("module-info.java");
                if (Files.exists(declaration)) {
                    EXPORTED.matcher(Files.readString(declaration))
                            .results()
                            .forEach(found ->
                                    packages.add(sources.resolve(found.group(1).replace('.', '/'))));
                }
            }
        }
        assertThat(packages).contains(Documentation.ROOT.resolve("pando-http/src/main/java/dev/pando/http"));
        return packages;
    }
}
