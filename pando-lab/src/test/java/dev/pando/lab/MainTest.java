package dev.pando.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Cli;
import dev.pando.cli.FakeCluster;
import dev.pando.cli.Main;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.ExitCode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The help and usage errors of the whole command tree, which only this module has on its class path. */
@Tag("extended")
final class MainTest {
    private static final List<String> COMMANDS = List.of(
            "start",
            "resume",
            "join",
            "host",
            "groups",
            "append",
            "tail",
            "get",
            "put",
            "delete",
            "list",
            "watch",
            "status",
            "members",
            "leave",
            "remove",
            "transfer",
            "skip",
            "postpone-deadline",
            "retire",
            "replace-state",
            "dismiss-alarm",
            "give-up-old",
            "compact",
            "verify",
            "dump",
            "repair",
            "certs",
            "demo",
            "chaos",
            "bench",
            "sim",
            "call",
            "rows",
            "sql",
            "shell",
            "completion",
            "version");

    private final Cli cli = new Cli(new FakeCluster());

    @ParameterizedTest
    @ValueSource(strings = {"help", "--help", "-h"})
    void helpHasOneShortLineForEveryCommand(String argument) {
        assertThat(cli.run(argument)).isZero();

        List<String> lines = cli.out().lines().toList();
        assertThat(lines).hasSizeLessThanOrEqualTo(65).allMatch(line -> line.length() <= 80);
        assertThat(listedCommands(lines.stream()))
                .as("the commands in Overview")
                .containsExactlyInAnyOrderElementsOf(
                        Main.commandLine(cli.environment()).getSubcommands().keySet());
        assertThat(listedCommands(
                        lines.stream().skip(lines.indexOf("Test:") + 1).takeWhile(line -> line.startsWith(" "))))
                .containsExactly("demo", "bench", "chaos", "sim", "explore");
    }

    private static Stream<String> listedCommands(Stream<String> lines) {
        return lines.filter(line -> line.startsWith(" "))
                .map(line -> line.strip().split(" ", 2)[0]);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "bench", "bench join", "help"})
    void helpForACommandIsItsHelpOption(String command) {
        cli.variable("PANDO_VIA", "h:1");
        assertThat(cli.run((command + " --help").split(" "))).isZero();
        String expected = cli.out();

        assertThat(cli.run(("help " + command).split(" "))).isZero();

        assertThat(cli.out()).startsWith("Usage: pando " + command).isEqualTo(expected);
    }

    @Test
    void aCommandsHelpListsEveryExitCode() {
        assertThat(cli.run("help", "start")).isZero();

        for (ExitCode code : ExitCode.values()) {
            assertThat(cli.out()).contains("   " + code.code() + "   ");
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandHasHelpWithItsOptionsAndExitCodes(String command) {
        assertThat(cli.run(command, "--help")).isZero();

        assertThat(cli.out())
                .startsWith("Usage: pando " + command)
                .contains("--help", "--verbose", "Exit codes:", "invalid options or arguments")
                .doesNotContain("--exit-with-stdin");
        assertThat(cli.err()).isEmpty();
    }

    @Test
    void versionIsShown() {
        assertThat(cli.run("--version")).isZero();

        assertThat(cli.out()).startsWith("pando ");
    }

    @Test
    void versionCommandPrintsCommitJavaVersionAndFormats() {
        assertThat(cli.run("version")).isZero();
        assertThat(cli.out().lines().map(line -> line.replaceAll(" .*", "")))
                .containsExactly("pando", "commit", "Java", "formats");

        assertThat(cli.run("version", "--json")).isZero();
        assertThat(Json.parse(cli.out()).path("formats").path("log").asInt()).isPositive();
    }

    @Test
    void theCompletionScriptKnowsCommandsAndTheirOptions() {
        assertThat(cli.run("completion")).isZero();

        assertThat(cli.out()).startsWith("#!/usr/bin/env bash").contains("_picocli_pando_transfer", "--snapshot-rate");
    }

    @ParameterizedTest
    @CsvSource({"strat, start", "help strat, start", "stats --via h:1, status", "tail --via h:1 --folow, --follow"})
    void mistypedCommandOrOptionGetsASuggestion(String arguments, String meant) {
        assertThat(cli.run(arguments.split(" "))).isEqualTo(2);

        assertThat(cli.err()).hasLineCount(1).contains(". Did you mean `", meant + "`");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "grow",
                "start",
                "start --listen :1",
                "start --listen :1 --data d --nonsense",
                "start --listen :1 --data d --election-timeout 1",
                "start --listen :1 --data d --election-timeout 1ms",
                "start --listen :1 --data d --max-entry 0",
                "start --listen :1 --data d --max-entry 65MiB",
                "start --listen :1 --data d --max-entry lots",
                "join --listen :1 --data d",
                "append",
                "append --via h:1 one two",
                "append --via h:1 --timeout soon",
                "tail",
                "tail --via h:1 --from x",
                "tail --via h:1 --from -1",
                "status",
                "leave",
                "members",
                "members --via h:1 1a2b",
                "remove",
                "remove --via h:1",
                "remove 1a2b",
                "remove --via h:1 1a2b 5e6f",
                "transfer",
                "verify",
                "dump",
                "repair",
                "transfer 1a2b",
                "transfer --via h:1 1a2b 5e6f",
                "demo --members 0",
                "demo --members 10",
                "demo --lines -1",
                "demo --scenario",
                "demo --scenario grow",
                "demo --rounds 3",
                "demo --scenario replace --rounds 0",
                "demo --scenario replace --rounds 10001",
                "demo --scenario replace --rounds few",
                "demo --scenario replace --members 2",
                "demo --scenario one-two-one --members 3",
                "demo --scenario grow-shrink --kill-for 1s",
                "demo --election-timeout 1ms",
                "demo --max-entry 1GiB",
            })
    void usageErrorIsOneLineThatPointsToTheHelp(String arguments) {
        assertThat(cli.run(Stream.of(arguments.split(" "))
                        .filter(a -> !a.isEmpty())
                        .toArray(String[]::new)))
                .isEqualTo(2);

        assertThat(cli.out()).isEmpty();
        assertThat(cli.err()).hasLineCount(1).startsWith("pando").contains("--help` shows the usage.");
    }

    private static List<String> commands() {
        return COMMANDS;
    }
}
