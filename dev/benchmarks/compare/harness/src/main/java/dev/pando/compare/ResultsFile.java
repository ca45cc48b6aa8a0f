package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** The output file of the {@code all} command. It records whole steps atomically, so a run can be resumed. */
final class ResultsFile {
    private static final String STEP = "step";

    private final Path path;
    private final List<ObjectNode> results = new ArrayList<>();

    ResultsFile(Path path) throws IOException {
        this.path = path;
        if (Files.exists(path)) {
            results.addAll(Json.read(path));
        }
        if (!results.stream().allMatch(result -> result.has(STEP))) {
            throw new IllegalArgumentException(
                    path + " has results that 'all' cannot resume. Remove it, or pass another --out file.");
        }
    }

    /** Returns whether the step has run, and all its results are valid. */
    boolean isDone(Step step) {
        List<ObjectNode> recorded =
                results.stream().filter(result -> isOf(step, result)).toList();
        return !recorded.isEmpty() && recorded.stream().allMatch(Results::isValid);
    }

    /** Records a step's results, replacing those of an earlier attempt. */
    void record(Step step, List<ObjectNode> latest) throws IOException {
        results.removeIf(result -> isOf(step, result));
        latest.forEach(result -> results.add(result.put(STEP, step.id())));
        Path temporary = Path.of(path + ".tmp");
        Files.write(temporary, results.stream().map(ObjectNode::toString).toList());
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    }

    private static boolean isOf(Step step, ObjectNode result) {
        return result.path(STEP).asText().equals(step.id());
    }

    Results results() {
        return new Results(results);
    }
}
