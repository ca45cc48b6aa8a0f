package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run reaches only some lines. This test checks that every use of a library exists in the oldest versions. */
@Tag("slow")
final class LinkageTest {
    /** Used only where its absence is handled. */
    private static final String GUARDED = "com.fasterxml.jackson.core.StreamReadConstraints";

    private static final String USES_SERVICES = "dev\\.pando\\.(service|sqlite|jdbc)\\..*";

    private static final JavaClasses LIBRARY = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("test-support"))
            .importPackages("dev.pando");

    @ParameterizedTest
    @CsvSource({
        "slf4j-1, org.slf4j.",
        "slf4j-2, org.slf4j.",
        "jackson-2, com.fasterxml.jackson.",
        "jackson-for-services, com.fasterxml.jackson.",
        "jackson-3, tools.jackson.",
        "sqlite-jdbc, org.sqlite."
    })
    void theLibraryUsesOnlyWhatTheOldestVersionHas(String library, String prefix) throws Exception {
        List<URL> jars = new ArrayList<>();
        for (Path jar : Libraries.oldest(library)) {
            jars.add(jar.toUri().toURL());
        }
        jars.add(JsonTypeInfo.class.getProtectionDomain().getCodeSource().getLocation()); // for Jackson 3
        List<AccessTarget> uses = LIBRARY.stream()
                .filter(user -> library.equals("jackson-3") || !user.getName().contains("Jackson3"))
                .filter(user -> !library.equals("jackson-2") || !user.getName().matches(USES_SERVICES))
                .flatMap(user -> user.getAccessesFromSelf().stream())
                .<AccessTarget>map(JavaAccess::getTarget)
                .filter(target -> target.getFullName().startsWith(prefix))
                .filter(target -> !target.getFullName().contains(GUARDED))
                .toList();

        try (URLClassLoader oldest =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(uses).hasSizeGreaterThan(20);
            assertThat(uses)
                    .filteredOn(use -> !exists(use, oldest))
                    .extracting(AccessTarget::getFullName)
                    .isEmpty();
        }
    }

    private static boolean exists(AccessTarget target, ClassLoader oldest) {
        try {
            Class<?> owner = Class.forName(target.getOwner().getName(), false, oldest);
            String member = target.getFullName().substring(owner.getName().length() + 1);
            return membersOf(owner).anyMatch(member::equals);
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    private static Stream<String> membersOf(Class<?> type) {
        List<String> own = new ArrayList<>();
        Stream.of(type.getDeclaredFields()).forEach(field -> own.add(field.getName()));
        Stream.of(type.getDeclaredMethods())
                .forEach(method -> own.add(method.getName() + list(method.getParameterTypes())));
        Stream.of(type.getDeclaredConstructors())
                .forEach(constructor -> own.add("<init>" + list(constructor.getParameterTypes())));
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(own.stream(), parents.flatMap(LinkageTest::membersOf));
    }

    private static String list(Class<?>[] parameters) {
        return "(" + String.join(", ", Stream.of(parameters).map(Class::getName).toList()) + ")";
    }
}
