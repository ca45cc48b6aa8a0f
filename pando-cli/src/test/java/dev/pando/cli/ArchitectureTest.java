package dev.pando.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the dependencies between the CLI's packages point one way. */
@Tag("slow")
final class ArchitectureTest {
    private static final String ROOT = "dev.pando.cli";

    private static final JavaClasses CLI = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages(ROOT);

    @ParameterizedTest
    @CsvSource({
        "support,     support",
        "logging,     logging support",
        "output,      output support",
        "options,     options output support",
        "settings,    settings options support",
        "member,      member options output support",
        "remote,      remote options output support",
        "map,         map options output support",
        "recipes,     recipes options output support",
        "service,     service options output support",
        "sql,         sql service options output support",
        "groups,      groups options output support",
        "archive,     archive options output support",
        "offline,     offline archive options output support",
        "access,      access certs options output support",
        "certs,       certs options output support"
    })
    void aPackageUsesOnlyTheListedPackages(String name, String allowed) {
        String[] packages =
                Stream.of(allowed.split(" ")).map(ArchitectureTest::tree).toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(tree(name))
                .should()
                .dependOnClassesThat(resideInAPackage(ROOT + "..").and(not(resideInAnyPackage(packages))))
                .check(CLI);
    }

    @Test
    void noSubPackageDependsOnTheRootPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT)
                .check(CLI);
    }

    @Test
    void packagesAreFreeOfCycles() {
        slices().matching("dev.pando.(**)").should().beFreeOfCycles().check(CLI);
    }

    private static String tree(String name) {
        return ROOT + "." + name + "..";
    }
}
