package dev.pando.storage;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Keeps the dependencies between the storage packages pointing one way. */
@ArchTag("slow")
@AnalyzeClasses(packages = "dev.pando.storage", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String WAL = "dev.pando.storage.wal";
    private static final String SNAPSHOT = "dev.pando.storage.snapshot";
    private static final String HOST = "dev.pando.storage.host";
    private static final String JOURNAL = "dev.pando.storage.journal";

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("dev.pando.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule logPackagesAreLayered = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("format")
            .definedBy(WAL + ".format")
            .layer("segment")
            .definedBy(WAL + ".segment")
            .layer("recovery")
            .definedBy(WAL + ".recovery")
            .layer("write")
            .definedBy(WAL + ".write")
            .layer("verify")
            .definedBy(WAL + ".verify")
            .layer("repair")
            .definedBy(WAL + ".repair")
            .layer("root")
            .definedBy(WAL)
            .ensureAllClassesAreContainedInArchitectureIgnoring(resideOutsideOfPackage(WAL + ".."))
            .whereLayer("format")
            .mayNotAccessAnyLayer()
            .whereLayer("segment")
            .mayOnlyAccessLayers("format")
            .whereLayer("recovery")
            .mayOnlyAccessLayers("format", "segment")
            .whereLayer("write")
            .mayOnlyAccessLayers("format", "segment", "recovery")
            .whereLayer("verify")
            .mayOnlyAccessLayers("format", "segment", "recovery")
            .whereLayer("repair")
            .mayOnlyAccessLayers("format", "segment", "recovery", "write");

    @ArchTest
    static final ArchRule snapshotPackagesAreLayered = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("format")
            .definedBy(SNAPSHOT + ".format")
            .layer("transfer")
            .definedBy(SNAPSHOT + ".transfer")
            .layer("root")
            .definedBy(SNAPSHOT)
            .ensureAllClassesAreContainedInArchitectureIgnoring(resideOutsideOfPackage(SNAPSHOT + ".."))
            .whereLayer("format")
            .mayNotAccessAnyLayer()
            .whereLayer("transfer")
            .mayOnlyAccessLayers("format");

    @ArchTest
    static final ArchRule theJournalKnowsNothingOfRaft = noClasses()
            .that()
            .resideInAPackage(JOURNAL)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.pando.core..", WAL + "..", SNAPSHOT + "..", "dev.pando.storage.directory");

    @ArchTest
    static final ArchRule onlyOfflineToolsKnowTheJournal = noClasses()
            .that()
            .resideOutsideOfPackages(JOURNAL, "dev.pando.storage.offline")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(JOURNAL);

    @ArchTest
    static final ArchRule snapshotsAndChecksumsDoNotDependOnTheLog = noClasses()
            .that()
            .resideInAnyPackage(SNAPSHOT + "..", "dev.pando.storage.checksum")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(WAL + "..");

    @ArchTest
    static final ArchRule hostDirectoriesDoNotLookIntoLogsOrSnapshots = noClasses()
            .that()
            .resideInAPackage(HOST)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(WAL + "..", SNAPSHOT + "..");

    @ArchTest
    static final ArchRule theStorageOfAMemberDoesNotDependOnHosts = noClasses()
            .that()
            .resideInAnyPackage(
                    "dev.pando.storage",
                    "dev.pando.storage.directory",
                    "dev.pando.storage.files",
                    "dev.pando.storage.internal",
                    "dev.pando.storage.store",
                    WAL + "..",
                    SNAPSHOT + "..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(HOST);
}
