package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Limits the cycles that import statements form. Files of one package need no import, so they may use each other. */
final class ImportCyclesTest {
    private static final int MAX_FILES_IN_CYCLE = 10;

    /** Captures the top-level type, also in the import of a nested type or a static member. */
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^import (?:static )?(dev\\.pando\\.[a-z0-9.]*[A-Z]\\w*)");

    static Stream<Project> modules() {
        return Project.published().stream().filter(Project::hasJar);
    }

    @ParameterizedTest
    @MethodSource("modules")
    void noImportCycleHasMoreThanTenFiles(Project module) throws IOException {
        Map<String, List<String>> imports = importsByType(module.folder().resolve("src/main/java"));
        Map<String, Set<String>> reachable = new HashMap<>();
        imports.keySet().forEach(type -> reachable.put(type, reachableFrom(type, imports)));

        reachable.forEach((type, others) -> {
            List<String> cycle = others.stream()
                    .filter(other -> reachable.getOrDefault(other, Set.of()).contains(type))
                    .sorted()
                    .toList();
            assertThat(cycle).as("files that import each other").hasSizeLessThanOrEqualTo(MAX_FILES_IN_CYCLE);
        });
    }

    private static Map<String, List<String>> importsByType(Path sources) throws IOException {
        Map<String, List<String>> imports = new HashMap<>();
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                String type =
                        sources.relativize(file).toString().replace(".java", "").replace('/', '.');
                List<String> imported = IMPORT.matcher(Files.readString(file))
                        .results()
                        .map(match -> match.group(1))
                        .toList();
                imports.put(type, imported);
            }
        }
        return imports;
    }

    private static Set<String> reachableFrom(String type, Map<String, List<String>> imports) {
        Set<String> reached = new HashSet<>();
        Deque<String> unvisited = new ArrayDeque<>(List.of(type));
        while (!unvisited.isEmpty()) {
            String next = unvisited.pop();
            boolean isNew = reached.add(next);
            if (isNew) {
                unvisited.addAll(imports.getOrDefault(next, List.of()));
            }
        }
        return reached;
    }
}
