package dev.pando.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.compatibility.harness.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares two versions of a small module, which exports the package {@code api} but not {@code internal}. */
class ApiCheckTest {
    private static final Manual MANUAL = Manual.parse("Call `Api`.");

    @TempDir
    Path directory;

    @Test
    void reportsRemovedTypesMethodsAndFields() throws IOException {
        assertThat(problems(
                        "public static class A { public int f; public void m(int i) {} } public static class B {}",
                        "public static class A {}"))
                .containsExactlyInAnyOrder(
                        "api.Api$A#f: FIELD_REMOVED", "api.Api$A#m(int): METHOD_REMOVED", "api.Api$B: CLASS_REMOVED");
    }

    @Test
    void reportsANewAbstractMethodEvenIfItsParameterTypeIsNew() throws IOException {
        assertThat(problems("public interface I {}", "public interface I { void m(N n); } public static class N {}"))
                .containsExactly("api.Api$I#m(api.Api$N): METHOD_ADDED_TO_INTERFACE");
    }

    @Test
    void reportsARecordThatLosesItsConstructor() throws IOException {
        assertThat(problems("public record R(int a) {}", "public record R(int a, int b) {}"))
                .containsExactly("api.Api$R#Api$R(int): CONSTRUCTOR_REMOVED");
    }

    @Test
    void reportsChangesThatBreakOnlySources() throws IOException {
        assertThat(problems(
                        "public interface I { void m(); java.util.List<String> n(); }",
                        "public interface I { void m() throws Exception; java.util.List<Long> n(); }"))
                .containsExactlyInAnyOrder(
                        "api.Api$I#m(): METHOD_NOW_THROWS_CHECKED_EXCEPTION",
                        "api.Api$I#n(): METHOD_RETURN_TYPE_GENERICS_CHANGED");
    }

    @Test
    void reportsALostPublicSupertype() throws IOException {
        assertThat(problems(
                        "public interface I {} public static class A implements I {} public static class B extends A {}",
                        "public interface I {} public static class A {} public static class B {}"))
                .contains(
                        "api.Api$A, interface api.Api$I: INTERFACE_REMOVED",
                        "api.Api$B, superclass: SUPERCLASS_REMOVED");
    }

    @Test
    void acceptsAdditions() throws IOException {
        assertThat(problems("public interface I { void m(); } public record R(int a) {} public enum E { A }", """
                        public interface I { default void m() {} default void n() {} }
                        public record R(int a, int b) { public R(int a) { this(a, 0); } }
                        public enum E { A, B }
                        public interface J { void m(); }
                        """))
                .isEmpty();
    }

    @Test
    void acceptsADefaultMethodThatChoosesBetweenTwoInheritedOnes() throws IOException {
        assertThat(problems("public interface I {} public interface K extends I {}", """
                        public interface I { default void m() {} }
                        public interface J { default void m() {} }
                        public interface K extends I, J { default void m() { I.super.m(); } }
                        """))
                .isEmpty();
    }

    @Test
    void acceptsChangesToPackagePrivateMembers() throws IOException {
        assertThat(problems(
                        "public static final class A { int f; A(int i) {} void m() {} }",
                        "public static final class A { A(long l, int i) {} }"))
                .isEmpty();
    }

    @Test
    void acceptsRenamedInternalTypes() throws IOException {
        String source = """
                interface Hidden%1$s { long n(); }
                static class Base%1$s {}
                public record R(long n) implements Hidden%1$s {}
                public static class A extends Base%1$s { public A(internal.%1$s engine) {} }
                """;

        assertThat(problems(source.formatted("Old"), source.formatted("New"))).isEmpty();
    }

    @Test
    void ignoresATypeThatTheManualDoesNotShow() throws IOException {
        Build release = build("Old", "public void removed() {}");
        Manual manual = Manual.parse("The Api is named only in prose, and `Other` in code.");

        assertThat(ApiCheck.run(release, build("New", ""), manual, List.of()).problems())
                .containsExactly("the release's docs show no exported type");
    }

    @Test
    void reportsOnlyTheBreaksThatAreNotAccepted() throws IOException {
        Build release = build("Old", "public void accepted() {} public void other() {}");
        List<Pattern> accepted = List.of(Pattern.compile("api.Api#accepted"));

        assertThat(ApiCheck.run(release, build("New", ""), MANUAL, accepted).problems())
                .containsExactly("api.Api#other(): METHOD_REMOVED");
    }

    private List<String> problems(String released, String current) throws IOException {
        return ApiCheck.run(build("Old", released), build("New", current), MANUAL, List.of())
                .problems();
    }

    /** Builds a module with the given members of {@code api.Api}, and an internal class named after the build. */
    private Build build(String name, String members) throws IOException {
        Path root = Files.createDirectories(directory.resolve(name));
        String classes = root.resolve("classes").toString();
        List<String> javac = new ArrayList<>(List.of("-d", classes, "-proc:none", "-nowarn"));
        javac.add(write(root, "module-info.java", "module sample { exports api; }"));
        javac.add(write(root, "Api.java", "package api; public class Api { " + members + " }"));
        javac.add(write(root, name + ".java", "package internal; public class " + name + " {}"));
        run("javac", javac);
        Path jar = Files.createDirectory(root.resolve("lib")).resolve("sample.jar");
        run("jar", List.of("--create", "--file", jar.toString(), "-C", classes, "."));
        Build build = new Build(root);
        Files.copy(jar, build.cliJar());
        return build;
    }

    private static String write(Path root, String file, String source) throws IOException {
        return Files.writeString(root.resolve(file), source).toString();
    }

    private static void run(String tool, List<String> arguments) {
        assertThat(ToolProvider.findFirst(tool)
                        .orElseThrow()
                        .run(System.out, System.err, arguments.toArray(String[]::new)))
                .isZero();
    }
}
