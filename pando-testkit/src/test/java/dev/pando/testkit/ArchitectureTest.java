package dev.pando.testkit;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the simulator uses no source of nondeterminism, so that a seed determines the whole run. */
@Tag("slow")
final class ArchitectureTest {
    /** The parts of the testkit that are not the simulator, and use real threads, time and files. */
    private static final DescribedPredicate<JavaClass> REAL_TIME = resideInAnyPackage(
                    "dev.pando.testkit.contract..", "dev.pando.testkit.inprocess..")
            .or(nameStartingWith("dev.pando.testkit.TestCluster"));

    private static final JavaClasses TESTKIT = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("dev.pando.testkit")
            .that(not(REAL_TIME));

    @Test
    void theSimulatorUsesNothingThatRunsInRealTime() {
        noClasses().should().dependOnClassesThat(REAL_TIME).check(TESTKIT);
    }

    @Test
    void simulatorNeverReadsAClockSleepsOrPrints() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("dev.pando.testkit.machine.WallClock") // only waits, between replays
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .orShould()
                .callMethod(Thread.class, "sleep", long.class)
                .orShould()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(TESTKIT);
    }

    @Test
    void simulatorUsesOnlySeededRandomness() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.concurrent.ThreadLocalRandom")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.security.SecureRandom")
                .orShould()
                .callConstructor(java.util.Random.class)
                .check(TESTKIT);
    }

    @Test
    void simulatorUsesNoThreadsOrIoExceptForTracesAndStateFiles() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.pando.testkit.trace..")
                .and() // the directories of state machines are real
                .haveNameNotMatching(".*\\.(TemporaryDirectory|StateFiles|Directories)")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.nio.file.Files")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net..", "java.nio.channels..")
                .check(TESTKIT);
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
