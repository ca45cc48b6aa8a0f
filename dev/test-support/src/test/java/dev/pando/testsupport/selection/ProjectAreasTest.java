package dev.pando.testsupport.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks {@code .ci/areas} against the project's files. */
final class ProjectAreasTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Set<String> GENERATED = Set.of("target", "node_modules", ".git");

    private static List<String> paths;
    private static List<SlowClass> classes;
    private static Areas areas;

    @BeforeAll
    static void readProject() throws IOException {
        paths = projectFiles();
        classes = SlowClass.among(ROOT, paths);
        areas = Areas.read(ROOT);
    }

    @Test
    void everySlowClassHasAnArea() {
        assertThat(areas.classesWithoutArea(classes))
                .as("classes to add to .ci/areas")
                .isEmpty();
    }

    @Test
    void everySourceFileOfAPublishedModuleHasAnArea() {
        assertThat(paths)
                .filteredOn(Glob.ofPaths("pando-*/src/main/**")::matches)
                .isNotEmpty()
                .filteredOn(path -> areas.of(path).isEmpty())
                .as("files to add to .ci/areas")
                .isEmpty();
    }

    @Test
    void everyPatternMatchesSomething() {
        assertThat(areas.unusedPatterns(paths, classes))
                .as("patterns to correct in .ci/areas")
                .isEmpty();
    }

    @Test
    void changeToScreeningRunsTheDisasterTestsFirst() {
        String screening = "pando-raft/src/main/java/dev/pando/host/agent/Screening.java";
        List<String> disasterTests = classes.stream()
                .map(SlowClass::name)
                .filter(name -> name.startsWith("dev.pando.testkit.disaster."))
                .toList();

        List<String> selected = new Selection(areas, classes)
                .forChange(List.of(screening)).stream()
                        .map(choice -> choice.test().name())
                        .toList();

        assertThat(paths).contains(screening);
        assertThat(disasterTests).contains("dev.pando.testkit.disaster.FleetRecoveryTest");
        assertThat(selected).startsWith(disasterTests.toArray(String[]::new));
    }

    /** Does not ask git, so that the tests also pass in a copy of the sources. */
    private static List<String> projectFiles() throws IOException {
        List<String> files = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                boolean isGenerated = GENERATED.contains(
                        ROOT.relativize(directory).getFileName().toString());
                return isGenerated ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.add(ROOT.relativize(file).toString().replace('\\', '/'));
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
