package dev.pando.packages;

import com.google.gson.JsonObject;
import com.google.gson.JsonStreamParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Stands in for the nodes of a {@link ControlPlane}: runs each pod as a local process, reports its readiness, and stops
 * it when it is deleted. By default it runs no preStop hook, so the operator's steps alone must keep the quorum.
 *
 * <p>One thread watches the pods. Each start and each stop runs on a thread of its own.
 */
final class Kubelet implements AutoCloseable {
    private static final String BINDING = """
        create --filename - <<'END'
        {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "%s"}, "target": {"name": "local"}}
        END""";

    private static final String READY = """
        patch pod %s --subresource=status --type=merge --patch \
        '{"metadata": {"uid": "%s"}, "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}'""";

    /** Runs after a pod's process has ended, and before the pod can be replaced. */
    interface StopCheck {
        void run(Pod stopped) throws Exception;
    }

    private interface Task {
        void run() throws Exception;
    }

    /** @param daemon completes once the pod has its volume and its process; empty for a temporary pod */
    private record Running(Pod pod, CompletableFuture<Optional<Daemon>> daemon) {}

    private final ControlPlane plane;
    private final Containers containers;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    /** The latest pod of each name. Guarded by this object's monitor. */
    private final Map<String, Running> pods = new HashMap<>();

    /** The ids of the pods that have been deleted. Guarded by this object's monitor. */
    private final Set<String> deleted = new HashSet<>();

    /** For each deletion, the pod's name and how many other pods were ready. Guarded by this object's monitor. */
    private final List<String> deletions = new ArrayList<>();

    /** The ids of the pods that have become ready, and have not been deleted. Guarded by this object's monitor. */
    private final Set<String> ready = new HashSet<>();

    /** The id of the claim whose data each volume holds, by the volume's number. */
    private final Map<Integer, String> claims = new ConcurrentHashMap<>();

    /** Above the number of any claim. Guarded by this object's monitor. */
    private int nextSpareNumber = 10;

    private volatile StopCheck stopCheck = stopped -> {};
    private volatile boolean runsHooks;

    Kubelet(ControlPlane plane, Containers containers) throws IOException {
        this.plane = plane;
        this.containers = containers;
        Process watch = plane.startKubectl("get pods --watch --output json");
        JsonStreamParser events = new JsonStreamParser(watch.inputReader());
        inBackground(() -> events.forEachRemaining(json -> observe(json.getAsJsonObject())));
    }

    void afterEachStop(StopCheck check) {
        stopCheck = check;
    }

    /** Sets whether each pod's preStop hook runs from now on, without the hook's sleep. */
    void setRunsHooks(boolean runsHooks) {
        this.runsHooks = runsHooks;
    }

    /** Returns the pods to which a Service sends requests. */
    synchronized List<Pod> readyPods() {
        return pods.values().stream()
                .map(Running::pod)
                .filter(pod -> ready.contains(pod.uid()))
                .toList();
    }

    /** Returns the deletions since the last call, such as "pando-2 left 4 ready". */
    synchronized List<String> takeDeletions() {
        List<String> taken = List.copyOf(deletions);
        deletions.clear();
        return taken;
    }

    List<Throwable> failures() {
        return List.copyOf(failures);
    }

    /** Returns the latest pod with the name, even if it has been deleted. */
    synchronized Pod latest(String name) {
        return pods.get(name).pod();
    }

    /** Waits until a pod with the name runs. */
    Pod awaitRunning(String name) throws InterruptedException {
        Running running;
        synchronized (this) {
            while (!pods.containsKey(name) || deleted.contains(latest(name).uid())) {
                wait();
            }
            running = pods.get(name);
        }
        running.daemon().join();
        return running.pod();
    }

    private synchronized void observe(JsonObject json) {
        Pod pod = new Pod(new Manifest("Pod", json), nextSpareNumber);
        if (deleted.contains(pod.uid())) {
            return;
        }
        Running known = pods.get(pod.name());
        boolean isNew = known == null || !known.pod().uid().equals(pod.uid());
        if (isNew) {
            Running running = new Running(pod, new CompletableFuture<>());
            pods.put(pod.name(), running);
            nextSpareNumber++;
            notifyAll();
            inBackground(() -> start(running));
        } else if (pod.isTerminating()) {
            deleted.add(pod.uid());
            ready.remove(pod.uid());
            deletions.add(pod.name() + " left " + ready.size() + " ready");
            inBackground(() -> stop(known));
        }
    }

    private void start(Running running) throws IOException, InterruptedException {
        Pod pod = running.pod();
        plane.kubectl(BINDING.formatted(pod.name())); // only a bound pod stays until the kubelet has stopped it
        if (pod.claim().isPresent()) {
            attachVolume(pod, pod.claim().get());
        }
        mountObjects(pod);
        if (!pod.runsPando()) {
            running.daemon().complete(Optional.empty());
            reportReady(pod);
            return;
        }
        Process process = containers.start(pod.number(), pod.command(), pod.environment());
        String startedText =
                pod.isApplication() ? Daemon.SPRING_STARTED : " listens on " + containers.address(pod.number());
        Daemon daemon = new Daemon(pod.name(), process, startedText);
        running.daemon().complete(Optional.of(daemon));
        if (daemon.awaitStart()) {
            awaitReadiness(pod);
            reportReady(pod);
        }
    }

    /** Gives the pod an empty volume if its claim is new. */
    private void attachVolume(Pod pod, String claimName) throws IOException, InterruptedException {
        String claim = plane.kubectl("get pvc " + claimName + " --output jsonpath={.metadata.uid}");
        String previous = claims.put(pod.number(), claim);
        Path volume = containers.volume(pod.number());
        if (previous != null && !previous.equals(claim)) {
            Files.move(volume, volume.resolveSibling("deleted-" + previous));
        }
        Files.createDirectories(volume);
    }

    /** Writes the files of the pod's secrets and config maps. */
    private void mountObjects(Pod pod) throws IOException, InterruptedException {
        for (Map.Entry<String, String> mount : pod.mountedObjects().entrySet()) {
            Path folder = Files.createDirectories(containers.ownMount(pod.number(), mount.getKey()));
            String json = plane.kubectl("get " + mount.getValue() + " --output json");
            boolean isSecret = mount.getValue().startsWith("secret/");
            Map<String, String> files = new Manifest("", Containers.json(json)).entries("data");
            for (Map.Entry<String, String> file : files.entrySet()) {
                byte[] content = file.getValue().getBytes(StandardCharsets.UTF_8);
                Files.write(
                        folder.resolve(file.getKey()),
                        isSecret ? Base64.getDecoder().decode(content) : content);
            }
        }
    }

    /** Probes periodically, as a real kubelet does. */
    private void awaitReadiness(Pod pod) throws IOException, InterruptedException {
        String probe = "curl --fail --silent --insecure --noproxy '*' --retry 300 --retry-delay 1 --retry-all-errors"
                + " " + pod.readinessUrl();
        containers.output(pod.number(), List.of("sh", "-c", probe), Map.of());
    }

    private void reportReady(Pod pod) throws IOException, InterruptedException {
        synchronized (this) {
            if (deleted.contains(pod.uid())) {
                return;
            }
            ready.add(pod.uid());
        }
        plane.kubectl(READY.formatted(pod.name(), pod.uid()));
    }

    private void stop(Running running) throws Exception {
        Optional<Daemon> daemon = running.daemon().join();
        try {
            if (daemon.isPresent()) {
                runPreStopHook(running.pod());
                daemon.get().stop();
                stopCheck.run(running.pod());
            }
        } finally {
            plane.kubectl("delete pod " + running.pod().name() + " --grace-period=0 --force --wait=false"
                    + " --warnings-as-errors=false");
        }
    }

    private void runPreStopHook(Pod pod) throws IOException, InterruptedException {
        if (!runsHooks || pod.preStopHook().isEmpty()) {
            return;
        }
        List<String> hook = pod.preStopHook().stream()
                .map(word -> word.replaceAll("sleep \\d+", "true"))
                .toList();
        containers.output(pod.number(), hook, pod.environment());
    }

    private void inBackground(Task task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (Exception | AssertionError e) {
                e.printStackTrace();
                failures.add(e);
            }
        });
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
