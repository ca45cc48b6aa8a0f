package dev.pando.compatibility.harness;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jars of one version of Pando: {@code pando.jar}, and the published jars in {@code lib/}. */
public record Build(Path directory) {
    /** The version of a release, such as "0.2", or "current". */
    public String name() {
        return directory.getFileName().toString();
    }

    /** Whether this is 0.1, which has no hosts, no backups of compacted logs and only protocol level 1. */
    public boolean isFirstRelease() {
        return name().equals("0.1");
    }

    /** The executable jar of the CLI, which also contains the library and all its dependencies. */
    public Path cliJar() {
        return directory.resolve("pando.jar");
    }

    public List<Path> publishedJars() throws IOException {
        try (Stream<Path> jars = Files.list(directory.resolve("lib"))) {
            return jars.sorted().toList();
        }
    }

    public List<ModuleDescriptor> modules() {
        return ModuleFinder.of(directory.resolve("lib")).findAll().stream()
                .map(ModuleReference::descriptor)
                .toList();
    }

    /** The packages that a module exports without qualification. An automatic module exports all its packages. */
    public static Set<String> exportedPackages(ModuleDescriptor module) {
        if (module.isAutomatic()) {
            return module.packages();
        }
        return module.exports().stream()
                .filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .collect(Collectors.toSet());
    }
}
