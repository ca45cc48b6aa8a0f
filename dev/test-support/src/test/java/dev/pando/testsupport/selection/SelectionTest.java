package dev.pando.testsupport.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the selection on a small project. Its module "lib" has the code, and its module "kit" has the tests. */
final class SelectionTest {
    private static final Areas AREAS = Areas.parse("""
            # A comment.
            lib/**/wal/**
              wal.RepairTest
              wal.*

            lib/**/{tcp,tls}/*.java
              net.TlsTest
            lib/**
              wal.* net.**
            """);

    private static final String SLOW = "@Tag(\"slow\")";
    private static final String TESTS = "kit/src/test/java/dev/pando/";
    private static final String SOURCES = "lib/src/main/java/dev/pando/";

    private final List<String> paths = new ArrayList<>();

    @TempDir
    private Path root;

    @BeforeEach
    void createProject() throws IOException {
        write(TESTS + "ArchitectureTest.java", "@ArchTag(\"slow\")");
        write(TESTS + "net/TlsTest.java", "import dev.pando.wal.Disks; " + SLOW);
        write(TESTS + "wal/CrashTest.java", SLOW + " Disks disks;");
        write(TESTS + "wal/Disks.java", "");
        write(TESTS + "wal/QuickTest.java", "@Tag(\"real-clock\")");
        write(TESTS + "wal/RepairTest.java", SLOW + " OtherDisks disks;");
        write("kit/src/browser/java/dev/pando/net/page/PageTest.java", "@Tag(\"browser\")");
    }

    @Test
    void sourceFileSelectsItsFirstAreaInTheListedOrder() throws IOException {
        assertThat(select(SOURCES + "wal/format/Record.java"))
                .containsExactly("AFFECTED kit wal.RepairTest", "AFFECTED kit wal.CrashTest");
    }

    @Test
    void changedClassRunsFirstAndOnce() throws IOException {
        assertThat(select(SOURCES + "wal/Log.java", TESTS + "wal/CrashTest.java"))
                .containsExactly("CHANGED kit wal.CrashTest", "AFFECTED kit wal.RepairTest");
    }

    @Test
    void narrowAreaRunsBeforeAWideOne() throws IOException {
        assertThat(select(SOURCES + "wal/Log.java", SOURCES + "tls/Keys.java"))
                .containsExactly(
                        "AFFECTED kit net.TlsTest", "AFFECTED kit wal.RepairTest", "AFFECTED kit wal.CrashTest");
    }

    @Test
    void areaWithManyChangedFilesRunsFirst() throws IOException {
        assertThat(select(
                        SOURCES + "tls/Keys.java",
                        SOURCES + "wal/A.java",
                        SOURCES + "wal/B.java",
                        SOURCES + "wal/C.java"))
                .containsExactly(
                        "AFFECTED kit wal.RepairTest", "AFFECTED kit wal.CrashTest", "AFFECTED kit net.TlsTest");
    }

    @Test
    void fixtureSelectsTheClassesThatUseIt() throws IOException {
        assertThat(select(TESTS + "wal/Disks.java"))
                .containsExactly("AFFECTED kit net.TlsTest", "AFFECTED kit wal.CrashTest");
    }

    @Test
    void quickTestDeletedTestAndFileWithoutAreaSelectNothing() throws IOException {
        paths.add(TESTS + "wal/DeletedTest.java");

        assertThat(select(TESTS + "wal/QuickTest.java", TESTS + "wal/DeletedTest.java", "LICENSE"))
                .isEmpty();
    }

    @Test
    void sampleFollowsTheArchitectureTestsAndTheChange() throws IOException {
        Selection selection = new Selection(AREAS, classes());

        assertThat(describe(selection.forChangeAndSample(List.of(SOURCES + "wal/Log.java"), new SlowPart(1, 1))))
                .containsExactly(
                        "ARCHITECTURE kit ArchitectureTest",
                        "AFFECTED kit wal.RepairTest",
                        "AFFECTED kit wal.CrashTest",
                        "SAMPLE kit net.TlsTest",
                        "SAMPLE kit net.page.PageTest");
    }

    @Test
    void newClassHasAnAreaOnlyInAListedPackage() throws IOException {
        write(TESTS + "wal/NewTest.java", SLOW);
        write(TESTS + "wal/format/NewTest.java", SLOW);

        assertThat(AREAS.classesWithoutArea(classes())).containsExactly("dev.pando.wal.format.NewTest");
    }

    @Test
    void patternThatMatchesNothingOrIsHiddenByAnEarlierAreaIsUnused() throws IOException {
        Areas areas = Areas.parse("""
                kit/** gone/**
                  wal.* GoneTest
                kit/src/**
                  net.*
                """);

        assertThat(areas.unusedPatterns(paths, classes())).containsExactly("gone/**", "GoneTest", "kit/src/**");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lib/**", "  wal.*"})
    void areaWithoutSourcesOrTestsIsRejected(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> Areas.parse(text)).withMessageEndingWith(text.strip());
    }

    private void write(String path, String source) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), source);
        paths.add(path);
    }

    private List<SlowClass> classes() throws IOException {
        return SlowClass.among(root, paths);
    }

    private List<String> select(String... changed) throws IOException {
        return describe(new Selection(AREAS, classes()).forChange(List.of(changed)));
    }

    private static List<String> describe(List<Selection.Choice> choices) {
        return choices.stream()
                .map(choice -> choice.reason() + " " + choice.test().module() + " "
                        + choice.test().name())
                .map(line -> line.replace("dev.pando.", ""))
                .toList();
    }
}
