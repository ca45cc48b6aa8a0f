package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.libraries.app.Notes;
import java.io.File;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service gives the same results and the same JSON with its oldest Jackson, and on the module path. */
@Tag("real-clock")
@Tag("slow")
final class ServicesTest {
    private static final List<String> EXPECTED = List.of(
            "{\"title\":\"milk\",\"at\":\"1970-01-01T00:00:00Z\"}",
            "Added[count=1]",
            "[Add[text=milk, at=1970-01-01T00:00:00Z, tag=Optional.empty]]",
            "duplicate milk");

    private static final Pattern REQUIRED_MODULES = Pattern.compile("dev.pando(|.core|.storage|.transport|.service)"
            + "|com.fasterxml.jackson.(annotation|core|databind)|org.slf4j|org.jspecify");

    @TempDir
    Path dir;

    @Test
    void aServiceRunsWithItsOldestJackson() throws Exception {
        Libraries libraries = Libraries.CURRENT.without("jackson-").withOldest("jackson-for-services");

        Libraries.Output output = libraries.run(dir, List.of(), Notes.class, dir.toString());

        assertThat(output.lines()).isEqualTo(EXPECTED);
    }

    @Test
    void aServiceRunsOnTheModulePathWithoutRocksDb() throws Exception {
        List<Path> required = Libraries.CURRENT.entries().stream()
                .filter(ServicesTest::isRequired)
                .toList();
        String modules = new Libraries(required).path();
        String classes = dir.resolve("classes").toString();
        String source = "src/test/java/dev/pando/libraries/app/Notes.java";
        Path descriptor = Files.writeString(
                dir.resolve("module-info.java"),
                "module notes { requires dev.pando.service; opens dev.pando.libraries.app; }");
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-p", modules, "-d", classes, descriptor.toString(), source);
        assertThat(exitCode).isZero();

        String path = classes + File.pathSeparator + modules;
        Libraries.Output output =
                Libraries.java(dir, List.of("-p", path, "-m", "notes/" + Notes.class.getName(), dir.toString()));

        assertThat(output.lines()).isEqualTo(EXPECTED);
    }

    private static boolean isRequired(Path entry) {
        return ModuleFinder.of(entry).findAll().stream()
                .map(module -> module.descriptor().name())
                .anyMatch(REQUIRED_MODULES.asMatchPredicate());
    }
}
