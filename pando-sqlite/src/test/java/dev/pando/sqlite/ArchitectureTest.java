package dev.pando.sqlite;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the two modes share only the packages below them. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("dev.pando.sqlite");

    @ParameterizedTest
    @ValueSource(strings = {"transactional", "onstore"})
    void onlyThePublicApiDependsOnAMode(String mode) {
        String packages = "dev.pando.sqlite.internal." + mode + "..";

        noClasses()
                .that()
                .resideOutsideOfPackages(packages, "dev.pando.sqlite")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(packages)
                .check(CLASSES);
    }

    @Test
    void packagesAreFreeOfCycles() {
        SlicesRuleDefinition.slices()
                .matching("dev.pando.(**)")
                .should()
                .beFreeOfCycles()
                .check(CLASSES);
    }
}
