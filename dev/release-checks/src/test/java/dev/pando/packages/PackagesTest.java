package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/** What is published: every module is present, described and named. */
final class PackagesTest {
    /** What a program gets that depends on {@code pando}. */
    static final List<String> LIBRARY = List.of("pando", "pando-core", "pando-storage", "pando-transport");

    @Test
    void theBillOfMaterialsHasAllThatIsPublished() {
        Project bom = published("pando-bom");
        assertThat(bom.texts("dependencyManagement/dependencies/dependency/artifactId"))
                .containsExactlyElementsOf(Project.published().stream()
                        .filter(Project::hasJar)
                        .map(Project::artifact)
                        .sorted()
                        .toList());
        assertThat(bom.text("version")).isEqualTo(Project.root().text("version"));
    }

    /** So that whoever builds this module and what it depends on, as build-twice does, has built all that is published. */
    @Test
    void thisModuleDependsOnAllThatIsPublished() {
        Set<String> built = new TreeSet<>(LIBRARY);
        built.addAll(Project.in(Path.of("")).texts("dependencies/dependency/artifactId"));
        assertThat(built)
                .containsAll(published("pando-bom").texts("dependencyManagement/dependencies/dependency/artifactId"));
    }

    @Test
    void eachPomSaysWhatItIs() {
        assertThat(Project.root().text("licenses/license/name")).startsWith("Apache License");
        assertThat(published("pando-bom").text("licenses/license/name")).startsWith("Apache License");
        assertThat(Project.published())
                .allSatisfy(project -> assertThat(project.text("name")).isNotEmpty())
                .allSatisfy(project -> assertThat(project.text("description")).isNotEmpty());
    }

    /** A name that follows from the file's, as Java makes it up, changes with that, and breaks whoever requires it. */
    @Test
    void eachJarIsANamedModule() {
        Map<String, String> names = new TreeMap<>();
        Project.published().stream()
                .filter(Project::hasJar)
                .forEach(project -> names.put(project.artifact(), name(project)));
        assertThat(names.values()).doesNotHaveDuplicates().allMatch(name -> name.matches("dev\\.pando(\\..+)?"));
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
