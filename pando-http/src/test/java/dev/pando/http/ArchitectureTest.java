package dev.pando.http;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the dependencies between the HTTP server's packages point one way. */
@Tag("slow")
final class ArchitectureTest {
    private static final String EXPORTED = "dev.pando.http";

    /** A package may use only those before it. */
    private static final String[] ORDER = {
        "dev.pando.http.problem",
        "dev.pando.http.json",
        "dev.pando.http.connection",
        "dev.pando.http.access",
        "dev.pando.http.request",
        "dev.pando.http.streams",
        "dev.pando.http.context",
        "dev.pando.http.status",
        "dev.pando.http.endpoints",
        "dev.pando.http.host",
        "dev.pando.http.server",
        EXPORTED
    };

    private static final JavaClasses HTTP = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages(EXPORTED);

    @Test
    void everyPackageHasAPlaceInTheOrder() {
        classes().should().resideInAnyPackage(ORDER).check(HTTP);
    }

    @Test
    void noPackageUsesALaterOne() {
        for (int i = 0; i < ORDER.length - 1; i++) {
            String[] later = Arrays.copyOfRange(ORDER, i + 1, ORDER.length);
            noClasses()
                    .that()
                    .resideInAPackage(ORDER[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(later)
                    .check(HTTP);
        }
    }
}
