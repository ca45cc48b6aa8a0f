package dev.pando.testsupport.selection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A test class with at least one test that is tagged {@code slow} or {@code browser}.
 *
 * @param path the source file, relative to the project root
 * @param module the directory of its Maven module
 * @param name the fully qualified name
 * @param source the text of the source file
 */
record SlowClass(String path, String module, String name, String source) {
    /** Matches a Java file outside {@code src/main}. The groups are the module, and the class name with slashes. */
    private static final Pattern TEST_SOURCE = Pattern.compile("(.+?)/src/(?!main/)\\w+/java/(.+)\\.java");

    private static final Pattern SLOW_TAG = Pattern.compile("@(Arch)?Tag\\(\"(slow|browser)\"\\)");

    /** Returns the slow classes among these files, whose paths are relative to the root. Ignores deleted files. */
    static List<SlowClass> among(Path root, List<String> paths) throws IOException {
        List<SlowClass> found = new ArrayList<>();
        for (String path : paths) {
            Matcher parts = TEST_SOURCE.matcher(path);
            if (!parts.matches() || !Files.exists(root.resolve(path))) {
                continue;
            }
            String source = Files.readString(root.resolve(path));
            if (SLOW_TAG.matcher(source).find()) {
                found.add(new SlowClass(path, parts.group(1), parts.group(2).replace('/', '.'), source));
            }
        }
        return found;
    }

    /** Returns the name of the class in this file, if the file is a test or a fixture. */
    static Optional<String> testClassIn(String path) {
        Matcher parts = TEST_SOURCE.matcher(path);
        return parts.matches() ? Optional.of(parts.group(2).replace('/', '.')) : Optional.empty();
    }

    boolean isArchitectureTest() {
        return SlowPart.isArchitectureTest(name);
    }

    /** Returns whether the source refers to the class with this fully qualified name. */
    boolean uses(String className) {
        String ownPackage = name.substring(0, name.lastIndexOf('.') + 1);
        String reference = className.startsWith(ownPackage) ? className.substring(ownPackage.length()) : className;
        return Pattern.compile("\\b" + Pattern.quote(reference) + "\\b")
                .matcher(source)
                .find();
    }
}
