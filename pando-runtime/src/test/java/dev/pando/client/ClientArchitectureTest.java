package dev.pando.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Enforces the dependencies allowed between the client's packages, and from them to the rest of Pando. */
@Tag("slow")
final class ClientArchitectureTest {
    private static final JavaClasses CLIENT = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes") && !location.contains("-tests.jar"))
            .importPackages("dev.pando.client");

    @Test
    void subPackagesDependOnlyOnTheConnectionAndHostsBuildsOnTheRoot() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .ensureAllClassesAreContainedInArchitecture()
                .layer("root")
                .definedBy("dev.pando.client")
                .layer("append")
                .definedBy("dev.pando.client.append")
                .layer("request")
                .definedBy("dev.pando.client.request")
                .layer("tail")
                .definedBy("dev.pando.client.tail")
                .layer("connection")
                .definedBy("dev.pando.client.connection")
                .layer("hosts")
                .definedBy("dev.pando.client.hosts")
                .layer("groups")
                .definedBy("dev.pando.client.groups")
                .whereLayer("groups")
                .mayNotAccessAnyLayer()
                .whereLayer("hosts")
                .mayOnlyAccessLayers("root", "connection", "groups")
                .whereLayer("hosts")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("append")
                .mayOnlyAccessLayers("connection")
                .whereLayer("request")
                .mayOnlyAccessLayers("connection")
                .whereLayer("tail")
                .mayOnlyAccessLayers("connection")
                .whereLayer("connection")
                .mayNotAccessAnyLayer()
                .check(CLIENT);
    }

    @Test
    void theClientUsesNeitherTheRuntimeNorStorage() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando.runtime..", "dev.pando.host.runtime", "dev.pando.host.agent", "dev.pando.storage..")
                .check(CLIENT);
    }
}
