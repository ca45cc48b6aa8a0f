package dev.pando.compatibility.api;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names that a release's user docs mention, which tell whether those docs showed a type to users.
 *
 * @param words the identifiers in the code blocks and the inline code
 */
record Manual(Set<String> words) {
    private static final Pattern CODE = Pattern.compile("```.*?```|`[^`]+`", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("\\w+");

    /** Reads the user docs from the release's commit. */
    static Manual of(Build release) throws IOException, InterruptedException {
        String line = Files.readAllLines(Repository.gateFile("releases.txt")).stream()
                .filter(each -> each.endsWith(" " + release.name()))
                .findFirst()
                .orElseThrow();
        String commit = line.substring(0, line.indexOf(' '));
        return parse(Repository.run(
                "git",
                "grep",
                "-h",
                "",
                commit,
                "--",
                "README.md",
                "docs/*.md",
                ":!docs/internals",
                ":!docs/releasing.md"));
    }

    static Manual parse(String markdown) {
        return new Manual(CODE.matcher(markdown)
                .results()
                .flatMap(code -> WORD.matcher(code.group()).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet()));
    }

    /** Returns whether the docs name this type, or the top-level type that encloses it. */
    boolean shows(String binaryName) {
        String simpleNames = binaryName.substring(binaryName.lastIndexOf('.') + 1);
        return words.contains(simpleNames.split("\\$", -1)[0]);
    }
}
