package dev.pando.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code docs/api.md}: the public types that programs use, what each is for, and where a page shows it at work. */
final class TypesReference {
    static final String PAGE = "docs/api.md";

    private static final Map<String, String> PACKAGES = packages();

    private static final Pattern PUBLIC = Pattern.compile(
            "(?m)^public (?:abstract |final |sealed |non-sealed )*(?:class|interface|record|enum) (\\w+)");

    private static final String HEAD = """
        # Types

        <!-- Written from the code by `dev/doc-tests/site --references`: change the Javadoc of the types, or the examples on the pages, instead. -->

        What programs use, and where it is shown at work. The Javadoc says the rest: units, ranges, threads, errors.

            Of other packages, `Reconfiguration`, `Change` and `MemberId` are shown in [Growing a cluster](growing.md), `TlsOptions` in
            [Security](security.md), and the starter's types in [Spring Boot](spring-boot.md).
        """;

    private TypesReference() {}

    /** Where the sources of a package are, by its name. */
    private static Map<String, String> packages() {
        Map<String, String> packages = new LinkedHashMap<>();
        packages.put("dev.pando", "pando-raft");
        packages.put("dev.pando.json", "pando-raft");
        packages.put("dev.pando.recipes", "pando-recipes");
        packages.put("dev.pando.http", "pando-http");
        packages.put("dev.pando.micrometer", "pando-micrometer");
        packages.put("dev.pando.testkit", "pando-testkit");
        return packages;
    }

    static String write(Path root, List<Page> pages) throws IOException {
        StringBuilder text = new StringBuilder(HEAD);
        for (Map.Entry<String, String> each : PACKAGES.entrySet()) {
            text.append("\n## ").append(each.getKey()).append("\n\n| | | example |\n| --- | --- | --- |\n");
            List<Path> sources = sources(root, each.getKey());
            JavadocText javadoc = JavadocText.read(sources);
            for (String type : publicTypes(sources)) {
                String example = example(type, pages)
                        .map(snippet -> "[%s](%s)".formatted(title(snippet, pages), link(snippet)))
                        .orElse("");
                text.append("| `%s` | %s | %s |\n"
                        .formatted(
                                type,
                                JavadocText.firstSentence(javadoc.of(type)).replace("|", "\\|"),
                                example));
            }
        }
        return text.toString();
    }

    /** Those that no page has an example of. */
    static List<String> withoutExample(Path root, List<Page> pages) throws IOException {
        List<String> without = new ArrayList<>();
        for (String packageName : PACKAGES.keySet()) {
            for (String type : publicTypes(sources(root, packageName))) {
                if (example(type, pages).isEmpty()) {
                    without.add(packageName + "." + type);
                }
            }
        }
        return without;
    }

    private static List<Path> sources(Path root, String packageName) throws IOException {
        Path folder = root.resolve(PACKAGES.get(packageName) + "/src/main/java/" + packageName.replace('.', '/'));
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        }
    }

    private static List<String> publicTypes(List<Path> sources) throws IOException {
        List<String> types = new ArrayList<>();
        for (Path source : sources) {
            Matcher type = PUBLIC.matcher(Files.readString(source));
            if (type.find()) {
                types.add(type.group(1));
            }
        }
        return types;
    }

    /** The first that names it, in the order in which {@code docs/README.md} has the pages. */
    private static Optional<Snippet> example(String type, List<Page> pages) {
        Pattern name = Pattern.compile("\\b" + type + "\\b");
        return pages.stream()
                .filter(page -> page.name().startsWith("docs/"))
                .sorted(Comparator.comparing(page -> place(page, pages)))
                .flatMap(page -> page.snippets().stream())
                .filter(snippet -> snippet.language().equals("java"))
                .filter(snippet -> name.matcher(snippet.text()).find())
                .findFirst();
    }

    private static int place(Page page, List<Page> pages) {
        String file = page.name().replaceFirst("^docs/", "");
        List<String> links = pages.stream()
                .filter(each -> each.name().equals("docs/README.md"))
                .flatMap(each -> each.links().stream())
                .map(Page.Piece::text)
                .toList();
        return links.contains(file) ? links.indexOf(file) : links.size();
    }

    private static String title(Snippet snippet, List<Page> pages) {
        return pages.stream()
                .filter(page -> page.name().equals(snippet.page()))
                .map(Page::title)
                .findFirst()
                .orElseThrow();
    }

    private static String link(Snippet snippet) {
        return snippet.page().replaceFirst("^docs/", "") + "#" + snippet.section();
    }
}
