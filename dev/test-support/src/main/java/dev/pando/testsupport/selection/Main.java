package dev.pando.testsupport.selection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Prints the slow test classes for a change, one per line: the reason, the module and the class.
 *
 * <p>It runs in the project root. Its arguments are a file that lists the project's files, a file that lists the
 * changed ones, and optionally a {@link SlowPart} to add as a sample.
 */
final class Main {
    private Main() {}

    public static void main(String[] args) throws IOException {
        Path root = Path.of(".");
        Areas areas = Areas.read(root);
        List<SlowClass> classes = SlowClass.among(root, Files.readAllLines(Path.of(args[0])));
        List<String> withoutArea = areas.classesWithoutArea(classes);
        if (!withoutArea.isEmpty()) {
            System.err.printf("These slow test classes have no area: %s. Add them to %s.%n", withoutArea, Areas.FILE);
            System.exit(1);
        }

        Selection selection = new Selection(areas, classes);
        List<String> changed = Files.readAllLines(Path.of(args[1]));
        List<Selection.Choice> choices = args.length > 2
                ? selection.forChangeAndSample(changed, SlowPart.parse(args[2]))
                : selection.forChange(changed);
        for (Selection.Choice choice : choices) {
            String reason = choice.reason().name().toLowerCase(Locale.ROOT);
            System.out.println(
                    reason + " " + choice.test().module() + " " + choice.test().name());
        }
    }
}
