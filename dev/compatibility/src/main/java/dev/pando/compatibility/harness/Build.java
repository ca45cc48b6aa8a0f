package dev.pando.compatibility.harness;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jars of one version of Pando: {@code pando.jar}, the published jars in {@code lib/}, and the drivers that it
 * depends on: {@code rocksdbjni.jar} from 0.3 on, and {@code sqlite-jdbc.jar} from 0.5 on.
 */
public record Build(Path directory) {
    private static final String CURRENT = "current";

    /** The version of a release, such as "0.2", or "current". */
    public String name() {
        return directory.getFileName().toString();
    }

    /** Whether this is the given release or a later one. The current build is later than every release. */
    public boolean isAtLeast(String version) {
        return name().equals(CURRENT) || Arrays.compare(numbers(name()), numbers(version)) >= 0;
    }

    /** Returns the given release and the later ones. */
    public static List<Build> since(String version, List<Build> releases) {
        return releases.stream().filter(release -> release.isAtLeast(version)).toList();
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }

    /** The executable jar of the CLI, which also contains the library, the recipes and their dependencies. */
    public Path cliJar() {
        return directory.resolve("pando.jar");
    }

    public List<Path> publishedJars() throws IOException {
        try (Stream<Path> jars = Files.list(directory.resolve("lib"))) {
            return jars.sorted().toList();
        }
    }

    /** Returns this build's jars of services, RocksDB, SQLite and the JDBC driver. The CLI's jar has none of them. */
    public List<Path> serviceAndStoreJars() throws IOException {
        Stream<Path> modules = publishedJars().stream()
                .filter(jar -> jar.getFileName().toString().matches("pando-(jdbc|rocksdb|service|sqlite)-.*"));
        Stream<Path> drivers = Stream.of("rocksdbjni.jar", "sqlite-jdbc.jar")
                .map(directory::resolve)
                .filter(Files::exists);
        return Stream.concat(modules, drivers).toList();
    }

    public String mainClass() throws IOException {
        try (JarFile jar = new JarFile(cliJar().toFile())) {
            return jar.getManifest().getMainAttributes().getValue(Attributes.Name.MAIN_CLASS);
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
