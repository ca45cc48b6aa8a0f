package dev.pando.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the exported API with its checked-in listings, so that every change of it appears in review. */
final class SignaturesTest {
    /** Releases 0.1 and 0.2 exported some internal types, which must stay. */
    private static final String INTERNAL_TYPE_AFTER_0_2 = ".*\\[Internal, since (?!0\\.[12]]).*";

    /** The SHA-256 of the sorted internal declarations of release 0.7. */
    private static final String RELEASED_INTERNALS = "0098c45909d3dd61b66302dddf5bdfbc3148c045722f4a2660c441eb5551c4fd";

    private static final String ADDITIONS = "dev/release-checks/internal-additions.txt";

    @TempDir
    Path sources;

    static List<Project> modules() {
        return Project.published().stream().filter(Project::hasJar).toList();
    }

    @ParameterizedTest
    @MethodSource("modules")
    void listingMatchesTheSources(Project module) throws IOException {
        Path listing = Project.root()
                .folder()
                .resolve(Signatures.DIRECTORY)
                .resolve(module.folder().getFileName() + ".txt");
        String actual = Signatures.of(module.folder().resolve("src/main/java"));

        assertThat(listing)
                .as("if the API change is intended, run dev/release-checks/signatures and commit the result")
                .usingCharset(UTF_8)
                .hasContent(actual);
        assertThat(actual.lines())
                .as("new internal types belong in packages with qualified exports")
                .noneMatch(line -> line.matches(INTERNAL_TYPE_AFTER_0_2));
    }

    @Test
    void eachNewInternalDeclarationHasARecordedReason() throws Exception {
        Path root = Project.root().folder();
        Set<String> internals = new TreeSet<>();
        try (Stream<Path> listings = Files.list(root.resolve(Signatures.DIRECTORY))) {
            for (Path listing : listings.toList()) {
                internals.addAll(internalDeclarations(Files.readAllLines(listing)));
            }
        }
        for (String line : Files.readAllLines(root.resolve(ADDITIONS))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                assertThat(line).as("a declaration and its reason").matches(".+ [|] \\S.*");
                boolean wasListed = internals.remove(line.substring(0, line.indexOf(" | ")));
                assertThat(wasListed).as("the listings have %s", line).isTrue();
            }
        }

        byte[] hash = MessageDigest.getInstance("SHA-256")
                .digest(String.join("\n", internals).getBytes(UTF_8));

        assertThat(HexFormat.of().formatHex(hash))
                .as(
                        "an internal type has changed: see `git diff %s`. Move the addition to a package with a qualified"
                                + " export, or give its reason in %s",
                        Signatures.DIRECTORY, ADDITIONS)
                .isEqualTo(RELEASED_INTERNALS);
    }

    /** Returns the headings of the internal types, and their members, each after the name of its type. */
    private static List<String> internalDeclarations(List<String> listing) {
        List<String> declarations = new ArrayList<>();
        String heading = "";
        for (String line : listing) {
            boolean isMember = line.startsWith(" ");
            if (!isMember) {
                heading = line;
            }
            if (heading.contains("[Internal")) {
                declarations.add(isMember ? heading.substring(0, heading.indexOf('[')) + line.strip() : line);
            }
        }
        return declarations;
    }

    @Test
    void listingHasOnlyExportedDeclarationsInOrder() throws IOException {
        write("module-info.java", "module m { exports a; exports b to n; }");
        write("b/Qualified.java", "package b; public class Qualified {}");
        write("a/Local.java", "package a; class Local { public void run() {} }");
        write("a/Store.java", """
            package a;
            /**
             * @apiNote Extension point.
             * @since 0.3
             */
            public interface Store<T> extends AutoCloseable {
                default void put(T... values) throws IOException {}
                @Nullable T get(List<String> keys);
                private void check() {}
                record Size(long bytes) { static int local; }
                enum Mode { FAST }
            }
            """);

        assertThat(Signatures.of(sources)).isEqualTo("""
            # Generated by dev/release-checks/signatures.

            a.Store [Extension point, since 0.3]: interface<T> extends AutoCloseable
              get(List<String>): @Nullable T
              put(T...): default void throws IOException

            a.Store.Mode [Extension point]: enum
              FAST: static final Mode

            a.Store.Size [Extension point]: record(long bytes)
            """);
    }

    @Test
    void typeWithoutTierOrReleaseIsRejected() throws IOException {
        write("a/A.java", "package a; /** @since 0.3 */ public class A {}");
        assertThatThrownBy(() -> Signatures.of(sources)).hasMessageStartingWith("a.A has no tier");

        write("a/A.java", "package a; /** @apiNote Application API. */ public class A {}");
        assertThatThrownBy(() -> Signatures.of(sources)).hasMessageStartingWith("a.A has no @since");
    }

    private void write(String name, String text) throws IOException {
        Path file = sources.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
