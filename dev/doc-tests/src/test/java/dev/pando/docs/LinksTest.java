package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.docs.Page.Section;
import dev.pando.docs.Page.Span;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that every link points to an existing file and, if it has an anchor, to an existing heading. */
final class LinksTest {
    private static final Map<Path, Page> PAGES =
            Documentation.PAGES.stream().collect(Collectors.toMap(Page::file, Function.identity()));

    @Test
    void noLinkIsDead() {
        List<String> dead = new ArrayList<>();
        for (Page page : Documentation.PAGES) {
            for (Span link : page.links()) {
                if (!targetExists(page, link.text())) {
                    dead.add(page.name() + ":" + link.line() + " " + link.text());
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    @Test
    void noPageOfTheSiteLinksToAFileOutsideIt() {
        Path docs = Documentation.ROOT.resolve("docs");
        List<Path> targets = Documentation.PAGES.stream()
                .filter(page -> page.file().startsWith(docs))
                .flatMap(page -> page.links().stream()
                        .filter(link -> !link.text().contains("://"))
                        .map(link -> target(page.file(), link.text())))
                .toList();

        assertThat(targets).isNotEmpty().allMatch(target -> target.startsWith(docs));
    }

    @Test
    void everyPageUnderDocsIsReachedFromItsReadme() {
        Path docs = Documentation.ROOT.resolve("docs");
        List<Path> reached = new ArrayList<>(List.of(docs.resolve("README.md")));
        for (int i = 0; i < reached.size(); i++) {
            Page page = PAGES.get(reached.get(i));
            for (Span link : page == null ? List.<Span>of() : page.links()) {
                Path target = target(reached.get(i), link.text());
                if (!link.text().contains("://") && !reached.contains(target)) {
                    reached.add(target);
                }
            }
        }
        assertThat(reached)
                .containsAll(PAGES.keySet().stream()
                        .filter(file -> file.startsWith(docs))
                        .toList());
    }

    @Test
    void everyPageUnderDocsIsInTheSiteNavigation() throws IOException {
        String config = Files.readString(Documentation.ROOT.resolve("mkdocs.yml"));
        assertThat(Pattern.compile("(?m)[\\w/-]+\\.md$").matcher(config).results())
                .map(found -> "docs/" + found.group())
                .containsExactlyInAnyOrderElementsOf(Documentation.PAGES.stream()
                        .map(Page::name)
                        .filter(name -> name.startsWith("docs/"))
                        .toList());
    }

    /** External links are not checked, so that the build works offline. */
    private static boolean targetExists(Page page, String link) {
        if (link.startsWith("https://")) {
            return true;
        }
        Path target = target(page.file(), link);
        int hash = link.indexOf('#');
        if (hash < 0) {
            return Files.exists(target);
        }
        Page targetPage = PAGES.get(target);
        return targetPage != null
                && targetPage.sections().stream().map(Section::anchor).anyMatch(link.substring(hash + 1)::equals);
    }

    private static Path target(Path from, String link) {
        String file = link.replaceAll("#.*", "");
        return file.isEmpty() ? from : from.resolveSibling(file).normalize();
    }
}
