package dev.pando.docs;

import dev.pando.cli.Main;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.options.ClusterOptions;
import dev.pando.cli.options.MemberOptions;
import dev.pando.cli.options.Placement;
import dev.pando.cli.options.TlsFileOptions;
import dev.pando.cli.settings.SettingKeys;
import dev.pando.cli.support.CliContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates the list of commands for the CLI reference, from the help text of each command and option. */
final class CommandsReference {
    static final String PAGE = "docs/reference/cli.md";
    static final String SETTING_KEYS = "pando-cli/src/main/resources/dev/pando/cli/settings/keys.txt";

    /** Options that several commands take through a mixin. */
    private record Group(String name, Class<?> mixin) {
        List<OptionSpec> optionsOf(CommandSpec command) {
            List<OptionSpec> placement = options(command, Placement.class).toList(); // differs between commands
            return options(command, mixin)
                    .filter(option -> !placement.contains(option))
                    .toList();
        }

        private static Stream<OptionSpec> options(CommandSpec command, Class<?> mixin) {
            return SettingKeys.mixins(command, mixin).flatMap(found -> found.options().stream());
        }
    }

    /** A group precedes the groups that include it. */
    private static final List<Group> GROUPS = List.of(
            new Group("TLS", TlsFileOptions.class),
            new Group("Cluster", ClusterOptions.class),
            new Group("Member", MemberOptions.class),
            new Group("Client", ClientOptions.class));

    /** An argument as a table shows it. The variable is empty if the argument has none. */
    private record Row(String name, String description, String variable, boolean isRequired) {
        boolean isOption() {
            return name.startsWith("-");
        }
    }

    /** The number of commands from which an option outside the groups is listed under "Other options". */
    private static final int MIN_SHARING_COMMANDS = 4;

    private final CommandSpec root =
            Main.commandLine(CliContext.ofThisProcess().withVariables(Map.of())).getCommandSpec();
    private final SettingKeys keys = new SettingKeys(root);

    /** The anchor of the section that describes each option. Later commands link to that section. */
    private final Map<Row, String> anchorsByOption = new HashMap<>();

    private CommandsReference() {}

    static String write() {
        return new CommandsReference().page();
    }

    static String settingKeys() {
        return new CommandsReference().keys.index();
    }

    private String page() {
        List<CommandSpec> commands = commands(root.commandLine());
        StringBuilder page = new StringBuilder(index(commands));
        sharedOptions(commands).forEach((title, rows) -> {
            page.append("\n## " + title + " options\n" + table(rows));
            rows.forEach(row -> anchorsByOption.put(row, anchor(title + " options")));
        });
        page.append(commonSection(commands.get(0)));
        for (CommandSpec command : commands) {
            page.append(isLabTool(command) ? labSection(command) : section(command));
        }
        return page.toString();
    }

    /** Returns all visible commands, recursively. */
    private static List<CommandSpec> commands(CommandLine parent) {
        List<CommandSpec> all = new ArrayList<>();
        for (CommandLine each : parent.getSubcommands().values()) {
            if (!each.getCommandSpec().usageMessage().hidden()) {
                all.add(each.getCommandSpec());
                all.addAll(commands(each));
            }
        }
        return all;
    }

    private String index(List<CommandSpec> commands) {
        return commands.stream()
                .filter(command -> root.equals(command.parent()))
                .map(command -> link("`" + command.name() + "`", anchor(command.qualifiedName())))
                .collect(Collectors.joining(", ", "\n## Commands\n\n", ".\n"));
    }

    /** Returns whether the command tests or measures Pando itself, and so never acts on a user's cluster. */
    private static boolean isLabTool(CommandSpec command) {
        return command.userObject().getClass().getName().startsWith("dev.pando.lab.");
    }

    private static String labSection(CommandSpec command) {
        String name = command.qualifiedName();
        String summary = escaped(command.usageMessage().description()[0]);
        return "\n## %s\n\n%s `%s --help` describes its options and output.\n".formatted(name, summary, name);
    }

    private String section(CommandSpec command) {
        StringBuilder text = new StringBuilder("\n## " + command.qualifiedName() + "\n");
        for (String paragraph : command.usageMessage().description()) {
            text.append("\n").append(escaped(paragraph)).append("\n");
        }
        List<String> links = new ArrayList<>();
        for (Group group : GROUPS) {
            if (!group.optionsOf(command).isEmpty()) {
                links.add(link(group.name(), anchor(group.name() + " options")));
            }
        }
        List<Row> own = new ArrayList<>();
        for (Row row : ungroupedRows(command)) {
            String describedAt = anchorsByOption.get(row);
            if (describedAt == null) {
                own.add(row);
            } else {
                links.add(optionLink(row, describedAt));
            }
        }
        own.stream().filter(Row::isOption).forEach(row -> anchorsByOption.put(row, anchor(command.qualifiedName())));
        if (!links.isEmpty()) {
            text.append("\nShared options: ").append(String.join(", ", links)).append(".\n");
        }
        return text + table(own);
    }

    private static String optionLink(Row option, String anchor) {
        String flag = option.name().split("[ `]", 2)[0];
        return link("`" + flag + "`", anchor) + (option.isRequired() ? " (required)" : "");
    }

    private static String link(String label, String anchor) {
        return "[%s](#%s)".formatted(label, anchor);
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    /** Returns the shared options by section title. The first command that takes a group describes its options. */
    private Map<String, List<Row>> sharedOptions(List<CommandSpec> commands) {
        Map<String, List<Row>> sections = new LinkedHashMap<>();
        Set<Row> listed = new HashSet<>();
        for (Group group : GROUPS) {
            CommandSpec command = commands.stream()
                    .filter(each -> !group.optionsOf(each).isEmpty())
                    .findFirst()
                    .orElseThrow();
            List<Row> rows = new ArrayList<>(rows(command, group.optionsOf(command)));
            rows.removeAll(listed);
            listed.addAll(rows);
            sections.put(group.name(), rows);
        }
        sections.put("Other", repeatedOptions(commands, listed));
        return sections;
    }

    /**
     * Returns the options that many commands describe alike, and that are not listed yet. A link names only the flag,
     * so each flag appears once, with its most frequent description.
     */
    private List<Row> repeatedOptions(List<CommandSpec> commands, Set<Row> listed) {
        Map<Row, Long> uses = commands.stream()
                .flatMap(command -> ungroupedRows(command).stream())
                .filter(row -> row.isOption() && !listed.contains(row))
                .collect(Collectors.groupingBy(row -> row, LinkedHashMap::new, Collectors.counting()));
        Map<String, Row> byName = new TreeMap<>();
        uses.entrySet().stream()
                .filter(entry -> entry.getValue() >= MIN_SHARING_COMMANDS)
                .sorted(Map.Entry.<Row, Long>comparingByValue().reversed())
                .forEach(entry -> byName.putIfAbsent(entry.getKey().name(), entry.getKey()));
        return List.copyOf(byName.values());
    }

    private List<Row> ungroupedRows(CommandSpec command) {
        List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
        arguments.addAll(command.options());
        arguments.removeIf(this::isCommon);
        GROUPS.forEach(group -> arguments.removeAll(group.optionsOf(command)));
        return rows(command, arguments);
    }

    private String commonSection(CommandSpec command) {
        List<OptionSpec> common =
                command.options().stream().filter(this::isCommon).toList();
        return "\n## Common options\n\nEvery command takes these, except that only commands that read settings"
                + " take `--config`.\n"
                + table(rows(command, common));
    }

    private boolean isCommon(ArgSpec argument) {
        return argument instanceof OptionSpec option
                && (option.longestName().equals("--config") || root.findOption(option.longestName()) != null)
                && !option.longestName().equals("--version");
    }

    private List<Row> rows(CommandSpec command, List<? extends ArgSpec> arguments) {
        return arguments.stream()
                .filter(each -> !each.hidden())
                .map(each -> new Row(name(each), described(each), variable(command, each), each.required()))
                .toList();
    }

    private String variable(CommandSpec command, ArgSpec argument) {
        String key = keys.keyOf(command, argument);
        return key == null || key.equals(SettingKeys.ACCESS_FILE) ? "" : SettingKeys.variableOf(key);
    }

    /** Returns a table of the arguments, with a column of variables if any argument has one. */
    private static String table(List<Row> rows) {
        if (rows.isEmpty()) {
            return "";
        }
        boolean hasVariables = rows.stream().anyMatch(row -> !row.variable().isEmpty());
        StringBuilder text = new StringBuilder(
                hasVariables
                        ? "\n| Argument | Description | Variable |\n| --- | --- | --- |\n"
                        : "\n| Argument | Description |\n| --- | --- |\n");
        for (Row row : rows) {
            text.append("| `%s` | %s |".formatted(cell(row.name()), cell(escaped(row.description()))));
            if (hasVariables) {
                text.append(row.variable().isEmpty() ? " |" : " `" + row.variable() + "` |");
            }
            text.append("\n");
        }
        return text.toString();
    }

    private static String name(ArgSpec argument) {
        if (argument instanceof PositionalParamSpec positional) {
            return positional.paramLabel();
        }
        OptionSpec option = (OptionSpec) argument;
        String names = Arrays.stream(option.names()).collect(Collectors.joining("`, `"));
        return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }

    private static String described(ArgSpec argument) {
        String text = String.join(" ", argument.description());
        return argument.required() && argument instanceof OptionSpec ? "Required. " + text : text;
    }

    private static String cell(String text) {
        return text.replace("|", "\\|");
    }

    /** Escapes plain help text for Markdown, leaving code in backquotes unchanged. */
    private static String escaped(String text) {
        String[] parts = text.replace("%n", " ").replace("%%", "%").split("`", -1);
        for (int i = 0; i < parts.length; i += 2) {
            parts[i] = parts[i].replace("<", "&lt;").replace("*", "\\*");
        }
        return String.join("`", parts);
    }
}
