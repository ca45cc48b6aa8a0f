package dev.pando.testsupport.selection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The content of {@code .ci/areas}, whose header describes the format.
 *
 * @param all the areas, in the order of the file
 */
record Areas(List<Area> all) {
    static final String FILE = ".ci/areas";

    private static final Pattern SPACES = Pattern.compile("\\s+");

    /**
     * Some source files, and the slow test classes that check them.
     *
     * @param tests the most relevant first
     */
    record Area(List<Glob> sources, List<Glob> tests) {
        boolean hasSource(String path) {
            return sources.stream().anyMatch(source -> source.matches(path));
        }

        /** Returns this area's classes among the given ones, the most relevant first. */
        List<SlowClass> testsAmong(List<SlowClass> classes) {
            return tests.stream()
                    .flatMap(pattern -> classes.stream().filter(test -> pattern.matches(test.name())))
                    .distinct()
                    .toList();
        }
    }

    static Areas read(Path root) throws IOException {
        return parse(Files.readString(root.resolve(FILE)));
    }

    /** @throws IllegalArgumentException if an area lacks sources or tests */
    static Areas parse(String text) {
        List<Area> areas = new ArrayList<>();
        List<String> lines = text.lines()
                .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                .toList();
        int next = 0;
        while (next < lines.size()) {
            List<String> rest = lines.subList(next, lines.size());
            List<String> sources =
                    rest.stream().takeWhile(line -> !isIndented(line)).toList();
            List<String> tests = rest.stream()
                    .skip(sources.size())
                    .takeWhile(Areas::isIndented)
                    .toList();
            if (sources.isEmpty() || tests.isEmpty()) {
                throw new IllegalArgumentException(
                        "An area in %s needs lines of sources, and then indented lines of tests: %s"
                                .formatted(FILE, rest.get(0).strip()));
            }
            areas.add(new Area(
                    words(sources).stream().map(Glob::ofPaths).toList(),
                    words(tests).stream().map(Glob::ofClasses).toList()));
            next += sources.size() + tests.size();
        }
        return new Areas(areas);
    }

    private static boolean isIndented(String line) {
        return Character.isWhitespace(line.charAt(0));
    }

    private static List<String> words(List<String> lines) {
        return lines.stream().map(String::strip).flatMap(SPACES::splitAsStream).toList();
    }

    /** Returns the first area that has this file. */
    Optional<Area> of(String path) {
        return all.stream().filter(area -> area.hasSource(path)).findFirst();
    }

    /** Returns the names of the classes that no area lists. Architecture tests always run, so they need no area. */
    List<String> classesWithoutArea(List<SlowClass> classes) {
        List<Glob> patterns =
                all.stream().flatMap(area -> area.tests().stream()).toList();
        return classes.stream()
                .filter(test -> !test.isArchitectureTest())
                .map(SlowClass::name)
                .filter(name -> patterns.stream().noneMatch(pattern -> pattern.matches(name)))
                .toList();
    }

    /** Returns the patterns that have no effect: they match no slow class, or no file that is in their area. */
    List<String> unusedPatterns(List<String> paths, List<SlowClass> classes) {
        List<String> unused = new ArrayList<>();
        List<String> unclaimed = new ArrayList<>(paths);
        for (Area area : all) {
            area.sources().stream()
                    .filter(pattern -> unclaimed.stream().noneMatch(pattern::matches))
                    .forEach(pattern -> unused.add(pattern.text()));
            area.tests().stream()
                    .filter(pattern -> classes.stream().map(SlowClass::name).noneMatch(pattern::matches))
                    .forEach(pattern -> unused.add(pattern.text()));
            unclaimed.removeIf(area::hasSource);
        }
        return unused;
    }
}
