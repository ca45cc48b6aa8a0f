package dev.pando.testkit;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

/** Checks that the simulator uses no source of nondeterminism, so that a seed determines the whole run. */
public abstract class DeterminismRules {
    /** The parts of the testkit that are not the simulator, and use real threads, time and files. */
    static final DescribedPredicate<JavaClass> REAL_TIME = resideInAnyPackage(
                    "dev.pando.testkit.contract..", "dev.pando.testkit.inprocess..")
            .or(nameStartingWith("dev.pando.testkit.TestCluster"));

    private final JavaClasses simulator;

    protected DeterminismRules(JavaClasses simulator) {
        this.simulator = simulator;
    }

    @Test
    protected void theSimulatorUsesNothingThatRunsInRealTime() {
        noClasses().should().dependOnClassesThat(REAL_TIME).check(simulator);
    }

    @Test
    protected void simulatorNeverReadsAClockSleepsOrPrints() {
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
                .check(simulator);
    }

    @Test
    protected void simulatorUsesOnlySeededRandomness() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.concurrent.ThreadLocalRandom")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.security.SecureRandom")
                .orShould()
                .callConstructor(java.util.Random.class)
                .check(simulator);
    }

    @Test
    protected void simulatorUsesNoThreadsOrIoExceptForTracesAndStateFiles() {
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
                .check(simulator);
    }
}
