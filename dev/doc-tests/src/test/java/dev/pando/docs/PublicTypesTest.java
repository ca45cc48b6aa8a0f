package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every public API type appears in a Java snippet under {@code docs}. */
final class PublicTypesTest {
    private static final List<String> PACKAGES = List.of(
            "pando-runtime/src/main/java/dev/pando",
            "pando-runtime/src/main/java/dev/pando/json",
            "pando-recipes/src/main/java/dev/pando/recipes",
            "pando-rocksdb/src/main/java/dev/pando/rocksdb",
            "pando-service/src/main/java/dev/pando/service",
            "pando-sqlite/src/main/java/dev/pando/sqlite",
            "pando-jdbc/src/main/java/dev/pando/jdbc",
            "pando-http/src/main/java/dev/pando/http",
            "pando-micrometer/src/main/java/dev/pando/micrometer",
            "pando-testkit/src/main/java/dev/pando/testkit");

    private static final Pattern PUBLIC = Pattern.compile(
            "(?m)^public (?:abstract |final |sealed |non-sealed )*(?:class|interface|record|enum) (\\w+)");

    @Test
    void everyPublicTypeHasAnExample() throws IOException {
        assertThat(publicTypes())
                .contains("Member")
                .filteredOn(type -> !hasExample(type))
                .as("public types that no Java snippet under docs/ uses")
                .isEmpty();
    }

    private static List<String> publicTypes() throws IOException {
        List<String> types = new ArrayList<>();
        for (String folder : PACKAGES) {
            try (Stream<Path> files = Files.list(Documentation.ROOT.resolve(folder))) {
                for (Path source :
                        files.filter(file -> file.toString().endsWith(".java")).toList()) {
                    Matcher type = PUBLIC.matcher(Files.readString(source));
                    if (type.find()) {
                        types.add(type.group(1));
                    }
                }
            }
        }
        return types;
    }

    private static boolean hasExample(String type) {
        Pattern name = Pattern.compile("\\b" + type + "\\b");
        return Documentation.PAGES.stream()
                .filter(page -> page.name().startsWith("docs/"))
                .flatMap(page -> page.snippets().stream())
                .filter(snippet -> snippet.language().equals("java"))
                .anyMatch(snippet -> name.matcher(snippet.text()).find());
    }
}
