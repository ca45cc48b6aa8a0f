package dev.pando.testkit.inprocess;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Proves that a transport can be written outside the library. */
@Tag("extended")
final class ExportedApiTest {
    private static final Pattern EXPORTED_TO_ALL = Pattern.compile("exports ([\\w.]+);");

    @Test
    void theInProcessTransportUsesOnlyPackagesThatAreExportedToEveryone() throws IOException {
        String own = InProcessNetwork.class.getPackageName();
        List<String> allowed = new ArrayList<>(List.of(own, "java..", "org.jspecify..", "org.slf4j"));
        for (String module : List.of("pando-core", "pando-transport")) {
            EXPORTED_TO_ALL
                    .matcher(Files.readString(Path.of("..", module, "src/main/java/module-info.java")))
                    .results()
                    .forEach(export -> allowed.add(export.group(1)));
        }
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(allowed.toArray(String[]::new))
                .check(new ClassFileImporter()
                        .withImportOption(location -> !location.contains("test-classes"))
                        .importPackages(own));
    }
}
