package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the POMs keep internal packages out of the published Javadoc. */
final class PublishedJavadocTest {
    private static final String CONFIGURATION = "profiles/profile/build/plugins/plugin/configuration/";
    private static final String LABEL = "This package is internal";
    private static final Pattern QUALIFIED_EXPORT = Pattern.compile("exports ([\\w.]+)\\s+to\\s");

    @Test
    void exactlyTheInternalPackagesAreOmitted() throws IOException {
        for (String module : List.of("pando-storage", "pando-transport", "pando-runtime", "pando-service")) {
            Project project = project(module);
            assertThat(project.text(CONFIGURATION + "excludePackageNames").split(",", -1))
                    .containsExactlyInAnyOrderElementsOf(internalPackages(sources(project)));
        }
    }

    /** Returns the packages that are labelled internal or exported only to named modules. */
    private static List<String> internalPackages(Path sources) throws IOException {
        List<String> packages = new ArrayList<>();
        Matcher export = QUALIFIED_EXPORT.matcher(Files.readString(sources.resolve("module-info.java")));
        while (export.find()) {
            packages.add(export.group(1));
        }
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.toList()) {
                if (file.endsWith("package-info.java") && Files.readString(file).contains(LABEL)) {
                    Path folder = sources.relativize(file.getParent());
                    packages.add(folder.toString().replace(File.separatorChar, '.'));
                }
            }
        }
        return packages;
    }

    private static Project project(String module) {
        return Project.in(Project.root().folder().resolve(module));
    }

    private static Path sources(Project project) {
        return project.folder().resolve("src/main/java");
    }
}
