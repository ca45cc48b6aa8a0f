package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every published module is listed, described and named. */
final class PackagesTest {
    /** The modules that an application gets by depending on {@code pando}. */
    static final List<String> LIBRARY = List.of("pando", "pando-core", "pando-storage", "pando-transport");

    private static final Pattern UNQUALIFIED_EXPORT = Pattern.compile("exports ([\\w.]+);");
    private static final Pattern PUBLIC_TYPE = Pattern.compile("(?m)^public ");
    private static final Pattern TIER = Pattern.compile("@apiNote (Application API|Extension point)");

    @Test
    void bomListsEveryPublishedJar() {
        Project bom = published("pando-bom");
        assertThat(bom.texts("dependencyManagement/dependencies/dependency/artifactId"))
                .containsExactlyElementsOf(Project.published().stream()
                        .filter(Project::hasJar)
                        .map(Project::artifact)
                        .sorted()
                        .toList());
        assertThat(bom.text("version")).isEqualTo(Project.root().text("version"));
    }

    /** The script build-twice relies on this to build every published module. */
    @Test
    void thisModuleDependsOnAllThatIsPublished() {
        Set<String> built = new TreeSet<>(LIBRARY);
        built.addAll(Project.in(Path.of("")).texts("dependencies/dependency/artifactId"));
        assertThat(built)
                .containsAll(published("pando-bom").texts("dependencyManagement/dependencies/dependency/artifactId"));
    }

    @Test
    void publishedPomsHaveANameDescriptionAndLicence() {
        assertThat(Project.root().text("licenses/license/name")).startsWith("Apache License");
        assertThat(published("pando-bom").text("licenses/license/name")).startsWith("Apache License");
        assertThat(Project.published())
                .allSatisfy(project -> assertThat(project.text("name")).isNotEmpty())
                .allSatisfy(project -> assertThat(project.text("description")).isNotEmpty());
    }

    /** A module name that Java derives from the file name changes with that name, which breaks dependent modules. */
    @Test
    void eachJarIsANamedModule() {
        Map<String, String> names = new TreeMap<>();
        Project.published().stream()
                .filter(Project::hasJar)
                .forEach(project -> names.put(project.artifact(), name(project)));
        assertThat(names.values()).doesNotHaveDuplicates().allMatch(name -> name.matches("dev\\.pando(\\..+)?"));
    }

    /** A public type without an API tier is internal, and belongs in a package with a qualified export or none. */
    @Test
    void noInternalTypeIsExportedToApplications() throws IOException {
        List<Path> exported = new ArrayList<>();
        for (Project project : Project.published()) {
            exported.addAll(exportedSources(project.folder().resolve("src/main/java")));
        }
        List<Path> internal = new ArrayList<>();
        for (Path file : exported) {
            String source = Files.readString(file);
            if (PUBLIC_TYPE.matcher(source).find() && !TIER.matcher(source).find()) {
                internal.add(file);
            }
        }
        assertThat(exported).isNotEmpty();
        assertThat(internal).isEmpty();
    }

    /** Returns the source files in the packages that a module exports without qualification. */
    private static List<Path> exportedSources(Path root) throws IOException {
        Path declaration = root.resolve("module-info.java");
        if (!Files.exists(declaration)) {
            return List.of();
        }
        List<Path> sources = new ArrayList<>();
        Matcher export = UNQUALIFIED_EXPORT.matcher(Files.readString(declaration));
        while (export.find()) {
            try (Stream<Path> files = Files.list(root.resolve(export.group(1).replace('.', '/')))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }

    private static String name(Project project) {
        ModuleReference module =
                ModuleFinder.of(project.jar()).findAll().iterator().next();
        if (!module.descriptor().isAutomatic()) {
            return module.descriptor().name();
        }
        try (JarFile jar = new JarFile(project.jar().toFile())) {
            return String.valueOf(jar.getManifest().getMainAttributes().getValue("Automatic-Module-Name"));
        } catch (IOException e) {
            throw new AssertionError(project.jar() + " can't be read.", e);
        }
    }

    private static Project published(String artifact) {
        return Project.published().stream()
                .filter(project -> project.artifact().equals(artifact))
                .findAny()
                .orElseThrow();
    }
}
