package dev.pando.fuzz;

import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs one fuzz test for a given time in a child process. */
final class FuzzRun {
    private static final Pattern EXECUTIONS = Pattern.compile("stat::number_of_executed_units:\\s*(\\d+)");
    private static final Pattern COVERAGE = Pattern.compile("cov: (\\d+)");

    /** An input that takes longer counts as a hang. The first input also loads classes. */
    private static final int HANG_SECONDS = 60;

    private FuzzRun() {}

    static Main.Outcome of(Path root, Target target, long seconds) throws IOException, InterruptedException {
        Path module = root.toAbsolutePath().resolve("dev/fuzz");
        Path corpus = module.resolve("target/corpus").resolve(target.name());
        Path inputs = module.resolve("src/test/resources").resolve(target.inputs());
        Path log = module.resolve("target/corpus").resolve(target.name() + ".log");
        Files.createDirectories(corpus);
        Files.createDirectories(inputs);
        List<String> command = new ArrayList<>(List.of(
                ChildJvm.JAVA,
                "-Xmx900m",
                "-XX:+NeverActAsServerClassMachine",
                "-XX:TieredStopAtLevel=4", // the previous flag alone would disable the optimizing compiler
                "-ea",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                "-Djava.net.preferIPv4Stack=true",
                "-cp",
                ChildJvm.CLASS_PATH.replace(File.pathSeparator + File.pathSeparator, File.pathSeparator),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + target.className(),
                "--target_method=" + target.method(),
                "--instrumentation_includes=dev.pando.**",
                "-max_total_time=" + seconds,
                "-timeout=" + HANG_SECONDS,
                "-rss_limit_mb=0",
                "-print_final_stats=1",
                "-artifact_prefix=" + inputs + File.separator));
        command.add(corpus.toString());
        command.add(inputs.toString());
        Process process = new ProcessBuilder(command)
                .directory(module.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        int exitCode = process.waitFor();
        String text = Files.readString(log);
        return new Main.Outcome(target, last(EXECUTIONS, text), seconds, last(COVERAGE, text), exitCode != 0, log);
    }

    private static long last(Pattern pattern, String text) {
        long value = 0;
        for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
            value = Long.parseLong(matcher.group(1));
        }
        return value;
    }
}
