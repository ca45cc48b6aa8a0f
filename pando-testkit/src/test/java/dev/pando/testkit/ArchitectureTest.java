package dev.pando.testkit;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ArchitectureTest extends DeterminismRules {
    private static final JavaClasses TESTKIT = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("dev.pando.testkit")
            .that(not(REAL_TIME));

    ArchitectureTest() {
        super(TESTKIT);
    }

    @Test
    void subPackagesAreFreeOfCycles() {
        slices().matching("dev.pando.testkit.(*)..").should().beFreeOfCycles().check(TESTKIT);
    }

    @Test
    void invariantsAndSituationsOnlyLookAtTheHistory() {
        classes()
                .that()
                .resideInAnyPackage("dev.pando.testkit.invariant..", "dev.pando.testkit.situation..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando.testkit.invariant..",
                        "dev.pando.testkit.situation..",
                        "dev.pando.testkit.history..",
                        "dev.pando.testkit",
                        "dev.pando.testkit.world..",
                        "dev.pando.core..",
                        "java..",
                        "org.jspecify..")
                .check(TESTKIT);
    }
}
