package dev.pando.mutants;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A module whose sources are mutated, and whose own tests are its rule tests. */
enum SourceModule {
    CORE("pando-core", "dev/pando/core"),
    STORAGE("pando-storage", "dev/pando/storage"),
    TRANSPORT("pando-transport", "dev/pando/transport"),
    RAFT("pando-runtime", "dev/pando"),
    RECIPES("pando-recipes", "dev/pando/recipes"),
    SERVICE("pando-service", "dev/pando/service"),
    SQLITE("pando-sqlite", "dev/pando/sqlite"),
    JDBC("pando-jdbc", "dev/pando/jdbc"),
    HTTP("pando-http", "dev/pando/http"),
    CLI("pando-cli", "dev/pando/cli"),
    TESTKIT("pando-testkit", "dev/pando/testkit"),
    CAMPAIGNS("pando-campaigns", "dev/pando/campaigns");

    /** The modules whose tests are the scenarios. They are never mutated. */
    static final List<SourceModule> WITH_SCENARIOS = List.of(TESTKIT, CAMPAIGNS);

    private final String folder;
    private final String basePackage;

    SourceModule(String folder, String basePackage) {
        this.folder = folder;
        this.basePackage = basePackage;
    }

    /**
     * Creates an edit of one of this module's classes.
     *
     * @param name the class, relative to the module's base package, such as {@code wal/format/VoteFile}
     */
    Edit edit(String name, String original, String replacement) {
        return new Edit(this, name, original, replacement);
    }

    /** Returns the source file's path relative to the project root. */
    Path source(String name) {
        return Path.of(folder, "src", "main", "java").resolve(relative(name));
    }

    /** Returns the source file's path relative to a source directory. */
    Path relative(String name) {
        return Path.of(basePackage).resolve(name + ".java");
    }

    /** Returns whether the simulator and the scenarios run any of its code. */
    boolean isSimulated() {
        return this != RECIPES && this != SERVICE && this != SQLITE && this != JDBC && this != HTTP && this != CLI;
    }

    /** Returns the working directory of its tests, which is the same as under Maven. */
    Path directory(Path root) {
        return root.resolve(folder);
    }

    Path testClasses(Path root) {
        return directory(root).resolve("target").resolve("test-classes");
    }

    boolean hasTest(Path root, String className) {
        return Files.exists(testClasses(root).resolve(className.replace('.', '/') + ".class"));
    }

    /** Returns this module's test classes, and those of the modules whose fixtures they use. */
    List<Path> testClassPath(Path root) {
        return switch (this) {
            case RAFT -> List.of(testClasses(root), STORAGE.testClasses(root), TRANSPORT.testClasses(root));
            case HTTP -> List.of(testClasses(root), TRANSPORT.testClasses(root));
            case CAMPAIGNS -> List.of(testClasses(root), TESTKIT.testClasses(root));
            default -> List.of(testClasses(root));
        };
    }
}
