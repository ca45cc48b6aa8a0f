package dev.pando.mutants;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A text replacement in one source file.
 *
 * @param module the module that has the file
 * @param name the class, as in {@link SourceModule#edit}
 * @param original the text to replace, which must occur exactly once, ignoring indentation
 * @param replacement the new text
 */
record Edit(SourceModule module, String name, String original, String replacement) {

    /**
     * Returns the edited source.
     *
     * @throws UnusableMutantException if the original text does not occur exactly once
     */
    String applyTo(String source) throws UnusableMutantException {
        Matcher matcher = pattern().matcher(source);
        if (!matcher.find()) {
            throw outdated("is not there any more");
        }
        int start = matcher.start();
        int end = matcher.end();
        if (matcher.find()) {
            throw outdated("is there more than once");
        }
        return source.substring(0, start) + replacement.strip() + source.substring(end);
    }

    private Pattern pattern() {
        return Pattern.compile(original.strip()
                .lines()
                .map(line -> Pattern.quote(line.strip()))
                .collect(Collectors.joining("\\h*\\R\\s*")));
    }

    private UnusableMutantException outdated(String why) {
        String firstLine = original.strip().lines().findFirst().orElse("");
        return new UnusableMutantException(
                Outcome.State.APPLIES_NO_MORE, "%s: '%s' %s.".formatted(module.source(name), firstLine, why));
    }
}
