package dev.pando.lab;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the dependencies between the lab's packages point one way. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses LAB = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("dev.pando.lab");

    @ParameterizedTest
    @CsvSource({"process, true", "chaos, true", "bench, false", "demo, false", "sim, false"})
    void aPackageUsesOnlyTheSharedPackages(String name, boolean issuesCertificates) {
        String own = "dev.pando.lab." + name + "..";
        List<String> allowed = new ArrayList<>(
                List.of(own, "..lab.process", "..cli", "..cli.options", "..cli.output", "..cli.support"));
        if (issuesCertificates) {
            allowed.add("..cli.certs");
        }
        noClasses()
                .that()
                .resideInAPackage(own)
                .should()
                .dependOnClassesThat(resideInAnyPackage("dev.pando.cli..", "dev.pando.lab..")
                        .and(not(resideInAnyPackage(allowed.toArray(String[]::new)))))
                .check(LAB);
    }

    @Test
    void packagesAreFreeOfCycles() {
        slices().matching("dev.pando.(**)").should().beFreeOfCycles().check(LAB);
    }
}
