package dev.pando.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "all",
        description = "Runs the whole comparison, and prints the tables. Repeat"
                + " the command to resume it or to retry failed steps. Exits with 1 if a step failed.")
final class AllCommand implements Callable<Integer> {
    @Mixin
    private Plan plan = new Plan();

    @Option(
            names = "--out",
            defaultValue = "all.jsonl",
            description = "The results file. The tables go to a .md file beside it. Default: all.jsonl.")
    private Path out = Path.of("");

    @Option(names = "--dry-run", description = "Lists the remaining steps without running them.")
    private boolean isDryRun;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ResultsFile file = new ResultsFile(out);
        List<Step> steps =
                plan.steps().stream().filter(step -> !file.isDone(step)).toList();
        if (isDryRun) {
            steps.forEach(step -> System.out.println(step.id()));
            return 0;
        }
        StepRunner runner = new StepRunner(Path.of(out + ".err"));
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            System.err.printf(
                    Locale.ROOT,
                    "%tT [%d/%d] %s%n",
                    LocalTime.now(ZoneId.systemDefault()),
                    i + 1,
                    steps.size(),
                    step.id());
            file.record(step, runner.run(step));
            if (!file.isDone(step)) {
                System.err.println("The step failed. Repeat this command afterwards to retry it.");
            }
        }
        String summary = new Summary(file.results()).text();
        Path tables = Path.of(out.toString().replaceFirst("\\.jsonl$", "") + ".md");
        Files.writeString(tables, summary + new Details(file.results()).text());
        TableCommand.print(summary);
        return steps.stream().allMatch(file::isDone) ? 0 : 1;
    }
}
