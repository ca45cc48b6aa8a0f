package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Puts load on the Spring example. Each writer has a thread, and alternately saves its note and reads it through the
 * next ready pod. No call is retried, so one failed call or one lost write fails {@link #finish}.
 */
final class NoteWriters implements AutoCloseable {
    static final Map<String, String> NO_PROXY = Map.of("no_proxy", "*");

    private static final int WRITERS = 4;

    private final Containers containers;
    private final Kubelet kubelet;

    /** A curl command that ends with the service's URL. */
    private final String curl;

    private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    private final List<Future<Integer>> writeCounts = new ArrayList<>();
    private volatile boolean isFinishing;

    /** @param save the manual's curl command that saves a note */
    NoteWriters(Containers containers, Kubelet kubelet, String save) {
        this.containers = containers;
        this.kubelet = kubelet;
        this.curl = save.substring(0, save.indexOf("commands/save"));
        for (int number = 0; number < WRITERS; number++) {
            String note = "note-" + number;
            writeCounts.add(threads.submit(() -> write(note)));
        }
    }

    /** Stops the writers, and returns how many writes were acknowledged. */
    int finish() throws ExecutionException, InterruptedException {
        isFinishing = true;
        int total = 0;
        for (Future<Integer> count : writeCounts) {
            assertThat(count.get()).as("the writes of one writer").isPositive();
            total += count.get();
        }
        return total;
    }

    private int write(String note) throws IOException, InterruptedException {
        int count = 0;
        while (!isFinishing) {
            count++;
            call(count, "commands/save", "{\"name\": \"%s\", \"text\": \"%d\"}".formatted(note, count));
            String found = call(count + 1, "queries/find", "{\"name\": \"%s\"}".formatted(note));
            assertThat(found).isEqualTo("{\"text\":\"%d\"}", count);
        }
        return count;
    }

    private String call(int turn, String route, String json) throws IOException, InterruptedException {
        List<Pod> ready = kubelet.readyPods();
        Pod pod = ready.get(turn % ready.size());
        return containers.output(pod.number(), List.of("sh", "-c", curl + route + " -d '" + json + "'"), NO_PROXY);
    }

    @Override
    public void close() {
        isFinishing = true;
        threads.shutdown();
    }
}
