package dev.pando.compatibility.surface;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.surface.Surface.Category;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Collects what the published jars declare: module names, exports, transitive requirements and Spring properties. */
final class JarMetadata {
    private static final String SPRING_METADATA = "META-INF/spring-configuration-metadata.json";

    private JarMetadata() {}

    static void add(Build build, Surface surface) throws IOException {
        for (ModuleDescriptor module : build.modules()) {
            Build.exportedPackages(module)
                    .forEach(name -> surface.add(Category.MODULE, module.name() + " exports " + name));
            module.requires().stream()
                    .filter(required -> required.modifiers().contains(ModuleDescriptor.Requires.Modifier.TRANSITIVE))
                    .forEach(required ->
                            surface.add(Category.MODULE, module.name() + " requires transitive " + required.name()));
        }
        for (Path path : build.publishedJars()) {
            try (ZipFile jar = new ZipFile(path.toFile())) {
                ZipEntry metadata = jar.getEntry(SPRING_METADATA);
                if (metadata != null) {
                    Json.parse(new String(jar.getInputStream(metadata).readAllBytes(), UTF_8))
                            .path("properties")
                            .forEach(property -> surface.add(
                                    Category.SPRING_PROPERTY,
                                    property.required("name").asText()));
                }
            }
        }
    }
}
