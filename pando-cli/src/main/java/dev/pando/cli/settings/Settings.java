package dev.pando.cli.settings;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.TerminalText;
import dev.pando.transport.Address;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * The settings of one invocation of the CLI. picocli asks for the arguments that the command line omits, and gets them
 * from a {@code PANDO_*} variable or else from the configuration file. Not thread-safe.
 */
public final class Settings {
    private static final String CONFIG_FLAG = "--config";
    private static final String CONFIG_VARIABLE = SettingKeys.variableOf(SettingKeys.CONFIG);

    private static final String INSECURE = "insecure";
    /** The variables of the launcher, and the one that {@code pando lock} gives its command. */
    private static final Set<String> NOT_SETTINGS = Set.of("PANDO_JAR", "PANDO_JVM", "PANDO_CDS", "PANDO_LOCK_TOKEN");

    private static final Set<String> DIRECTORY = Set.of("tls-dir");
    private static final Set<String> PEM_IDENTITY = Set.of("tls-cert", "tls-key");
    private static final Set<String> PEM_TRUST = Set.of("tls-ca");
    private static final Set<String> KEY_STORE =
            Set.of("tls-keystore", "tls-keystore-password-file", "tls-key-alias", "tls-key-password-file");
    private static final Set<String> TRUST_STORE = Set.of("tls-truststore", "tls-truststore-password-file");

    /** The keys on the left are dropped if a higher layer has one of their alternatives on the right. */
    private static final Map<Set<String>, List<Set<String>>> ALTERNATIVES = Map.of(
            PEM_IDENTITY,
            List.of(DIRECTORY, KEY_STORE),
            KEY_STORE,
            List.of(DIRECTORY, PEM_IDENTITY),
            PEM_TRUST,
            List.of(DIRECTORY, TRUST_STORE),
            TRUST_STORE,
            List.of(DIRECTORY, PEM_TRUST),
            Set.of(INSECURE),
            List.of(DIRECTORY, PEM_IDENTITY, KEY_STORE));

    private final CliContext environment;
    private final SettingKeys keys = SettingKeys.load();

    /** The files by name. A command line may be parsed twice, but a pipe can be read only once. */
    private final Map<String, Map<String, Setting>> files = new HashMap<>();

    private @Nullable Map<String, Setting> variables;

    public Settings(CliContext environment) {
        this.environment = environment;
    }

    /** Gives {@code --config} and a default provider to each command of a tree that reads settings. */
    public void install(CommandLine root) {
        for (CommandSpec command : SettingKeys.commands(root.getCommandSpec()).toList()) {
            if (SettingKeys.readsSettings(command) && command.findOption(CONFIG_FLAG) == null) { // or it is an alias
                command.addOption(OptionSpec.builder(CONFIG_FLAG)
                        .paramLabel("FILE")
                        .type(String.class)
                        .description("Read options from this file of `key = value` lines, such as `tls-ca = ca.pem`."
                                + " A variable, such as PANDO_TLS_CA, overrides the file, and a flag overrides both."
                                + " Default: the variable " + CONFIG_VARIABLE + ".")
                        .build());
                command.defaultValueProvider(new Provider(command));
            }
        }
    }

    /** Returns the value of an option from any layer, escaped for use as a picocli default, or null if it has none. */
    public static @Nullable String asDefault(CommandSpec command, OptionSpec option) {
        if (isGiven(option)) {
            return escaped(String.join(",", option.originalStringValues()));
        }
        return command.defaultValueProvider() instanceof Provider provider ? provider.defaultValue(option) : null;
    }

    /**
     * Adds to an error message where the settings that it mentions came from.
     *
     * @param isUsageError whether the message is about options, so that a name in it refers to one
     * @param isConnectionError whether members could not be reached or joined. Other failures mention their addresses
     *     too, but do not concern {@code via}
     */
    public static String withOrigins(
            String message, CommandLine command, boolean isUsageError, boolean isConnectionError) {
        if (!(command.getDefaultValueProvider() instanceof Provider provider)) {
            return message;
        }
        String origins = provider.supplied.entrySet().stream()
                .filter(each ->
                        isUsageError || isConnectionError || !each.getKey().equals("via"))
                .filter(each -> quotes(message, each.getValue()) || (isUsageError && names(message, each.getKey())))
                .map(each -> each.getKey() + " is set by " + each.getValue().origin())
                .collect(Collectors.joining(", "));
        return origins.isEmpty()
                ? message
                : message.replaceFirst("\\.$", "") + " (" + TerminalText.escape(origins) + ")";
    }

    /** Addresses and paths are distinctive enough without quotation marks. A host may have gained the default port. */
    private static boolean quotes(String message, Setting setting) {
        return setting.items()
                .anyMatch(item -> message.contains(item.matches(".*[:/].*") ? item : "'" + item + "'")
                        || message.contains(" " + item + ":" + Address.DEFAULT_PORT));
    }

    /** The library's messages name an option in words, such as "maximum entry size". TLS options are checked as one. */
    private static boolean names(String message, String key) {
        List<String> words = List.of(message.toLowerCase(Locale.ROOT).split("[^a-z]+"));
        return (key.startsWith("tls-") && message.contains("--tls-"))
                || Stream.of(key.split("-")).allMatch(part -> words.stream().anyMatch(word -> word.startsWith(part)));
    }

    /** picocli expands {@code ${...}} in a default value, and reads two dollar signs as one. */
    private static String escaped(String value) {
        return value.replace("$", "$$");
    }

    private static boolean isGiven(@Nullable ArgSpec argument) {
        return argument != null && !argument.originalStringValues().isEmpty();
    }

    /** Returns the variables' settings by key. An unknown variable is no error: scripts and Kubernetes set their own. */
    private Map<String, Setting> variables() {
        if (variables == null) {
            Map<String, Setting> found = new HashMap<>();
            new TreeMap<>(environment.variables()).forEach((name, text) -> {
                if (!name.startsWith(SettingKeys.VARIABLE_PREFIX) || NOT_SETTINGS.contains(name)) {
                    return;
                }
                String key = SettingKeys.normalized(name);
                Setting setting = new Setting(text, name, null);
                if (setting.isEmpty()) {
                    return;
                }
                if (keys.contains(key) || key.equals(SettingKeys.CONFIG)) {
                    found.put(key, setting);
                } else if (keys.isExpectedAsVariable(key)) {
                    warn(name, "Give --" + key + " on the command line.");
                } else if (!keys.isFlagOnly(key)) {
                    keys.misspelling(key)
                            .ifPresent(meant -> warn(name, "Did you mean " + SettingKeys.variableOf(meant) + "?"));
                }
            });
            variables = found;
        }
        return variables;
    }

    private void warn(String variable, String advice) {
        environment
                .errorStream()
                .warnAfterParsing("pando: ignoring " + variable + ", which is not a setting. " + advice);
    }

    /** Supplies the settings of one command. picocli calls it after it has parsed the command's flags. */
    private final class Provider implements IDefaultValueProvider {
        private final CommandSpec command;

        /** The settings that picocli has received, by key. */
        private final Map<String, Setting> supplied = new LinkedHashMap<>();

        Provider(CommandSpec command) {
            this.command = command;
        }

        @Override
        public @Nullable String defaultValue(ArgSpec argument) {
            if (hasFlag("help")) { // a broken file must not hide the help
                return null;
            }
            Map<String, Setting> fromFile = file(); // checked even if the flags leave nothing to supply
            if (fromFile.isEmpty() && variables().isEmpty()) {
                return null;
            }
            String key = keys.keyOf(command, argument);
            if (SettingKeys.ACCESS_FILE.equals(key)) {
                rejectAccessVariable();
            }
            if (key == null || hasFlag(key)) {
                return null;
            }
            Setting setting = find(key, fromFile);
            if (setting == null && key.equals("via")) {
                setting = find("peers", fromFile);
                setting = setting == null ? find("join", fromFile) : setting;
            }
            if (setting == null) {
                return null;
            }
            supplied.put(key, setting);
            return escaped(setting.valueFor(argument));
        }

        /** A warning would not be enough, because the server would run without the intended policy. */
        private void rejectAccessVariable() {
            Setting variable = variables().get(SettingKeys.ACCESS_FILE);
            if (variable != null) {
                throw new ParameterException(
                        command.commandLine(),
                        TerminalText.escape(variable.origin())
                                + " is not supported, because an earlier release would ignore it and allow everything."
                                + " Unset it, and give --access-file, or access-file in the --config file");
            }
        }

        private @Nullable Setting find(String key, Map<String, Setting> fromFile) {
            Map<String, Setting> fromVariables = variables();
            if (!fromVariables.containsKey(key) && !fromFile.containsKey(key)) {
                return null;
            }
            if (hasAlternative(key, this::hasFlag) || (key.startsWith("tls-") && hasInsecureFlag())) {
                return null;
            }
            if (fromVariables.containsKey(key)) {
                return fromVariables.get(key);
            }
            return hasAlternative(key, fromVariables::containsKey) ? null : fromFile.get(key);
        }

        private boolean hasAlternative(String key, Predicate<String> isSet) {
            return ALTERNATIVES.entrySet().stream()
                    .filter(entry -> entry.getKey().contains(key))
                    .flatMap(entry -> entry.getValue().stream())
                    .flatMap(Set::stream)
                    .anyMatch(isSet);
        }

        /** Only the flag overrides TLS settings, so that a stray variable cannot turn TLS off. */
        private boolean hasInsecureFlag() {
            OptionSpec insecure = command.findOption("--" + INSECURE);
            return isGiven(insecure) && insecure.<Boolean>getValue();
        }

        /** An option that every command has may also precede the command's name. */
        private boolean hasFlag(String key) {
            return isGiven(command.optionsMap().get("--" + key))
                    || isGiven(command.root().optionsMap().get("--" + key));
        }

        private Map<String, Setting> file() {
            Setting variable = variables().get(SettingKeys.CONFIG);
            Setting name = hasFlag(SettingKeys.CONFIG)
                    ? new Setting(command.findOption(CONFIG_FLAG).getValue(), CONFIG_FLAG, null)
                    : variable;
            if (name == null) {
                return Map.of();
            }
            try {
                return files.computeIfAbsent(name.text(), unused -> ConfigFile.read(name, keys));
            } catch (IllegalArgumentException e) {
                throw new ParameterException(
                        command.commandLine(), TerminalText.escape(String.valueOf(e.getMessage())), e);
            }
        }
    }
}
