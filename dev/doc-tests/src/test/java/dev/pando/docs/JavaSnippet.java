package dev.pando.docs;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns a Java code block into a compilable source with the same line numbers. A type declaration stays as it is.
 * Statements become a method of a {@link Scene}, which supplies undeclared variables such as {@code member}, {@code
 * dir} and {@code client}.
 *
 * @param packageName one package per page, so that a page's snippets see each other's types. The tutorial's pages share
 *     one package
 */
record JavaSnippet(Snippet snippet, String packageName, String className, boolean isType) {
    private static final String IMPORTS = "import static java.nio.charset.StandardCharsets.UTF_8; import dev.pando.*;"
            + " import java.io.*; import java.nio.file.*; import java.time.*; import java.util.*;"
            + " import java.util.concurrent.*; ";

    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;");
    private static final Pattern TYPE =
            Pattern.compile("(?m)^public (?:(?:final|abstract|sealed) )*(?:class|interface|record|enum) (\\w+)");

    /** Matches the address that a member started by the snippet listens on or advertises. */
    private static final Pattern LISTEN_ADDRESS =
            Pattern.compile("\\b(start|join|resume|restore|advertise)\\((\"[\\w.]*:\\d+\")");

    /** Matches a list of peers. The snippet's member becomes the only one, so that it does not wait for others. */
    private static final Pattern PEERS = Pattern.compile("\\.peers\\(\"[^)]*\\)");

    /** Matches the default options, and the {@code Raft} of a shortcut that starts a member with them. */
    private static final Pattern DEFAULT_OPTIONS =
            Pattern.compile("\\bRaft(?:\\.options\\(\\)|(?=\\.(?:start|join|resume)\\())");

    private static final Pattern PORT = Pattern.compile("(?<!here\\()\":\\d+\"");

    private static final Pattern REMOTE_ADDRESS = Pattern.compile("(?<!here\\()\"[\\w.-]+:\\d+\"");
    private static final Pattern PATH = Pattern.compile("Path\\.of\\(\"(/[^\"]*)\"\\)");
    private static final Pattern OPENED = Pattern.compile("(?m)^(?:Member|PandoClient) (\\w+) =");

    /** Matches the state machines that a snippet uses. The scene's members must register the same ones. */
    private static final Pattern MACHINE = Pattern.compile("\\b(\\w+)\\.TYPE\\b");

    private static final Pattern RECIPE =
            Pattern.compile("\\b(Replicated\\w+|LeaderElection)\\.(?:of|register)\\(\\w+, (\"[^\"]+\")");

    static JavaSnippet of(Snippet snippet) {
        String page = snippet.page().replaceFirst("/tutorial-\\w+", "/tutorial");
        String packageName = "page." + page.replaceAll("\\W", "_").toLowerCase(java.util.Locale.ROOT);
        Matcher type = TYPE.matcher(snippet.text());
        boolean isType = type.find();
        return new JavaSnippet(snippet, packageName, isType ? type.group(1) : "Line" + snippet.line(), isType);
    }

    /** Returns the source. The preamble shares the snippet's first line, so compiler line numbers match. */
    String source() {
        String text = withSceneOptions(withLocalAddressesAndPaths(snippet.text()));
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

    private static String withSceneOptions(String text) {
        return DEFAULT_OPTIONS.matcher(text).replaceAll("dev.pando.docs.Scene.options()");
    }

    private static String withLocalAddressesAndPaths(String text) {
        if (text.contains("InProcessNetwork")) {
            return text; // its addresses are not sockets
        }
        String alone = PEERS.matcher(text).replaceAll(".peers(\":10240\")");
        String here = LISTEN_ADDRESS.matcher(alone).replaceAll("$1(dev.pando.docs.Scene.here($2)");
        here = PORT.matcher(here).replaceAll(found -> "dev.pando.docs.Scene.here(" + found.group() + ")");
        String there =
                REMOTE_ADDRESS.matcher(here).replaceAll(found -> "dev.pando.docs.Scene.there(" + found.group() + ")");
        return PATH.matcher(there).replaceAll("dev.pando.docs.Scene.path(\"$1\")");
    }

    /** Declares the variables that the snippet uses without declaring them. */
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
        // A snippet with a state machine in a directory starts its own member.
        while (!snippet.text().contains("machineInDirectory") && machine.find()) {
            registered.add("options = options.machine(" + machine.group() + ", " + machine.group(1) + "::new);");
        }
        Matcher recipe = RECIPE.matcher(snippet.text());
        while (recipe.find()) {
            registered.add(
                    "options = dev.pando.recipes." + recipe.group(1) + ".register(options, " + recipe.group(2) + ");");
        }
        return String.join(" ", registered);
    }

    /** Registers the members and clients that the snippet leaves open, so that the scene closes them. */
    private String opened() {
        return OPENED.matcher(snippet.text())
                .results()
                .map(found -> "leftOpen(" + found.group(1) + ");")
                .collect(Collectors.joining());
    }
}
