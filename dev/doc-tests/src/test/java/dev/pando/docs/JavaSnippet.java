package dev.pando.docs;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A block of Java from a page, made into a source that compiles, line for line. Types stay as they are. Statements become the method
 * of a {@link Scene}, which has whatever a reader takes for granted: {@code member}, {@code dir}, {@code client}.
 *
 * @param packageName of its page: what one block declares the others know
 */
record JavaSnippet(Snippet snippet, String packageName, String className, boolean isType) {
    private static final String IMPORTS = "import static java.nio.charset.StandardCharsets.UTF_8; import dev.pando.*;"
            + " import java.io.*; import java.nio.file.*; import java.time.*; import java.util.*;"
            + " import java.util.concurrent.*; ";

    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;");
    private static final Pattern TYPE =
            Pattern.compile("(?m)^public (?:(?:final|abstract|sealed) )*(?:class|interface|record|enum) (\\w+)");

    /** An address in a call that says where a member listens, or is to be found by others: this machine's. */
    private static final Pattern HERE =
            Pattern.compile("\\b(start|join|resume|restore|advertise)\\((\"[\\w.]*:\\d+\")");

    private static final Pattern PORT = Pattern.compile("(?<!here\\()\":\\d+\"");

    private static final Pattern THERE = Pattern.compile("(?<!here\\()\"[\\w.-]+:\\d+\"");
    private static final Pattern PATH = Pattern.compile("Path\\.of\\(\"(/[^\"]*)\"\\)");
    private static final Pattern OPENED = Pattern.compile("(?m)^(?:Member|PandoClient) (\\w+) =");

    /** Machines that a snippet uses: those of the other members have to be the same. */
    private static final Pattern MACHINE = Pattern.compile("\\b(\\w+)\\.TYPE\\b");

    private static final Pattern RECIPE =
            Pattern.compile("\\b(Replicated\\w+|LeaderElection)\\.(?:of|register)\\(\\w+, (\"[^\"]+\")");

    static JavaSnippet of(Snippet snippet) {
        String packageName = "page." + snippet.page().replaceAll("\\W", "_").toLowerCase(java.util.Locale.ROOT);
        Matcher type = TYPE.matcher(snippet.text());
        boolean isType = type.find();
        return new JavaSnippet(snippet, packageName, isType ? type.group(1) : "Line" + snippet.line(), isType);
    }

    /** Its first line is the snippet's, so that what the compiler says of a line is easily found. */
    String source() {
        String text = onThisMachine(snippet.text());
        String head = "package " + packageName + "; " + IMPORTS;
        if (isType) {
            return head + text;
        }
        return head
                + String.join(" ", imports())
                + " public final class " + className + " extends dev.pando.docs.Scene {"
                + " protected RaftOptions machines(RaftOptions options) { " + machines() + " return options; }"
                + " public void play() throws Exception { " + given()
                + IMPORT.matcher(text).replaceAll("")
                + opened() + "}}";
    }

    private List<String> imports() {
        return IMPORT.matcher(snippet.text())
                .results()
                .map(result -> result.group())
                .toList();
    }

    private static String onThisMachine(String text) {
        String here = HERE.matcher(text).replaceAll("$1(dev.pando.docs.Scene.here($2)");
        here = PORT.matcher(here).replaceAll(found -> "dev.pando.docs.Scene.here(" + found.group() + ")");
        String there = THERE.matcher(here).replaceAll(found -> "dev.pando.docs.Scene.there(" + found.group() + ")");
        return PATH.matcher(there).replaceAll("dev.pando.docs.Scene.path(\"$1\")");
    }

    /** What the snippet names and does not declare, taken from the scene. */
    private String given() {
        StringBuilder given = new StringBuilder();
        for (String name : Scene.NAMES) {
            boolean isUsed = Pattern.compile("(?<![.\\w\"])" + name + "\\b(?!\\s*(?:\\(|->))")
                    .matcher(code())
                    .find();
            boolean isDeclared = Pattern.compile("[\\w>\\]] " + name + "(?: =|;| :|\\))")
                    .matcher(code())
                    .find();
            if (isUsed && !isDeclared) {
                given.append("var ").append(name).append(" = ").append(name).append("(); ");
            }
        }
        return given.toString();
    }

    private String code() {
        return snippet.text().replaceAll("//.*", "").replaceAll("\"[^\"]*\"", "\"\"");
    }

    private String machines() {
        Set<String> registered = new LinkedHashSet<>();
        Matcher machine = MACHINE.matcher(snippet.text());
        while (machine.find()) {
            registered.add("options = options.machine(" + machine.group() + ", " + machine.group(1) + "::new);");
        }
        Matcher recipe = RECIPE.matcher(snippet.text());
        while (recipe.find()) {
            registered.add(
                    "options = dev.pando.recipes." + recipe.group(1) + ".register(options, " + recipe.group(2) + ");");
        }
        return String.join(" ", registered);
    }

    /** Whatever was opened and is left open, for the scene to close. */
    private String opened() {
        return OPENED.matcher(snippet.text())
                .results()
                .map(found -> "leftOpen(" + found.group(1) + ");")
                .collect(Collectors.joining());
    }
}
