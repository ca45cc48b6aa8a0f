package dev.pando;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import dev.pando.transport.Packet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Enforces the constraints in docs/internals/architecture.md that module-info.java cannot express. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses PANDO = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-jar") && !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("test-classes") && !location.contains("/testsupport/"))
            .importPackages("dev.pando");

    @Test
    void layersHaveNoUpwardDependencies() {
        noClasses()
                .that()
                .resideInAPackage("dev.pando.core..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando",
                        "dev.pando.storage..",
                        "dev.pando.transport..",
                        "dev.pando.runtime..",
                        "dev.pando.host..",
                        "dev.pando.client..")
                .check(PANDO);
        noClasses()
                .that()
                .resideInAnyPackage("dev.pando.storage..", "dev.pando.transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando",
                        "dev.pando.internal..",
                        "dev.pando.runtime..",
                        "dev.pando.host..",
                        "dev.pando.client..")
                .check(PANDO);
        noClasses()
                .that()
                .resideInAPackage("dev.pando.client..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.pando.storage..")
                .check(PANDO);
    }

    @Test
    void hostsBuildOnMembersAndNotTheReverse() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.pando.runtime..", "dev.pando.internal..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.pando.host..")
                .check(PANDO);
        SlicesRuleDefinition.slices()
                .matching("dev.pando.host.(*)..")
                .should()
                .beFreeOfCycles()
                .check(PANDO);
    }

    @Test
    void controllerUsesMembersOnlyThroughThePublicApi() {
        noClasses()
                .that()
                .resideInAPackage("dev.pando.host.fleet..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando.runtime..",
                        "dev.pando.client..",
                        "dev.pando.host.mux",
                        "dev.pando.host.runtime",
                        "dev.pando.host.agent")
                .check(PANDO);
        SlicesRuleDefinition.slices()
                .matching("dev.pando.host.fleet.(*)")
                .should()
                .beFreeOfCycles()
                .check(PANDO);
    }

    @Test
    void onlyEntryPointsOfTheApiUseTheImplementation() {
        classes()
                .that()
                .resideInAPackage("dev.pando")
                .and()
                .haveNameNotMatching(
                        "dev\\.pando\\.(RaftOptions|PandoClient|Archive|Backup|Queries|Cancellation)(\\$.*)?")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando",
                        "dev.pando.internal.argument",
                        "dev.pando.internal.format",
                        "dev.pando.core..",
                        "dev.pando.storage..",
                        "dev.pando.transport..",
                        "java..",
                        "javax..",
                        "org.slf4j..",
                        "org.jspecify..")
                .check(PANDO);
    }

    @Test
    void sharedFormatsDependOnNoOtherPackage() {
        classes()
                .that()
                .resideInAPackage("dev.pando.internal.format")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("dev.pando.internal.format", "java..", "org.jspecify..")
                .check(PANDO);
    }

    @Test
    void sharedPackagesAreFreeOfCycles() {
        SlicesRuleDefinition.slices()
                .matching("dev.pando.internal.(*)")
                .should()
                .beFreeOfCycles()
                .check(PANDO);
    }

    @Test
    void theMultiplexerKnowsNeitherMembersNorClients() {
        classes()
                .that()
                .resideInAPackage("dev.pando.host.mux")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando.host.mux",
                        "dev.pando.internal..",
                        "dev.pando.core.configuration",
                        "dev.pando.core.membership",
                        "dev.pando.transport",
                        "dev.pando.transport.retry",
                        "dev.pando.transport.spi",
                        "dev.pando.transport.codec",
                        "java.lang..",
                        "java.util..",
                        "java.io",
                        "java.net",
                        "java.nio",
                        "org.slf4j..",
                        "org.jspecify..")
                .check(PANDO);
    }

    @Test
    void theLibraryDependsOnNothingButTheJdkAndSlf4j() {
        classes()
                .that()
                .resideOutsideOfPackage("dev.pando.json..") // only for applications that have Jackson
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "dev.pando..",
                        "java..",
                        "javax.net.ssl..",
                        "javax.security.auth.x500..", // names in certificates
                        "com.sun.nio.file..", // direct I/O
                        "jdk.jfr..",
                        "org.slf4j..",
                        "org.jspecify..")
                .check(PANDO);
    }

    /** A decision reads a field of {@code PeerReport}. {@code StatusMetrics} converts the metrics that users see. */
    @Test
    void onlyTheCodecsOfAStatusReadItsNamedNumbers() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.pando.transport..")
                .and()
                .haveNameNotMatching("dev\\.pando\\.status\\.(PeerReport|StatusMetrics)(\\$.*)?")
                .should()
                .accessTargetWhere(target(name("figures")).and(targetOwner(type(Packet.Vitals.class))))
                .check(PANDO);
    }

    /** The codec must never be loaded when Jackson is absent. */
    @Test
    void nothingDependsOnTheJsonCodec() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.pando.json..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.pando.json..")
                .check(PANDO);
    }

    /** Flight Recorder classes must never be loaded in a runtime that lacks their module. */
    @Test
    void onlyJfrEventRecorderDependsOnJfr() {
        noClasses()
                .that()
                .haveNameNotMatching("dev\\.pando\\.runtime\\.metrics\\.JfrEventRecorder(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("jdk.jfr..")
                .check(PANDO);
    }

    @Test
    void aMemberTouchesFilesAndSocketsOnlyThroughDiskAndTransport() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "dev.pando.internal..",
                        "dev.pando.host.mux",
                        "dev.pando.runtime..",
                        "dev.pando.host.runtime",
                        "dev.pando.host.agent",
                        "dev.pando.client..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.nio.channels..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.io\\.(File(Input|Output)Stream|RandomAccessFile)")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.nio.file.Files")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.net.Socket")
                .check(PANDO);
    }

    @Test
    void eventLoopCodeNeitherSleepsNorReadsTheSystemClock() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.pando.internal..", "dev.pando.host..", "dev.pando.runtime..")
                .and()
                .doNotHaveSimpleName("ThreadEventLoop") // supplies real time to its loop
                .and()
                .doNotHaveSimpleName("LoopTimer") // supplies real time to pooled loops
                .and()
                .doNotHaveSimpleName("PooledEnvironment") // supplies the date for a host's trash
                .and()
                .doNotHaveSimpleName("SystemEnvironment") // supplies the date for transactional handlers
                .and()
                .doNotHaveSimpleName("LocalLog") // callers' threads wait here
                .and()
                .doNotHaveSimpleName("PendingBytesLimiter") // callers' threads wait here
                .and()
                .doNotHaveSimpleName("ReadinessWait") // callers' threads wait here
                .and()
                .doNotHaveSimpleName("TaskRun") // has a thread of its own
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Thread.class, "sleep", long.class)
                .check(PANDO);
    }

    @Test
    void aLibraryDoesNotPrint() {
        noClasses()
                .that()
                .resideInAPackage("dev.pando..")
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(PANDO);
    }
}
