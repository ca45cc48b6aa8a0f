package dev.pando.recipes;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.thread.DaemonTimer;
import dev.pando.recipes.thread.ListenerQueue;
import dev.pando.recipes.thread.RecipeThreads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the recipes' dependencies, and that their state machines use no source of nondeterminism. */
@Tag("slow")
final class ArchitectureTest {
    private static final JavaClasses RECIPES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("dev.pando.recipes");

    @Test
    void recipesDependOnlyOnThePublicApi() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("dev.pando.recipes..", "dev.pando", "java..", "org.jspecify..", "org.slf4j")
                .check(RECIPES);
    }

    @Test
    void packagesAreFreeOfCycles() {
        SlicesRuleDefinition.slices()
                .matching("dev.pando.(**)")
                .should()
                .beFreeOfCycles()
                .check(RECIPES);
    }

    @Test
    void stateMachinesUseNoClockRandomnessThreadsOrIo() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(
                        RecipeThreads.class,
                        DaemonTimer.class,
                        Calls.class,
                        LockRelease.class,
                        ListenerQueue.class,
                        FencedLock.class,
                        FencedLocks.class)
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.(time\\.(Clock|Instant)|lang\\.Thread|util\\.(Random|UUID|HashMap|HashSet))")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net..", "java.nio.file..", "java.nio.channels..")
                .check(RECIPES);
    }

    @Test
    void recipesDoNotPrint() {
        noClasses()
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(RECIPES);
    }
}
