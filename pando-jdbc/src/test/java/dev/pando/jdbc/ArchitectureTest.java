package dev.pando.jdbc;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the driver's transactions within the simulator's reach. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("dev.pando.jdbc.internal");

    @Test
    void transactionCoreHasNoThreadsClocksOrSql() {
        noClasses()
                .that()
                .resideInAPackage("..internal.transaction")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.lang\\.(Thread|System)|java\\.(sql|io|nio|time)\\..*"
                        + "|java\\.util\\.concurrent\\.(?!TimeUnit).*|dev\\.pando\\.jdbc\\.internal\\.connection\\..*")
                .check(CLASSES);
    }

    @Test
    void connectionsReadClocksOnlyThroughTheirEnvironment() {
        noClasses()
                .that()
                .resideInAnyPackage("..internal.connection", "..internal.client", "..internal.server")
                .and()
                .haveNameNotMatching(".*\\.(RealEnvironment|.*Test)")
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .check(CLASSES);
    }

    @Test
    void clientAndServerMeetOnlyInTheWireFormat() {
        noClasses()
                .that()
                .resideInAnyPackage("..internal.wire", "..internal.connection", "..internal.client")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("..internal.server", "..internal.member")
                .check(CLASSES);
    }
}
