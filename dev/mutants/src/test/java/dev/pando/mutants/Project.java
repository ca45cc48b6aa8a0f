package dev.pando.mutants;

import java.nio.file.Path;

/** Locates the project root from the module directory, in which tests run. */
final class Project {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private Project() {}
}
