package dev.pando.campaigns;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.pando.testkit.DeterminismRules;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ArchitectureTest extends DeterminismRules {
    private static final JavaClasses CAMPAIGNS = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("dev.pando.campaigns");

    ArchitectureTest() {
        super(CAMPAIGNS);
    }

    @Test
    void subPackagesAreFreeOfCycles() {
        slices().matching("dev.pando.campaigns.(*)..").should().beFreeOfCycles().check(CAMPAIGNS);
    }
}
